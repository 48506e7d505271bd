import type { Micros } from "../../kernel/index.js";
import { DENIALS, DRIVEN, REFUSALS, type Refusal, type Wait } from "./table.js";

/** A word from a log may be that of a later release, or `constructor`. */
const isIn = <Table extends object>(table: Table, word: string): word is string & keyof Table =>
  Object.hasOwn(table, word);

/** The wait that the `reason` of `service.denied` stands for. */
export function loggedDenial(reason: string, until: Micros | null = null): Wait {
  return isIn(DENIALS, reason)
    ? { rule: reason, until }
    : { rule: "other-denial", said: reason, until };
}

/** The wait that the `reason` of `server.reboot-refused` stands for. Its cause is that text again. */
export function loggedRefusal(reason: string): Refusal | Wait<"other-refusal"> {
  for (const [rule, { read }] of Object.entries(REFUSALS)) {
    const details = read(reason);
    // The compiler cannot see that both come from the same row.
    if (details !== null) return { rule, ...details } as Refusal;
  }
  return { rule: "other-refusal", said: reason };
}

/** What a host did, by the `reason` of `rollout.waiting`. */
export function waitedText(reason: string): string {
  return isIn(DRIVEN, reason) ? DRIVEN[reason].did : "waited";
}
