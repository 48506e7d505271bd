import * as z from "zod";
import { hosts, LOSE_UNSYNCED, share } from "../schema/fields.js";
import * as json from "../schema/json-fields.js";
import { defineAction } from "./define.js";

export const powerOff = defineAction({
  kinds: ["power-off"],
  about: "Cut the power of hosts until power-on",
  keys: {
    hosts,
    lose_unsynced: share.optional().describe(LOSE_UNSYNCED),
  },
  fields: { hosts: json.nodes, loseUnsyncedPpm: json.ppm.optional() },
  takesAway: ["power-off"],
  resolve: (entry) => ({ loseUnsyncedPpm: entry.lose_unsynced }),
  perform(action, world) {
    for (const host of action.hosts) world.powerOff(host, action.loseUnsyncedPpm, false);
  },
});

/**
 * `add-host` boots a new host; `terminate` removes a host for good, with its disk. `rollback` boots the other
 * slot: `cgpt prioritize`, then a reboot. `attempt-update` is `update_engine_client -update`.
 */
export const hostCommand = defineAction({
  kinds: ["power-on", "reboot", "rollback", "terminate", "add-host", "attempt-update"],
  about:
    "Start hosts, reboot them, boot their other OS slot, remove them for good, add them, or have them check for an update immediately",
  keys: { hosts },
  fields: { hosts: json.nodes },
  takesAway: ["terminate"],
  perform({ kind, hosts: all }, world) {
    for (const host of all) {
      if (kind === "power-on" || kind === "add-host") world.powerOn(host);
      else if (kind === "terminate") world.terminate(host);
      else world.deliver(host, { kind: "operator", action: kind }, -1);
    }
  },
});

export const login = defineAction({
  kinds: ["login", "logout"],
  about: "A user logs in on hosts, which delays their reboots, or everybody logs out",
  keys: { hosts },
  fields: { hosts: json.nodes },
  perform(action, world) {
    for (const host of action.hosts) {
      const count = action.kind === "login" ? (world.hosts[host]?.sessions ?? 0) + 1 : 0;
      world.deliver(host, { kind: "sessions", count }, -1);
    }
  },
});

export const cancelUpdate = defineAction({
  kinds: ["cancel-update"],
  about: "update_engine_client -reset_status: forget an update that waits for its reboot",
  keys: {
    hosts,
    keep_slot: z
      .boolean()
      .prefault(false)
      .describe("Also run cgpt prioritize. Without it, the next boot is still that of the update"),
  },
  fields: { hosts: json.nodes, keepsSlot: z.boolean() },
  resolve: (entry) => ({ keepsSlot: entry.keep_slot }),
  perform({ kind, keepsSlot, hosts: all }, world) {
    for (const host of all) world.deliver(host, { kind, keepsSlot }, -1);
  },
});
