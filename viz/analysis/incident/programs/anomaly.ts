/** Tells the transactions that have violated the property `isolated`, one on a line. */
import type { Step } from "../../../../core/clients/transactions/index.js";
import { type Micros, SECOND } from "../../../../core/kernel/index.js";
import {
  type ClaimedTransaction,
  formatDuration,
  printable,
  type Said,
  textOf,
  transactionsIn,
  valueSaid,
} from "../../../../core/view/index.js";
import { factOfKind, type Timeline } from "../../timeline/index.js";
import { asCause, asLoss, faultRows, type Row, SHRUNK_FAULTS_MAX } from "./trace.js";
import type { PropertyVerdict } from "./violation.js";

const FAULTS_MAX = 3;
/** A transaction of the audit has many steps, of which only those on the lists in the verdict matter. */
const STEPS_MAX = 4;

const timeOf = (claim?: Said): Micros => Math.round((claim?.seconds ?? 0) * SECOND);

/** Null unless the verdict blames transactions. */
export function anomalyStory(
  timeline: Timeline,
  { claims = [], detail }: PropertyVerdict,
): { readonly what: string; readonly why: string; readonly rows: Row[] } | null {
  const said = claims.flatMap((seq): Said | [] => {
    const index = timeline.store.indexOfSeq(seq);
    const fact = index < 0 ? null : factOfKind(timeline, index, "program.said");
    if (fact === null) return [];
    const [what, value] = [textOf(fact.data, "what"), valueSaid(fact.data)];
    return { who: fact.host, what, value, seconds: fact.at / SECOND, seq };
  });
  const [begins = [], ends = []] = ["begin", "end"].map((word) =>
    said.filter(({ what }) => what === word),
  );
  const history = transactionsIn(begins, ends);
  if (!Array.isArray(history) || history.length === 0) return null;
  const begun = faultRows(timeline).filter(({ at }) => at <= timeOf(said.at(-1)));
  const faults = begun.length > SHRUNK_FAULTS_MAX ? begun.slice(-FAULTS_MAX) : begun;
  const rows = history.map((each, i): Row => {
    const index = timeline.store.indexOfSeq(each.began);
    const row = { at: timeOf(each.claims[0]), index, host: each.server };
    const told = { ...row, text: printable(sentenceOf(each, detail)) };
    return i === history.length - 1 ? asLoss(told) : told;
  });
  const [what = "", ...why] = printable(detail).split(": ");
  return {
    what,
    why: why.join(": "),
    rows: [...faults.map(asCause), ...rows].sort((a, b) => a.at - b.at),
  };
}

function sentenceOf(transaction: ClaimedTransaction, detail: string): string {
  const { name, server, outcome, steps, claims } = transaction;
  const named = new Set(detail.match(/(?<=list )\w+/g));
  const shown = steps.length > STEPS_MAX ? steps.filter(({ key }) => named.has(`${key}`)) : steps;
  const others = steps.length - shown.length;
  const time = formatDuration(timeOf(claims.at(-1)) - timeOf(claims[0]));
  const ending = outcome === "unknown" ? "got no outcome" : `${outcome} after ${time}`;
  const deeds = [...shown.map(deedOf), ...(others > 0 ? [`used ${others} other lists`] : [])];
  return `${name} at ${server} ${deeds.join(", ")}, and ${ending}`;
}

function deedOf(step: Step): string {
  if (step.op === "append") return `appended ${step.value} to list ${step.key}`;
  return `read list ${step.key}${step.list ? ` as [${step.list.join(", ")}]` : ""}`;
}
