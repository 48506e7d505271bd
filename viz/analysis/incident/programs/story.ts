import type { Micros } from "../../../../core/kernel/index.js";
import {
  factSentence,
  formatDuration,
  numberOf,
  printable,
  textOf,
} from "../../../../core/view/index.js";
import { facts as factsOf, type LoggedFact, type Timeline } from "../../timeline/index.js";
import { disturbances } from "../disturbances.js";
import type { Problem, Story } from "../problems/problem.js";
import { type Clause, claimOf, joinClauses, type Scene, shortened, whoOf } from "./clause.js";
import { commandsBetween } from "./commands.js";
import { EFFECTS, killsAfterWrites } from "./effects.js";
import { factsOfFault, faultClauses, hasActed, strikeClauses, victimsOf } from "./faults.js";
import { firstFailure, recoveryIn } from "./first-failure.js";
import { AFTERMATH, type Focus, focusOf, suspectsOf } from "./focus.js";
import { withLastWords, withoutLeftovers } from "./last-words.js";
import { withMessages } from "./messages.js";
import { rebootsBehind } from "./reboots.js";
import { withStalls } from "./stalls.js";
import { stepsOf } from "./steps.js";
import { tellingLines } from "./telling-lines.js";
import { SHRUNK_FAULTS_MAX, tappedFacts } from "./trace.js";
import { changeClauses, rolloutIn, versionsText } from "./versions.js";
import { type PropertyVerdict, verdictIn } from "./violation.js";

const KINDS = [
  ..."started said printed signalled ended wrote read call-failed".split(" "),
  ..."watching disconnected request abandoned interrupted struck stalled confirmed audited".split(
    " ",
  ),
  ..."file-damaged file-emptied file-failed file-lost removed crashed".split(" "),
]
  .map((kind) => `program.${kind}`)
  .concat("etcd.lease-expired", "etcd.role", "operator.done");

const OF_ROLLOUTS = [
  "host.rebooting",
  "rollout.updated",
  "rollout.failed",
  "rollout.ended",
  "rollout.node",
  "program.unserved",
];

/** The user's property that the run of a log violated. */
export function propertyProblems(timeline: Timeline): Problem[] {
  const verdict = verdictIn(timeline.header);
  if (verdict === null || timeline.length === 0) return [];
  const { at } = verdict;
  const claims = blamed(verdict, factsUpTo(timeline, at));
  const index = claims.at(-1)?.index ?? Math.max(0, timeline.seekTime(at));
  const names = [...new Set(claims.flatMap(suspectsOf))];
  const from = Math.min(at, firstFailure(timeline, claims)?.sent ?? at);
  const spans = [{ from, to: recoveryIn(timeline, claims) }];
  const output = [...factsOf(timeline, ["program.started", "program.printed"])];
  const text = headline({ ...verdict, detail: withLastWords(verdict.detail, output, claims) });
  return [{ kind: "property", names, from, to: null, index, spans, text }];
}

/** Tells how faults led to a violated property of programs. It says what happened in which order, and blames no line. */
export function storyOfFacts(timeline: Timeline, problem: Problem): Story {
  const verdict = verdictIn(timeline.header);
  const judged = { ...problem, from: verdict?.at ?? problem.from };
  const known = factsUpTo(timeline, judged.from);
  const claims = verdict === null ? [] : blamed(verdict, known);
  const all = disturbances(timeline).filter(
    (one) => one.from <= judged.from && hasActed(one, known),
  );
  if (verdict?.needsNoFault) {
    const start = known.filter(({ at }) => at < (all[0]?.from ?? Infinity));
    return storyOfStart(timeline, problem, verdict, start);
  }
  const reboots = rebootsBehind(timeline, claims);
  const focus = focusOf(judged, verdict?.kind === "eventually", claims, known, all);
  const { faults, until, lastWork }: Focus =
    reboots === null || all.length > 0 ? focus : { faults: [], until: reboots.until };
  // The built-in client has no unit. Its hundreds of requests would leave room for nothing else.
  const facts = known.filter(
    ({ at, kind, data }) => at <= until && (data.unit !== "" || kind === "program.said"),
  );
  const losses = facts.filter(({ kind }) => kind === "program.file-lost");
  const rollout = rolloutIn(facts);
  const from = Math.min(
    faults[0]?.from ?? reboots?.from ?? Math.max(0, until - AFTERMATH),
    rollout.changes[0]?.fact.at ?? Infinity,
  );
  const said = verdict?.claims?.length ? [] : claims.flatMap((claim) => twinOf(facts, claim) ?? []);
  const hasClient = known.some(({ kind }) => kind === "program.confirmed");
  const scenes = [
    [...problem.names, ...said.map(whoOf)],
    faults.flatMap(victimsOf),
    facts.map(whoOf),
  ].map((names): Scene => ({ timeline, facts, from, suspects: new Set(names), hasClient }));
  const effects = firstEffect(problem.names.length > 0 ? scenes.slice(0, 2) : scenes);
  const clauses = [
    ...faults.flatMap((one) => faultClauses(timeline, one)),
    ...known
      .filter(({ kind }) => kind === "program.file-damaged")
      .map((fact) => ({ who: "", text: factSentence(fact, timeline.names), facts: [fact] })),
    ...(reboots?.clauses ?? []),
    ...killsAfterWrites(faults, facts),
    ...strikeClauses(timeline, faults, facts),
    ...changeClauses(rollout, [...problem.names, ...effects.map(({ who }) => who)]),
    ...effects.filter((effect) => !effect.facts.every((fact) => claims.includes(fact))),
    ...(verdict?.claims?.length ? [] : claimClauses(facts, claims, effects.length > 0, from)),
  ];
  const shown = [
    ...(hasClient && all.length <= SHRUNK_FAULTS_MAX ? all : faults).flatMap((one) =>
      factsOfFault(one, known),
    ),
    ...clauses.flatMap((one) => one.facts),
    ...claims,
    ...(hasClient ? tellingLines(known, from, until) : []),
    ...losses.filter(({ at }) => at === losses.at(-1)?.at && at >= from),
    ...facts.filter(({ kind, data }) => kind === "program.removed" && data.files !== 0),
    ...commandsBetween(timeline, Math.min(from, claims[0]?.at ?? from), until),
    // What the test itself has done may be long ago, and still be the only thing that happened.
    ...(hasClient ? [] : actionsUpTo(timeline, judged.from)),
    ...(lastWork === undefined ? [] : [lastWork]),
  ];
  const steps = stepsOf(
    timeline,
    judged,
    hasClient ? facts.filter((fact) => !isRoutine(fact)) : facts,
    shown,
    rollout.changes,
    lastWork?.at ?? from,
    lastWork !== undefined,
  );
  const evidence = faults.map(({ fact }) => ({ seq: fact.seq }));
  const versions = versionsText(rollout);
  const because = `${joinClauses(clauses)}${versions && `; by then ${versions}`}`;
  return {
    problem,
    sentence: `${problem.text}${because && `: ${because}`}`,
    because,
    steps: withStalls(
      timeline,
      hasClient
        ? steps
        : withMessages(
            timeline,
            steps,
            [...said, ...claims],
            facts.filter(({ at }) => at >= from),
          ),
      claims.at(-1),
    ),
    rootCause: { kind: "unknown", hosts: [...new Set(faults.flatMap(victimsOf))], evidence },
    next: "",
    notKnown:
      faults.length === all.length
        ? []
        : [`which of its ${all.length} faults it needs: \`orrery check\` finds the fewest`],
  };
}

const ACTIONS_MAX = 8;

const actionsUpTo = (timeline: Timeline, until: Micros): LoggedFact[] =>
  [...factsOf(timeline, ["operator.action"])].filter(({ at }) => at <= until).slice(-ACTIONS_MAX);

/** Of servers that never worked. @param facts - those before the first fault */
function storyOfStart(
  timeline: Timeline,
  problem: Problem,
  { at, detail }: PropertyVerdict,
  facts: readonly LoggedFact[],
): Story {
  const evidence = detail.split("\n").slice(1);
  const because = evidence.map((line) => printable(line.trim())).join("; ");
  return {
    problem,
    sentence: `${problem.text}: ${because}`,
    because,
    steps: stepsOf(timeline, { ...problem, from: at }, facts, [], [], 0, true),
    rootCause: { kind: "unknown", hosts: [], evidence: [] },
    next: "",
    notKnown: [],
  };
}

/** A good answer, or the end of a process with its host, which the fault or the reboot already tells. */
const isRoutine = ({ kind, data }: LoggedFact): boolean =>
  kind === "program.request" ? numberOf(data, "status") < 400 : data.reason === "host-down";

function factsUpTo(timeline: Timeline, at: Micros): LoggedFact[] {
  const found: LoggedFact[] = [];
  const hasRollout = [...factsOf(timeline, ["rollout.started"])].length > 0;
  for (const fact of tappedFacts(timeline, hasRollout ? [...KINDS, ...OF_ROLLOUTS] : KINDS)) {
    if (fact.at > at) break;
    if (fact.kind !== "etcd.role" || fact.fields.role === "leader") found.push(fact);
  }
  return withoutLeftovers(found);
}

function headline({ kind, name, detail, claims = [], needsNoFault }: PropertyVerdict): string {
  if (needsNoFault) return printable(detail.replace(/\.?(?:\n.*)?$/s, ""));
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
