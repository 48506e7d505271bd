import { bootedSlot, type HostStatus } from "../status/index.js";
import type { DriverState, Ending, Tracked } from "./state.js";

/** Says why the driver can't update a host of this kind; "" if it can. */
function unsupported(status: HostStatus, version: string): string {
  const { system, slots } = status;
  if (system === "sysupdate") return "systemd-sysupdate is not supported";
  if (system === "packages" || system === "unknown") {
    return version === ""
      ? ""
      : "it has no slots to install into; without --to it is only rebooted";
  }
  if (bootedSlot(status) === undefined)
    return status.unknown?.join("; ") ?? "its booted slot is unknown";
  const needsTwo = system === "rauc" || system === "flatcar";
  return needsTwo && slots.length !== 2 ? `it has ${slots.length} root slots, not 2` : "";
}

/** Says why the driver must not begin to update a host; null if it may. */
export function hostRefusal({ config }: DriverState, { name, status }: Tracked): Ending | null {
  if (status === null) return null;
  const detail = unsupported(status, config.version);
  if (detail !== "") return { outcome: "refused", cause: "unsupported", host: name, detail };
  const agent = status.agents.find(({ reboots }) => reboots);
  if (agent === undefined) return null;
  const reboots = `${agent.name} reboots it by itself; switch that off for the rollout`;
  return { outcome: "refused", cause: "agent", host: name, detail: reboots };
}
