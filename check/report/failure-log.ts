import type { LogRecord } from "../../core/kernel/index.js";
import { type Broken, isProperty, type RunOrigin, runToEnd } from "../../sim/runs/index.js";
import { judgementOfFailure } from "./run-verdict.js";

/** Executes a failed run again for its log, whose end record gets the judgement. */
export function recordFailure(
  origin: RunOrigin,
  first: Broken,
  write: (record: LogRecord) => void,
): void {
  const judgement = judgementOfFailure(first);
  runToEnd(
    { ...origin, lastsUntil: isProperty(first) ? first.at : undefined },
    {
      causes: true,
      record: (record) => write(record.type === "end" ? { ...record, judgement } : record),
    },
  );
}
