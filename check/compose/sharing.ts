/** Each container has a host of its own, so none sees what another writes to a folder that both mount. */
import { ANONYMOUS_VOLUME } from "../../sim/runs/index.js";
import type { Mount } from "./mounts.js";
import { restartOf, type Service, servicesBehind } from "./services.js";

/** Whether a job has completed for good before a service starts, so that it cannot miss what the service writes. */
const hasEndedBefore = (job: Service, service: Service, all: readonly Service[]): boolean =>
  restartOf(job) !== "always" &&
  [service, ...servicesBehind(service, all)].some(
    ({ dependencies }) => dependencies[job.name]?.condition === "service_completed_successfully",
  );

/** Names the other containers that would see what a service writes to a mount. Empty if there are none. */
function othersWith(mount: Mount, service: Service, all: readonly Service[]): string {
  if (mount.type !== "volume" || mount.read_only) return "";
  const { type, source } = mount;
  if (source.startsWith(ANONYMOUS_VOLUME)) return "";
  const names = all
    .filter((other) => other !== service && !hasEndedBefore(other, service, all))
    .filter(({ container }) =>
      container.volumes?.some((each) => each.type === type && each.source === source),
    )
    .map(({ name }) => name);
  return [...names, ...(service.replicas > 1 ? ["its replicas"] : [])].join(" and ");
}

/** Marks the shared volumes for rules 3 and before, under which the first write ends the run. Later rules follow each change. */
export function withSharing(all: readonly Service[]): Service[] {
  return all.map((service) => {
    const volumes = service.container.volumes?.map((mount): Mount => {
      const others = othersWith(mount, service, all);
      return others === "" || mount.type !== "volume" ? mount : { ...mount, shared_with: others };
    });
    return { ...service, container: { ...service.container, volumes } };
  });
}
