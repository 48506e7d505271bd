import { type LogRecord, SECOND } from "../../../core/kernel/index.js";
import type { RunJudge } from "../judges/run-judge.js";

export type Fact = readonly [seconds: number, host: string, kind: string, data?: object];

/** Gives a judge these facts, numbered from 0, and returns it. */
export function after<Judge extends Pick<RunJudge, "record">>(
  judge: Judge,
  facts: readonly Fact[],
): Judge {
  for (const [seq, [seconds, host, kind, data = {}]] of facts.entries())
    judge.record({ seq, at: seconds * SECOND, host, kind, data } as LogRecord);
  return judge;
}
