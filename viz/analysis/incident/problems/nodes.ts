/** The outages of nodes of any program in real logs: who was down, from when to when, and how. */
import type { Micros } from "../../../../core/kernel/index.js";
import { compareNames, formatDuration, listNames, printable } from "../../../../core/view/index.js";
import { clockOf, type Timeline } from "../../timeline/index.js";
import { quoteOf, sourceOf } from "../real/imported.js";
import { type Absence, outagesOf } from "../real/lives.js";
import type { Rule } from "../rules/question.js";
import { rootCause } from "../rules/root-cause.js";
import type { Problem } from "./problem.js";

/** Further absences of an outage are only counted. */
const CLAUSES_MAX = 3;

/** How a life ended, in words and as a kind of root cause. */
interface Ending {
  readonly verb: string;
  readonly cause: string;
}

const VANISHED: Ending = { verb: "vanished without a shutdown", cause: "node-down" };

const ENDINGS: Readonly<Record<string, Ending>> = {
  stopped: { verb: "was stopped in order", cause: "stopped-from-outside" },
  failed: { verb: "ended", cause: "process-failed" },
  silent: { verb: "stopped answering its peers", cause: "node-silent" },
  unreachable: { verb: "was cut off from its peers", cause: "network" },
  unknown: { verb: "could not reach", cause: "unknown" },
};

const endingOf = (how: string): Ending => ENDINGS[how] ?? VANISHED;

function clauseOf(timeline: Timeline, { host, ended, missed, back, from, to }: Absence): string {
  const time = (at: Micros): string =>
    clockOf(timeline.header)
      .format(at)
      .replace(/\.\d+$/, "");
  const { program, how } = ended.fields;
  const { verb } = endingOf(how);
  const length = `for ${back ? "" : "at least "}${formatDuration(to - from)}, until ${time(to)}`;
  if (ended.kind === "node.lost" && host === "") {
    const { witnesses, name } = ended.fields;
    const who = listNames(witnesses.toSorted(compareNames).map(printable));
    return `${who} ${verb} ${printable(name)} from ${time(from)}${to === Infinity ? "" : ` ${length}`}`;
  }
  const who = printable(program === "" || program === host ? host : `${program} on ${host}`);
  if (ended.kind === "node.ended" && how === "vanished" && missed === undefined)
    return `${who} ${verb} between ${time(from)} and its start at ${time(to)}`;
  const error =
    how === "failed" ? ` with "${quoteOf(printable(sourceOf(ended)?.text ?? ""))}"` : "";
  const state = /silent|unreachable/.test(how) ? "away" : "down";
  return `${who} ${verb} at ${time(from)}${error}${to === Infinity ? "" : ` and was ${state} ${length}`}`;
}

/** What the logs do not show of an absence. */
function gapsOf({ host, ended }: Absence): string[] {
  const gaps =
    ended.fields.how === "vanished"
      ? [`what ended the process on ${host}: add the whole journal`]
      : [];
  if (ended.kind !== "node.lost") return gaps;
  const name = printable(ended.fields.name);
  if (host === "") return [`which node ${name} is: add its log, from a start`];
  const guess = `whether ${name} is ${host}: that is assumed, because it is none of the others`;
  return ended.fields.isGuess ? [guess, ...gaps] : gaps;
}

const hostsOf = (outage: readonly Absence[]): string[] =>
  [...new Set(outage.map(({ host }) => host))].filter(Boolean).sort(compareNames);

/** Nodes that were down at the same time are one problem. */
export function nodeProblems(timeline: Timeline): Problem[] {
  return outagesOf(timeline).map((outage): Problem => {
    const { from, ended, missed } = outage[0] as Absence;
    const parts = outage.map(({ from, to }) => ({ from, to: to === Infinity ? null : to }));
    const last = Math.max(...outage.map(({ to }) => to));
    const span = { from, to: last === Infinity ? null : last };
    const clauses = outage.slice(0, CLAUSES_MAX).map((one) => clauseOf(timeline, one));
    if (outage.length > CLAUSES_MAX) clauses.push(`${outage.length - CLAUSES_MAX} more went down`);
    const names = hostsOf(outage);
    const { index } = missed?.at === from ? missed : ended;
    return {
      kind: "node",
      names,
      ...span,
      index,
      spans: [span],
      parts,
      text: clauses.join("; "),
      hasOtherSubject: true,
      basis: "inferred",
      asks: [{ why: "node", hosts: names, name: "", index: ended.index, ...span }],
    };
  });
}

/** Answers for `nodeProblems`, whose text already says how each node ended. */
export const byEndOfLife: Rule = (timeline, { index }) => {
  const outage = outagesOf(timeline).find(([first]) => first?.ended.index === index);
  if (outage === undefined) return null;
  const ways = new Set(outage.map(({ ended }) => ended.fields.how));
  const [how = ""] = ways;
  const { cause: kind } = ways.size === 1 ? endingOf(how) : VANISHED;
  const facts = outage.flatMap(({ ended, missed, back }) => [ended, missed, back]);
  const cause = rootCause(kind, hostsOf(outage), ...facts.map((one) => one ?? null));
  return { who: [], text: "", facts: cause.facts, cause, missing: outage.flatMap(gapsOf) };
};
