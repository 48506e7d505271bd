/** Tells a read of the built-in client that no order of the operations explains. */
import { type Micros, parseJson } from "../../../../core/kernel/index.js";
import { fieldsOf, formatDuration, type TraceNote, textOf } from "../../../../core/view/index.js";
import { facts as factsOf, type LoggedFact, type Timeline } from "../../timeline/index.js";
import { withoutLeftovers } from "./last-words.js";
import { overtakenStalls, stallRow } from "./stalls.js";
import { tellingLines } from "./telling-lines.js";
import {
  asCause,
  asLoss,
  commandRows,
  damageRows,
  faultRows,
  printedRow,
  type Row,
  SHRUNK_FAULTS_MAX,
  shortSite,
} from "./trace.js";
import { verdictIn } from "./violation.js";

/** A write or a read of a shared key. */
export interface RegisterOperation {
  readonly isWrite: boolean;
  readonly key: string;
  readonly server: string;
  /** What was written or returned; "" for nothing. */
  readonly value: string;
  readonly call: LoggedFact;
  readonly result: LoggedFact | null;
}

const FAULTS_MAX = 3;

/** The operations on the key of the read that has violated the property, which comes last. Null for any other log. */
export function registerHistoryOf(timeline: Timeline): RegisterOperation[] | null {
  const blamed = verdictIn(timeline.header)?.claims?.at(-1) ?? -1;
  const all = new Map<string, RegisterOperation>();
  for (const fact of factsOf(timeline, ["program.said"])) {
    if (fact.seq > blamed) break;
    if (fact.data.unit !== "" || !["call", "return"].includes(textOf(fact.data, "what"))) continue;
    const said = saidIn(fact);
    const [id, key, value] = [textOf(said, "id"), textOf(said, "key"), textOf(said, "value")];
    const begun = all.get(id);
    all.delete(id);
    if (begun === undefined)
      all.set(id, {
        isWrite: said.op === "write",
        key,
        value,
        server: textOf(said, "at"),
        call: fact,
        result: null,
      });
    else all.set(id, { ...begun, value: begun.value || value, result: fact });
    if (fact.seq === blamed)
      return [...all.values()].filter(
        (each) => each.key === begun?.key && (each.isWrite || each.result !== null),
      );
  }
  return null;
}

function saidIn({ data }: LoggedFact): ReturnType<typeof fieldsOf> {
  return fieldsOf(parseJson(textOf(data, "value")));
}

const endOf = ({ result }: RegisterOperation): number => result?.seq ?? Infinity;
const timeOf = ({ call, result }: RegisterOperation): Micros => (result ?? call).at;
const deedOf = ({ server, isWrite, value }: RegisterOperation): string =>
  `${server} ${isWrite ? "confirmed" : "returned"} ${value || "nothing"}`;

/** Null unless one operation proves that the read was stale: it began after the returned value was there, and ended before the read. */
export function staleRead(
  timeline: Timeline,
  notes: readonly TraceNote[],
): { readonly what: string; readonly why: string; readonly rows: Row[] } | null {
  const history = registerHistoryOf(timeline) ?? [];
  const read = history.at(-1);
  if (read === undefined) return null;
  const older =
    read.value === ""
      ? undefined
      : history.find((each) => each.value === read.value && each.result !== null);
  const newer = history.find(
    (each) =>
      ![read.value, ""].includes(each.value) &&
      each.call.seq > (older ? endOf(older) : -1) &&
      endOf(each) < read.call.seq,
  );
  if (newer === undefined) return null;
  const request = notes.find(
    ({ at, host, peer, text }) =>
      at >= read.call.at &&
      host === read.call.host &&
      peer === read.server &&
      text.includes(read.key),
  );
  const reply =
    request && notes.find(({ cause, peer }) => cause === request.id && peer === request.host);
  const begun = faultRows(timeline).filter(({ at }) => at <= timeOf(read));
  const faults = (begun.length > SHRUNK_FAULTS_MAX ? begun.slice(-FAULTS_MAX) : begun).map(asCause);
  const printed = tellingLines(
    withoutLeftovers([
      ...factsOf(timeline, ["program.printed", "program.struck", "program.ended"]),
    ]),
    faults.at(-1)?.at ?? timeOf(newer),
    timeOf(read),
  );
  const lastReply = notes.findLast(
    ({ at, host, peer }) =>
      at >= read.call.at && at <= timeOf(read) && host === read.server && peer === read.call.host,
  );
  const stalls = overtakenStalls(timeline, {
    host: read.server,
    arrivedAt: request?.arrivedAt,
    answeredAt: (reply ?? lastReply)?.at ?? timeOf(read),
  }).map(stallRow);
  const rows = [
    ...faults,
    ...damageRows(timeline),
    ...commandRows(timeline, timeOf(newer), timeOf(read)),
    ...printed.map(printedRow),
    ...stalls,
    ...[older ?? [], newer].flat().map((each) => ({ at: timeOf(each), text: deedOf(each) })),
    asLoss({
      at: timeOf(read),
      text: `${deedOf(read)}${reply ? `${shortSite(reply)}, without waiting for another server` : ""}`,
    }),
  ];
  return {
    what: `a stale read: ${deedOf(read)} for the key ${read.key}`,
    why: `the read began ${read.call.at > timeOf(newer) ? formatDuration(read.call.at - timeOf(newer)) : "right"} after ${deedOf(newer)}${older ? ", which is newer" : ""}${stalls[0] ? `; meanwhile ${stalls[0].text}` : ""}`,
    rows: rows.sort((a, b) => a.at - b.at),
  };
}
