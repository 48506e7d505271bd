import type { Micros } from "../../../../core/kernel/index.js";
import {
  fieldsOf,
  listOf,
  numberOf,
  printable,
  siteOf,
  textOf,
} from "../../../../core/view/index.js";
import type { LoggedFact, Timeline } from "../../timeline/index.js";
import type { Problem, StoryStep } from "../problems/problem.js";
import { stepOf } from "../step.js";
import { shortened } from "./clause.js";
import { type Change, changeText } from "./versions.js";

const STEPS_MAX = 16;

/** Enough for the upgrade and the rollback of three hosts. */
const CHANGES_MAX = 6;

/** A story with fewer moments is filled with those of uninvolved copies. */
const STEPS_MIN = 8;

function momentOf(timeline: Timeline, fact: LoggedFact): StoryStep {
  const step = stepOf(timeline, fact);
  if (fact.kind === "program.struck") return { ...step, role: "origin" };
  if (fact.kind !== "etcd.lease-expired") return step;
  const keys = shortened(fact.fields.keys.join(", ")) || "no key";
  const lease = `${fact.fields.lease} (${textOf(fact.data, "ttl")} s)`;
  return { ...step, text: printable(`the lease ${lease} ran out on ${fact.host}, with ${keys}`) };
}

/** The last file calls before a strike, which its fact has in a report and in a sweep. */
function callsBefore(timeline: Timeline, struck: LoggedFact): StoryStep[] {
  return listOf(struck.data, "calls")
    .map(fieldsOf)
    .map((call) => {
      const count = numberOf(call, "count");
      const text = `${struck.host} called "${textOf(call, "call")}"${siteOf(call)}${count > 1 ? ` (${count} times)` : ""}`;
      return { ...stepOf(timeline, struck), at: numberOf(call, "at"), text: printable(text) };
    });
}

/** The first of each group of facts that differ only in numbers, with the size of its group. */
function folded(facts: readonly LoggedFact[]): Map<LoggedFact, number> {
  const groups = new Map<string, [LoggedFact, number]>();
  for (const fact of facts) {
    const key = `${fact.host} ${fact.kind} ${JSON.stringify(fact.data).replace(/\d+/g, "")}`;
    const [first, count] = groups.get(key) ?? [fact, 0];
    groups.set(key, [first, count + 1]);
  }
  return new Map(groups.values());
}

/**
 * The facts of the sentence, and as many of the others as fit: first those of the same copies, the latest first.
 *
 * @param isStuck - nothing has worked since `from`, so equal restarts are told once
 */
export function stepsOf(
  timeline: Timeline,
  { index, text, from: at }: Problem,
  facts: readonly LoggedFact[],
  shown: readonly LoggedFact[],
  changes: readonly Change[],
  from: Micros,
  isStuck: boolean,
): StoryStep[] {
  const since = facts.filter((fact) => fact.at >= from);
  const repeats = folded(isStuck ? since : []);
  const tell = (fact: LoggedFact): StoryStep => {
    const change = changes.find((each) => each.fact.index === fact.index);
    const step = momentOf(timeline, fact);
    const count = repeats.get(fact) ?? 1;
    if (change === undefined && count > 1)
      return { ...step, text: `${step.text} (${count} times)` };
    return change === undefined ? step : { ...step, text: `${fact.host} ${changeText(change)}` };
  };
  const needed = [...shown, ...changes.slice(-CHANGES_MAX).map(({ fact }) => fact)];
  const kept = new Map(needed.map((fact) => [fact.index, tell(fact)]));
  const hosts = new Set(shown.map(({ host }) => host));
  const rest = (isStuck ? [...repeats.keys()] : since).toReversed();
  const isNear = (fact: LoggedFact) => hosts.has(fact.host) || !fact.kind.startsWith("program.");
  const counts = new Map<string, number>();
  for (const fact of [...rest.filter(isNear), ...rest.filter((each) => !isNear(each))]) {
    if (kept.size >= (isNear(fact) ? STEPS_MAX : STEPS_MIN)) break;
    // A program that says the same every second would leave room for nothing else.
    const sort = `${fact.host} ${fact.kind} ${textOf(fact.data, "what")}${textOf(fact.data, "op")}`;
    counts.set(sort, (counts.get(sort) ?? 0) + 1);
    const most = fact.kind === "program.printed" ? 3 : 2;
    if ((counts.get(sort) ?? 0) <= most) kept.set(fact.index, tell(fact));
  }
  const loss: StoryStep = {
    index,
    seq: timeline.store.seq(index),
    at,
    host: "",
    text,
    role: "loss",
    basis: "seen",
  };
  const struck = shown.findLast(({ kind }) => kind === "program.struck");
  const steps = [...(struck === undefined ? [] : callsBefore(timeline, struck)), ...kept.values()];
  return [...steps.sort((a, b) => a.at - b.at || a.index - b.index), loss];
}
