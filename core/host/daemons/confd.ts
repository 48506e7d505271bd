import { SECOND, unreachable } from "../../kernel/index.js";
import { type ConfdEffect, type ConfdStimulus, confd } from "../../models/balancer/index.js";
import { armTimer, type DaemonKind, type HostStep } from "../context.js";
import { callEtcd, clientGone } from "../etcdlink.js";

/** confd, which configures the balancer of a host with container engines. */
export const confdDaemon: DaemonKind<ConfdStimulus> = {
  name: "confd",
  address: "confd",
  matches: (program, { containers }) => program === "confd" && containers !== undefined,
  start: (step, _daemon, argv) => startConfd(step, argv),
  deliver: stepConfd,
  stop: stopConfd,
};

function startConfd(step: HostStep, argv: readonly string[]): void {
  const { containers } = step.host;
  if (containers === undefined) return;
  const flagOf = (flag: string) => {
    const at = argv.findIndex((arg) => arg.replace(/^--?/, "").split("=")[0] === flag);
    return at < 0 ? undefined : (argv[at]?.split("=")[1] ?? argv[at + 1] ?? "");
  };
  const interval = Number(flagOf("interval") ?? 600);
  containers.confd = confd.create({
    prefix: flagOf("prefix") ?? "/",
    watch: flagOf("watch") !== undefined,
    interval: (Number.isInteger(interval) && interval > 0 ? interval : 600) * SECOND,
  });
  stepConfd(step, { kind: "start" });
}

/**
 * Drops confd after its process has ended. The balancer keeps the configuration that confd wrote
 * last.
 */
function stopConfd(step: HostStep): void {
  const { containers } = step.host;
  if (containers === undefined) return;
  containers.confd = null;
  clientGone(step, "confd");
  armTimer(step, "confd", { kind: "cancel-timer", timer: "read" });
}

function stepConfd(step: HostStep, stimulus: ConfdStimulus): void {
  const { containers } = step.host;
  if (containers === undefined || containers.confd === null) return;
  const effects: ConfdEffect[] = [];
  confd.step(containers.confd, stimulus, step.now, { facts: step.out.facts, effects });
  for (const effect of effects) {
    switch (effect.kind) {
      case "etcd-call":
        callEtcd(step, "confd", effect);
        break;
      case "configure":
        containers.backends = effect.backends;
        break;
      case "arm-timer":
      case "cancel-timer":
        armTimer(step, "confd", effect);
        break;
      default:
        unreachable(effect);
    }
  }
}
