import { type Micros, SECOND } from "../../../../core/kernel/index.js";
import { formatDuration, printable, textOf } from "../../../../core/view/index.js";
import { facts as factsOf, type LoggedFact, type Timeline } from "../../timeline/index.js";
import { type Disturbance, disturbances } from "../disturbances.js";
import type { Problem, Story, StoryStep } from "../problems/problem.js";
import { stepOf } from "../step.js";
import { type Clause, claimOf, joinClauses, type Scene, shortened, whoOf } from "./clause.js";
import { EFFECTS, killsAfterWrites } from "./effects.js";
import { faultClauses, hasActed, strikeClauses, victimsOf } from "./faults.js";
import { type Change, changeClauses, changeText, rolloutIn, versionsText } from "./versions.js";
import { type PropertyVerdict, verdictIn } from "./violation.js";

const KINDS = [
  ..."started said printed signalled ended wrote read call-failed".split(" "),
  ..."watching disconnected request interrupted struck".split(" "),
  ..."file-emptied file-failed file-lost".split(" "),
]
  .map((kind) => `program.${kind}`)
  .concat("etcd.lease-expired", "etcd.role", "operator.done");

/** A plan with more faults was not shrunk, so not all of them matter. */
const FAULTS_MAX = 3;
const STEPS_MAX = 16;

/** Enough for the upgrade and the rollback of three hosts. */
const CHANGES_MAX = 6;

/** A story with fewer moments is filled with those of uninvolved copies. */
const STEPS_MIN = 8;

/** Longest time between the end of a fault and a violation that is told with it, in a plan that was not shrunk. */
const AFTERMATH: Micros = 15 * SECOND;

/** The user's property that the run of a log violated. */
export function propertyProblems(timeline: Timeline): Problem[] {
  const verdict = verdictIn(timeline.header);
  if (verdict === null || timeline.length === 0) return [];
  const { at } = verdict;
  const claims = blamed(verdict, factsUpTo(timeline, at));
  const index = claims.at(-1)?.index ?? Math.max(0, timeline.seekTime(at));
  const names = [...new Set(claims.map(whoOf))];
  const spans = [{ from: at, to: null }];
  return [{ kind: "property", names, from: at, to: null, index, spans, text: headline(verdict) }];
}

/** Tells how faults led to a violated property of programs. It says what happened in which order, and blames no line. */
export function storyOfProperty(timeline: Timeline, problem: Problem): Story {
  const verdict = verdictIn(timeline.header);
  const known = factsUpTo(timeline, problem.from);
  const claims = verdict === null ? [] : blamed(verdict, known);
  // After the first failed start of a loop, the rest of the run only repeats it.
  const until = claims.find(({ kind }) => kind === "program.ended")?.at ?? problem.from;
  const facts = known.filter(({ at }) => at <= until);
  const all = disturbances(timeline).filter((one) => one.from <= until && hasActed(one, facts));
  const faults = all.length <= FAULTS_MAX ? all : likeliest(all, { ...problem, from: until });
  const rollout = rolloutIn(facts);
  const from = Math.min(
    faults[0]?.from ?? Math.max(0, until - AFTERMATH),
    rollout.changes[0]?.fact.at ?? Infinity,
  );
  const said = verdict?.claims?.length ? [] : claims.flatMap((claim) => twinOf(facts, claim) ?? []);
  const scenes = [
    [...problem.names, ...said.map(whoOf)],
    faults.flatMap(victimsOf),
    facts.map(whoOf),
  ].map((names): Scene => ({ timeline, facts, from, suspects: new Set(names) }));
  const effects = firstEffect(problem.names.length > 0 ? scenes.slice(0, 2) : scenes);
  const clauses = [
    ...faults.flatMap((one) => faultClauses(timeline, one)),
    ...killsAfterWrites(faults, facts),
    ...strikeClauses(timeline, faults, facts),
    ...changeClauses(rollout, [...problem.names, ...effects.map(({ who }) => who)]),
    ...effects.filter((effect) => !effect.facts.every((fact) => claims.includes(fact))),
    ...(verdict?.claims?.length ? [] : claimClauses(facts, claims, effects.length > 0, from)),
  ];
  const shown = [
    ...faults.map(({ fact }) => fact),
    ...clauses.flatMap((one) => one.facts),
    ...claims,
  ];
  const evidence = faults.map(({ fact }) => ({ seq: fact.seq }));
  const versions = versionsText(rollout);
  const because = `${joinClauses(clauses)}${versions && `; by then ${versions}`}`;
  return {
    problem,
    sentence: `${problem.text}${because && `: ${because}`}`,
    because,
    steps: stepsOf(timeline, problem, facts, shown, rollout.changes, from),
    rootCause: { kind: "unknown", hosts: [...new Set(faults.flatMap(victimsOf))], evidence },
    next: "",
    notKnown:
      faults === all
        ? []
        : [`which of its ${all.length} faults it needs: \`orrery check\` finds the fewest`],
  };
}

function factsUpTo(timeline: Timeline, at: Micros): LoggedFact[] {
  const found: LoggedFact[] = [];
  for (const fact of factsOf(timeline, KINDS)) {
    if (fact.at > at) break;
    if (fact.kind !== "etcd.role" || fact.fields.role === "leader") found.push(fact);
  }
  return found;
}

function headline({ kind, name, detail, claims = [] }: PropertyVerdict): string {
  if (claims.length > 0) return printable(detail);
  const answer = kind === "never" ? "true" : kind === "eventually" ? "false at the end" : "false";
  const [thrown = ""] = detail.split("\n", 1);
  return `"${printable(name)}" was ${answer}${thrown === "" ? "" : ` (${shortened(thrown, 120)})`}`;
}

/** The claims that broke the property: those that it names, or else the one that was made at that moment. */
function blamed(
  { kind, at, claims = [] }: PropertyVerdict,
  facts: readonly LoggedFact[],
): LoggedFact[] {
  if (claims.length > 0) return facts.filter(({ seq }) => claims.includes(seq));
  const last = facts.findLast((fact) => fact.kind === "program.said");
  return last?.at === at && kind !== "eventually" ? [last] : [];
}

/** Of many faults, the last ones that affected the blamed copies, or else any host. */
function likeliest(all: readonly Disturbance[], { names, from }: Problem): Disturbance[] {
  const near = all.filter(({ to }) => to === null || from - to < AFTERMATH);
  const own = near.filter((one) => victimsOf(one).some((host) => names.includes(host)));
  return ([own, near].find(({ length }) => length > 0) ?? all).slice(-FAULTS_MAX);
}

function firstEffect(scenes: readonly Scene[]): readonly Clause[] {
  for (const scene of scenes) {
    for (const effect of EFFECTS) {
      const clauses = effect(scene);
      if (clauses.length > 0) return clauses;
    }
  }
  return [];
}

/** The only earlier claim with the same word and the same plain value; null if there is none, or if it is routine. */
function twinOf(facts: readonly LoggedFact[], { index, data }: LoggedFact): LoggedFact | null {
  if (/^(?:$|[{[])/.test(textOf(data, "value"))) return null;
  const same = facts.filter((fact) => {
    const isEarlier = fact.kind === "program.said" && fact.index < index;
    return isEarlier && fact.data.what === data.what && fact.data.value === data.value;
  });
  return same.length === 1 ? (same[0] ?? null) : null;
}

/** The claim with which a property of the user's own broke, and what another copy had said before. */
function claimClauses(
  facts: readonly LoggedFact[],
  [claim]: readonly LoggedFact[],
  isExplained: boolean,
  from: Micros,
): Clause[] {
  if (claim === undefined) return [];
  const who = whoOf(claim);
  const before = facts.filter(({ kind, index }) => kind === "program.said" && index < claim.index);
  const { what } = claim.data;
  const twin = twinOf(facts, claim);
  if (twin !== null) {
    const text = `said ${claimOf(claim)}${repetitionOf(twin, claim)}`;
    return [{ who, text, facts: [twin, claim] }];
  }
  const other = before.findLast((fact) => fact.data.what !== what && whoOf(fact) !== who);
  const told = isExplained || other === undefined || other.at < from ? [claim] : [other, claim];
  return told.map((fact) => ({ who: whoOf(fact), text: `said ${claimOf(fact)}`, facts: [fact] }));
}

/** The words after a claim that was made before. */
function repetitionOf(twin: LoggedFact, claim: LoggedFact): string {
  const isOwn = whoOf(twin) === whoOf(claim);
  if (twin.at === claim.at) return isOwn ? " twice" : `, as did ${whoOf(twin)} at the same time`;
  return `, as ${isOwn ? "it" : whoOf(twin)} had ${formatDuration(claim.at - twin.at)} before`;
}

function momentOf(timeline: Timeline, fact: LoggedFact): StoryStep {
  const step = stepOf(timeline, fact);
  if (fact.kind !== "etcd.lease-expired") return step;
  const keys = shortened(fact.fields.keys.join(", ")) || "no key";
  const lease = `${fact.fields.lease} (${textOf(fact.data, "ttl")} s)`;
  return { ...step, text: printable(`the lease ${lease} ran out on ${fact.host}, with ${keys}`) };
}

/** The facts of the sentence, and as many of the others as fit: first those of the same copies, the latest first. */
function stepsOf(
  timeline: Timeline,
  { index, text, from: at }: Problem,
  facts: readonly LoggedFact[],
  shown: readonly LoggedFact[],
  changes: readonly Change[],
  from: Micros,
): StoryStep[] {
  const tell = (fact: LoggedFact): StoryStep => {
    const change = changes.find((each) => each.fact.index === fact.index);
    const step = momentOf(timeline, fact);
    return change === undefined ? step : { ...step, text: `${fact.host} ${changeText(change)}` };
  };
  const needed = [...shown, ...changes.slice(-CHANGES_MAX).map(({ fact }) => fact)];
  const kept = new Map(needed.map((fact) => [fact.index, tell(fact)]));
  const hosts = new Set(shown.map(({ host }) => host));
  const rest = facts.filter((fact) => fact.at >= from).reverse();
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
  return [...[...kept.values()].sort((a, b) => a.index - b.index), loss];
}
