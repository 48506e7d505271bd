import type { LogRecord } from "../../../core/kernel/index.js";
import { factFields, isMachineGone } from "../../../core/view/index.js";

/** Whether fleet has stopped units, or taken one from its machine, because that machine was silent for about `agent_ttl`. */
export function isAgentExpiry({ kind, data }: LogRecord): boolean {
  if (kind === "fleet.unscheduled") return isMachineGone(factFields(kind, data).reason);
  if (kind !== "fleet.fenced" && kind !== "fleet.unloaded-all") return false;
  return factFields(kind, data).units > 0;
}
