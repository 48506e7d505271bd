import { bootedSlot, describeUnread, type HostStatus } from "../status/index.js";
import { hindrance } from "./agents.js";
import type { DriverState, Ending } from "./state.js";
import type { Tracked } from "./tracked.js";

/** Says why the driver can't update a host of this kind; "" if it can. */
function unsupported(status: HostStatus, version: string): string {
  const { system, slots } = status;
  const commands = "give the policy the commands install and back";
  const hasNoSlots = system === "packages" || system === "unknown";
  // Without its slots, it is unknown whether a host needs a reboot.
  if (version === "" && (hasNoSlots || bootedSlot(status) !== undefined)) return "";
  if (system === "sysupdate") return `systemd-sysupdate has no way back of its own; ${commands}`;
  if (hasNoSlots)
    return `it has no slots to install into; ${commands}, or only reboot it, without --to`;
  if (bootedSlot(status) === undefined)
    return describeUnread(status).join("; ") || "its booted slot is unknown";
  const needsTwo = system === "rauc" || system === "flatcar";
  return needsTwo && slots.length !== 2 ? `it has ${slots.length} root slots, not 2` : "";
}

/** Says why the driver must not begin to update a host; null if it may. */
export function hostRefusal({ config }: DriverState, { name, status }: Tracked): Ending | null {
  if (status === null) return null;
  const detail = unsupported(status, config.version);
  if (detail !== "") return { outcome: "refused", cause: "unsupported", host: name, detail };
  const harm = status.agents.map((agent) => hindrance(agent, config.version)).find(Boolean);
  return harm === undefined
    ? null
    : { outcome: "refused", cause: "agent", host: name, detail: harm };
}
