import { fieldsOf } from "../../../core/view/index.js";
import { lacksPolicies, restartsAfter } from "../restart-policy.js";
import { defineFault } from "./define.js";
import { hasProcess, stopWithGrace, unit } from "./kill-process.js";
import { HOST } from "./targets.js";

/**
 * What the reboot of its machine does to a container of Compose. Docker applies the policy to the status with which the container
 * has stopped, so `on-failure` starts only one that has ignored its signal or has failed.
 */
export const restartEngine = defineFault({
  kind: "restart-engine",
  about:
    "Docker stops a container, and starts it when the fault ends if its restart policy says so",
  on: HOST,
  parameters: {
    unit: {
      ...unit,
      plan: unit.plan.describe("Unit of the container"),
      budget: unit.budget.describe("Units of containers"),
    },
  },
  halts: true,
  silences: true,
  isGracePeriod: true,
  hasTarget: hasProcess,
  begin(fault, world) {
    const host = world.name(fault.host);
    const { services = [] } = world.scenario.procfile ?? {};
    const service = services.find((each) => each.host === host);
    let hasFailed = true;
    const stopListening = world.listen((who, kind, data) => {
      if (kind === "program.ended" && who === host) hasFailed = fieldsOf(data).code !== 0;
    });
    const finishStop = stopWithGrace(fault, world);
    return () => {
      stopListening();
      if (finishStop === null) return;
      finishStop();
      if (service === undefined || lacksPolicies(services) || restartsAfter(service, hasFailed))
        world.deliver(fault.host, { kind: "systemctl", verb: "start", unit: fault.unit }, -1);
      else
        world.record(host, "program.left-down", { after: "reboot", policy: service.policy }, null);
    };
  },
});
