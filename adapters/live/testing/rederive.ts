import type { LogRecord } from "../../../core/kernel/index.js";
import { LIVE_MACHINES, type RecordedMachine, type Rederived, Rederiver } from "../rederive.js";

/** Replays a whole recording. One that a crash cut short is right if it is right up to there. */
export function rederive(
  records: Iterable<LogRecord>,
  machines: ReadonlyMap<string, RecordedMachine> = LIVE_MACHINES,
): Rederived {
  return new Rederiver(machines).pushAll(records);
}
