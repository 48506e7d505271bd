import type { Micros } from "../../../core/kernel/index.js";
import type { Process } from "../runtime/index.js";

/** Returns when the disk takes up a sync that begins now, which `stall-syncs` puts off. */
export function syncBeginsAt({ run, node, host, unit }: Process, fileOf: () => string): Micros {
  let at = run.at;
  for (const fault of run.simulation.activeFaults.values()) {
    if (fault.kind !== "stall-syncs" || fault.host !== node) continue;
    run.record(host, "program.stalled", { unit, fault: fault.id, file: fileOf() });
    at = Math.max(at, fault.at + fault.duration);
  }
  return at;
}
