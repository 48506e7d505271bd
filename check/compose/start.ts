/** How long the first start of a project may take. The faults begin later by that time. */
import { describeImage, healthcheckOf } from "../../sim/images/index.js";
import type { ComposeFile } from "./file.js";
import type { Service } from "./services.js";

/** For a job, or for the setup of a service that nothing waits for. Code takes no simulated time, so this is for sleeps and syncs. */
const SETUP_MS = 10_000;
/** Many files have far more retries than a start needs, and each probe costs CPU time. */
const RETRIES_MS_MAX = 60_000;
const START_MS_MAX = 1_800_000;

/** The longest way through `depends_on`, on which each health check uses up its retries. It also reports cycles. */
export function startMsOf(file: ComposeFile, services: readonly Service[]): number {
  const healthyAfter = ({ name, container }: Service): number => {
    const own = container.healthcheck;
    const check = healthcheckOf(own, own?.test?.length ? {} : describeImage(container).settings);
    if (check !== null)
      return (
        check.startPeriodMs +
        Math.min(check.retries * check.intervalMs, RETRIES_MS_MAX + check.intervalMs)
      );
    file.refuse(
      ["services", name],
      `no health check of ${name}`,
      "one, because another service waits for it",
      "Add a healthcheck.",
    );
    return 0;
  };
  /** Null while its dependencies are visited. */
  const starts = new Map<Service, number | null>();
  const startOf = (service: Service): number => {
    const known = starts.get(service);
    if (known === null)
      file.refuse(
        ["services", service.name, "depends_on"],
        `a cycle through ${service.name}`,
        "an order of services",
        "Remove a dependency.",
      );
    if (known !== undefined) return known ?? 0;
    starts.set(service, null);
    const ends = services
      .filter(({ name }) => Object.hasOwn(service.dependencies, name))
      .map((other) => {
        const condition = service.dependencies[other.name]?.condition;
        if (condition === "service_healthy") return startOf(other) + healthyAfter(other);
        return startOf(other) + (condition === "service_completed_successfully" ? SETUP_MS : 0);
      });
    const start = Math.max(0, ...ends) + (service.container.prepare === undefined ? 0 : SETUP_MS);
    starts.set(service, start);
    return start;
  };
  const ends = services.map(
    (service) => startOf(service) + Math.max(SETUP_MS, service.keys.healthcheck?.start_period ?? 0),
  );
  const total = Math.max(0, ...ends);
  if (total > START_MS_MAX)
    file.refuse(
      ["services"],
      "health checks that allow a very long start",
      "at most 30 minutes",
      "Shorten interval or start_period.",
    );
  return total;
}
