import { MINUTE } from "../../../../core/kernel/index.js";
import { formatDuration } from "../../../../core/view/index.js";
import { factAt, facts, type LoggedFact, phraseOf, type Timeline } from "../../timeline/index.js";
import type { Problem } from "../problems/problem.js";
import { askedTime } from "../real/asked-time.js";
import { HOST_SIGNS } from "../real/host-signs.js";
import { CHECKPOINT_SIGNS } from "./checkpoints.js";
import { OWN_SIGN } from "./own-causes.js";
import type { Rule } from "./question.js";
import { rootCause, seenCause } from "./root-cause.js";
import type { Harm, Sign } from "./sign.js";
import { CERTIFICATE_SIGN } from "./troubles.js";
import { OPERATOR_SIGNS } from "./why-operated.js";

/** The most harmful first. For each fact, the first row that finds harm decides. */
const SIGNS: readonly Sign[] = [
  OWN_SIGN,
  ...HOST_SIGNS,
  ...OPERATOR_SIGNS,
  ...CHECKPOINT_SIGNS,
  CERTIFICATE_SIGN,
];

function harmOf(timeline: Timeline, fact: LoggedFact): (Harm & { readonly row: number }) | null {
  for (const [row, { kinds, harm }] of SIGNS.entries()) {
    const found = kinds.includes(fact.kind) ? harm(fact, timeline) : null;
    if (found !== null) return { ...found, row };
  }
  return null;
}

/** Returns one problem for all harmful facts that have the same row, cause and hosts. */
export function signProblems(timeline: Timeline): Problem[] {
  const found = new Map<
    string,
    { readonly row: number; readonly since: number; readonly problem: Problem }
  >();
  for (const fact of facts(timeline, [...new Set(SIGNS.flatMap(({ kinds }) => kinds))])) {
    const harm = harmOf(timeline, fact);
    if (harm === null) continue;
    const { at, index, host } = fact;
    const { row, cause, hosts = host === "" ? [] : [host] } = harm;
    const key = [row, cause, hosts].join(" ");
    const { problem: known, since = at } = found.get(key) ?? {};
    // An answer about a time tells the latest occurrence. The lines of one minute are one occurrence.
    const isAgain = askedTime(timeline) !== null && at - (known?.from ?? at) > MINUTE;
    const before = isAgain
      ? ` (the first of its kind was ${formatDuration(at - since)} earlier)`
      : "";
    const first: Problem = (isAgain ? undefined : known) ?? {
      kind: "error",
      names: hosts,
      from: at,
      to: at,
      index,
      spans: [],
      text: `${harm.text ?? phraseOf(timeline, fact)}${before}`,
      asks: [{ why: "error", hosts, name: "", index, from: at, to: at }],
    };
    found.set(key, {
      row,
      since,
      problem: { ...first, to: at, spans: [{ from: first.from, to: at }] },
    });
  }
  return [...found.values()].sort((a, b) => a.row - b.row).map(({ problem }) => problem);
}

/** A harmful fact is its own evidence. */
export const bySign: Rule = (timeline, { index, hosts }) => {
  const fact = factAt(timeline, index);
  const harm = harmOf(timeline, fact);
  if (harm === null || harm.cause === "unknown") return null;
  const { cause: kind, oneOf, evidence = null } = harm;
  const inferred = rootCause(kind, hosts, fact, evidence);
  const cause = oneOf ? { ...inferred, oneOf } : evidence ? inferred : seenCause(kind, hosts, fact);
  return { who: [], text: harm.because ?? "", facts: [fact], cause };
};
