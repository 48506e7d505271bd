import { formatTime, printable } from "../../../core/view/index.js";
import type { Cause, Timeline } from "../../../viz/analysis/timeline/index.js";
import { refuseIn } from "../../terminal/refuse.js";

/** Prints the chain of events that led to a record, and the faults at that time. */
export function explainRecord(timeline: Timeline, path: string, seq: number): void {
  const index = timeline.store.indexOfSeq(seq);
  if (index < 0) {
    const found = `no record with the sequence number ${seq}`;
    const expected = "the number in the second column of `orrery log`";
    const advice = "A run stores facts, but not the stimuli between them.";
    refuseIn(path, found, expected, advice);
  }
  const { causes, missing } = timeline.causes.of(index);
  const { store } = timeline;
  const line = (cause: Cause): string => {
    const { host, at, what } = cause;
    const text = cause.index < 0 ? what : `${what} ${timeline.describe(cause.index)}`;
    const where = (printable(host) || "-").padEnd(12);
    return `${formatTime(at).padStart(14)} ${String(cause.seq).padStart(8)} ${where} ${printable(text)}`;
  };
  console.log(
    line({ seq, at: store.at(index), host: store.host(index), index, what: store.kind(index) }),
  );
  console.log(causes.length === 0 && missing === null ? "came from outside" : "because of");
  for (const cause of causes) console.log(line(cause));
  if (missing !== null) {
    const reason =
      timeline.header.orrery === 1 ? "logs of format 1 do not store causes" : "it was too long ago";
    console.log(`${" ".repeat(14)} ${String(missing).padStart(8)} is not in the log: ${reason}`);
  }
  const { faults } = timeline.at(index);
  if (faults.length > 0) console.log("during");
  for (const { id, kind, text, since } of faults) {
    console.log(
      `${formatTime(since).padStart(14)} ${" ".repeat(8)} fault #${id} ${printable(kind)} ${text}`,
    );
  }
}
