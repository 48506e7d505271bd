import * as z from "zod";
import { methodFields } from "../policy/reboot-method.js";
import { normalLength, normalStart } from "../values/window-text.js";
import { duration, keys, positiveCount, positiveDuration, text } from "./fields.js";

export const healthySchema = keys({
  unit: text.optional().describe("Unit that must be active, by name or glob"),
  port: z.int().min(1).max(65_535).optional().describe("Port on which a container must reply"),
  key: text.optional().describe("Key that must exist in etcd's v2 store, by name or glob"),
  for: duration.prefault("0").describe("How long this must be so without a break"),
  within: positiveDuration
    .optional()
    .describe("Time from the boot after which the update has failed. Default: none"),
  otherwise: z
    .enum(["rollback", "halt"])
    .optional()
    .describe("What happens then: boot the other slot, or stop the updates of the group"),
});

/** How hosts reboot for an update. */
const hostFields = {
  strategy: z
    .enum(["reboot", "etcd-lock", "off"])
    .optional()
    .describe("locksmith's strategy. Default: as in the cloud-config"),
  group: text.optional().describe("Group of the reboot lock"),
  window_start: text
    .overwrite(normalStart)
    .optional()
    .describe("Start of the reboot window, such as Sat 22:00 or 04:00"),
  window_length: text
    .overwrite(normalLength)
    .optional()
    .describe("Length of the reboot window, such as 8h"),
  timezone: text.optional().describe("Time zone of the window, such as Europe/Berlin"),
  healthy: healthySchema
    .optional()
    .describe("What must be true of a host after its reboot before it releases the lock"),
  wait: positiveDuration.optional().describe("How much longer a host keeps the lock after that"),
  ...methodFields,
};

export const hostRebootSchema = keys(hostFields);

export const rebootSchema = keys({
  ...hostFields,
  max_reboots: positiveCount
    .optional()
    .describe("How many hosts may hold the reboot lock at once, as in safeguards"),
  lock_expires: positiveDuration
    .optional()
    .describe(
      "Time after which a job of the operators releases a host's reboot lock. Default: never",
    ),
});

export type RawReboot = z.output<typeof hostRebootSchema>;
