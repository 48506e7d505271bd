import {
  bootTimeOf,
  type CheckpointSettings,
  dumpTimeOf,
  type MethodSettings,
  REBOOT_METHODS,
  restoreTimeOf,
} from "../../core/models/update/index.js";
import type { Downtime } from "../../core/operate/plan/index.js";
import type { PlannedSpan } from "./rollout-plan.js";

/** The defaults of scenarios. */
const DISK_BYTES_PER_SECOND = 100e6;
const CHECKPOINT: CheckpointSettings = {
  units: [],
  memoryBytes: 500e6,
  hasOwnFiles: false,
  otherwise: "start",
};

/**
 * Returns how long the application of a host is away with each way to reboot. A checkpoint costs a dump and a restore, and
 * saves the warm-up. Every restore is assumed to work.
 *
 * @param full - the time of a full reboot
 */
export function downtimesOf(
  settings: MethodSettings | undefined,
  full: PlannedSpan,
  warmUp: PlannedSpan,
): Downtime[] {
  const chosen = settings ?? { method: "reboot" };
  const { checkpoint = CHECKPOINT } = chosen;
  const fresh = [{ low: warmUp[0], high: warmUp[1] }];
  const kept = [dumpTimeOf(checkpoint), restoreTimeOf(checkpoint, DISK_BYTES_PER_SECOND)];
  return [false, true].flatMap((isKept) =>
    REBOOT_METHODS.map((method) => {
      const boot = bootTimeOf(method, chosen, { low: full[0], high: full[1] });
      const parts = [boot, ...(isKept ? kept : fresh)];
      return {
        method,
        checkpointBytes: isKept ? checkpoint.memoryBytes : null,
        low: parts.reduce((sum, { low }) => sum + low, 0),
        high: parts.reduce((sum, { high }) => sum + high, 0),
        isPlanned: method === chosen.method && isKept === (chosen.checkpoint !== undefined),
      };
    }),
  );
}
