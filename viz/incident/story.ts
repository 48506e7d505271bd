import { formatDuration, listNames, textOf, textsOf } from "../../core/view/index.js";
import { explainHost } from "../explain/index.js";
import {
  compareNames,
  factAt,
  factsBack,
  type LoggedFact,
  lastFact,
  phraseOf,
  recentDaemonFacts,
  type Span,
  type Timeline,
} from "../timeline/index.js";
import { storyOfViolation } from "../violation/index.js";
import { explain } from "./ask.js";
import { nextStep } from "./causes.js";
import { clientStep } from "./client-steps.js";
import { whyClientsFailed } from "./clients.js";
import { whyDown } from "./hosts.js";
import { isImported, readingOf, sourceOf } from "./imported.js";
import { whyLeaseExpired } from "./leases.js";
import { NOTABLE } from "./notable.js";
import { quorumOutages } from "./outages.js";
import { pluralOf } from "./plural.js";
import type { Problem, Story, StoryStep, ToldCause } from "./problem.js";
import { problemsIn } from "./problems.js";
import { whyElections, whyNoLeader, whyNoQuorum } from "./quorum.js";
import { clause, joinReasons, type Reason } from "./reason.js";
import { whyRequestsFailed } from "./requests.js";
import { type RootCause, rootCause } from "./root-cause.js";
import { joinSteps, stepOf } from "./step.js";
import { whyTogether } from "./together.js";
import { rootsOf, whyFailedOn, whyStillDown, whyUnitDown } from "./units.js";

/** Longest story. */
const STEPS_MAX = 9;

/** Says why the worst problem of a log happened, or one that is given. */
export function storyOf(timeline: Timeline, problem = problemsIn(timeline)[0] ?? null): Story {
  if (problem === null) return withoutProblem(timeline);
  const violation = problem.kind === "invariant" ? violationStory(timeline, problem) : null;
  if (violation !== null) return violation;
  const isReal = isImported(timeline);
  const reasons = isReal
    ? (problem.asks ?? []).map((question) => explain(timeline, question))
    : whyOf(timeline, problem);
  const why = joinReasons(reasons);
  const origin = isReal ? null : originOf(timeline, problem, why);
  const because = why.text === "" ? "" : `, because ${why.text}`;
  const facts = origin === null ? why.facts : [origin.fact, ...why.facts];
  const sentence = `${problem.text}${because}${origin?.text ?? ""}`;
  const { cause = rootCause("unknown", []), missing = [] } = why;
  const steps = stepsOf(
    timeline,
    problem,
    [...cause.facts, ...facts, ...daemonFacts(timeline, problem)],
    cause,
  );
  const next = nextStep(cause.kind, listNames(cause.hosts), cause.unit ?? "");
  return { problem, sentence, steps, rootCause: told(cause), next, notKnown: missing };
}

function told({ kind, hosts, facts }: RootCause): ToldCause {
  const evidence = facts.flatMap((fact) => {
    const source = sourceOf(fact);
    return source === null ? [] : [{ seq: fact.seq, file: source.file, line: source.line }];
  });
  return {
    kind,
    hosts,
    evidence: evidence.length > 0 ? evidence : facts.map(({ seq }) => ({ seq })),
  };
}

/** A story that is only a sentence. */
function plainStory(sentence: string, kind = "none"): Story {
  const rootCause = { kind, hosts: [], evidence: [] };
  return { problem: null, sentence, steps: [], rootCause, next: "", notKnown: [] };
}

/** If less than this share of real logs is understood, they may show a problem that was not seen. */
const UNDERSTOOD_MIN = 0.5;

function withoutProblem(timeline: Timeline): Story {
  const reading = readingOf(timeline);
  if (reading === null) return plainStory("Nothing went wrong");
  return reading.understood > reading.lines * UNDERSTOOD_MIN
    ? plainStory("These logs show no incident")
    : plainStory("Too few lines were understood to tell whether anything went wrong", "unknown");
}

/** What the daemons of plugins did on the hosts of a problem just before it. */
function daemonFacts(timeline: Timeline, { index, names }: Problem): LoggedFact[] {
  const at = timeline.store.at(index);
  return names
    .flatMap((name) => recentDaemonFacts(timeline, name, index))
    .filter((fact) => at - fact.at < ORIGIN_MAX);
}

/** The story of a violated invariant, which joins the histories of all hosts that it concerns. */
function violationStory(timeline: Timeline, problem: Problem): Story | null {
  // Other machines write few facts, of which the last ones are enough.
  if (!/^(?:raft|etcd)-/.test(problem.text)) return null;
  const story = storyOfViolation(timeline, problem.index);
  if (story === null) return null;
  const { store } = timeline;
  const steps = story.moments.map(({ seq, at, host, text }): StoryStep => {
    const index = store.indexOfSeq(seq);
    const isOrigin = index >= 0 && isOriginKind(store.kind(index));
    const role = index === problem.index ? "loss" : isOrigin ? "origin" : "step";
    return { index, seq, at, host, text, role };
  });
  return { ...plainStory(story.sentence, "unknown"), problem, steps };
}

const isOriginKind = (kind: string): boolean => /^(?:fault\.begin|operator\.action)$/.test(kind);

/** Says where a unit runs, or why it does not. Null if the log has no unit of that name. */
export function storyOfUnit(timeline: Timeline, unit: string): Story | null {
  const found = problemsIn(timeline).find(({ kind, names }) => {
    return (kind === "unit" || kind === "setup" || kind === "copies") && names.includes(unit);
  });
  if (found !== undefined) return storyOf(timeline, found);
  const hosts = timeline.latest.hosts.filter(({ units }) => units.has(unit));
  const ran = timeline.latest.units.get(unit);
  if (hosts.length === 0 && ran === undefined) return null;
  const active = hosts.filter(({ units }) => units.get(unit)?.active === "active");
  const where = listNames(active.map(({ name }) => name));
  if (where !== "") return plainStory(`${unit} runs on ${where}`);
  if (ran?.wanted !== false) return plainStory(`${unit} does not run`);
  const kinds = ["operator.action", "fleet.task"];
  const stop = lastFact(timeline, kinds, timeline.length - 1, ({ data }) => {
    const isIt = [textOf(data, "unit"), ...textsOf(data, "units")].includes(unit);
    return isIt && /stop|unload|destroy/i.test(`${textOf(data, "do")}${textOf(data, "task")}`);
  });
  const steps = stop === null ? [] : [stepOf(timeline, stop)];
  return { ...plainStory(`${unit} does not run, because an operator stopped it`), steps };
}

/** Units that operators have stopped, and that run nowhere. */
export function stoppedUnits({ latest }: Timeline): readonly string[] {
  return [...latest.units.values()]
    .filter(({ activeOn, firstActive, wanted }) => {
      return !wanted && firstActive !== null && activeOn.length === 0;
    })
    .map(({ name }) => name)
    .sort(compareNames);
}

function whyOf(timeline: Timeline, problem: Problem): readonly Reason[] {
  const { kind, names, index } = problem;
  const [name = ""] = names;
  switch (kind) {
    case "quorum": {
      const all = quorumOutages(timeline);
      const cluster = all.find(({ members }) => members.join() === names.join());
      return [whyNoQuorum(timeline, cluster?.cluster ?? "", index)];
    }
    case "leader":
      return [whyNoLeader(timeline, index)];
    case "elections":
      return [whyElections(timeline, index)];
    case "requests":
      return whyRequestsFailed(timeline, index);
    case "clients":
      return whyClientsFailed(timeline, problem);
    case "lease":
      return whyLeaseExpired(timeline, problem);
    case "unit": {
      const reasons = names.flatMap((unit) => {
        if (!timeline.chronicle.units.has(unit)) return whyFailedOn(timeline, unit, index);
        const at = indexOf(timeline, problem, unit);
        return [...whyUnitDown(timeline, unit, at), ...whyStillDown(timeline, unit, at)];
      });
      return rootsOf(reasons);
    }
    case "host": {
      const { text, facts } = whyDown(timeline, name, index);
      return [clause(`it ${text}`, ...facts)];
    }
    case "hosts": {
      const rule = whyTogether(timeline, names, index);
      return [
        ...names.map((host) => whyDown(timeline, host, index)),
        ...(rule === null ? [] : [rule]),
      ];
    }
    case "release":
      return [clause("", ...whyDown(timeline, name, index).facts)];
    case "update":
      return whyStuck(timeline, problem);
    case "invariant":
      return [clause("", ...lastMoments(timeline, problem))];
    case "writes":
    case "member":
    case "error":
      return (problem.asks ?? []).map((question) => explain(timeline, question));
    case "copies":
    case "expectation":
      return [];
    case "setup":
      return whyFailedOn(timeline, name, index);
    default:
      return kind satisfies never;
  }
}

/** The last notable facts that concern the hosts of a violation. */
function lastMoments(timeline: Timeline, { names, index }: Problem): LoggedFact[] {
  const found: LoggedFact[] = [];
  for (const fact of factsBack(timeline, [...NOTABLE, ...timeline.plugins.kinds], index)) {
    if (found.length === STEPS_MAX - 2) break;
    const text = timeline.names.inText(`${fact.host} ${JSON.stringify(fact.data)}`);
    if (names.length === 0 || names.some((name) => text.includes(name))) found.push(fact);
  }
  return found;
}

/** The record after which a unit of the problem was down, in the outage that the problem is about. */
function indexOf(timeline: Timeline, { index }: Problem, unit: string): number {
  const at = timeline.store.at(index);
  const outages = timeline.chronicle.units.get(unit)?.outages ?? [];
  const distance = ({ from }: Span) => Math.abs(from - at);
  const [nearest] = [...outages].sort((a, b) => distance(a) - distance(b));
  return nearest === undefined ? index : timeline.seekTime(nearest.from);
}

/** Why a host waits; and if it waits for the lock of a host that is down, why that is. */
function whyStuck(timeline: Timeline, problem: Problem): readonly Reason[] {
  const [name = ""] = problem.names;
  const why = explainHost(timeline, name, timeline.duration);
  const { store, latest } = timeline;
  const text = why?.cause ?? "";
  const facts = (why?.moments ?? []).map(({ seq }) => factAt(timeline, store.indexOfSeq(seq)));
  const away = latest.hosts.filter(({ name: other, power }) => {
    return power !== "up" && text.split(/[ ,]+/).includes(other);
  });
  const downs = away.map((host) => whyDown(timeline, host.name, timeline.length - 1));
  const busy = latest.hosts.filter(({ name: other, power }) => {
    return power === "up" && other !== name && text.startsWith(`${other} holds`);
  });
  const holders = busy.flatMap(({ name: other }): Reason[] => {
    const cause = explainHost(timeline, other, timeline.duration)?.cause ?? "";
    return cause.startsWith("it ") ? [{ who: [other], text: cause.slice(3), facts: [] }] : [];
  });
  const isOne = problem.names.length === 1;
  return [clause(isOne ? text : pluralOf(text), ...facts), ...downs, ...holders];
}

/** How long before a problem a fault or an action of the operator may have led to it. */
const ORIGIN_MAX = 120_000_000;

/** Actions that only set in motion what went wrong later. */
const ORDINARY = /^(?:fleet-(?:start|load|submit)|attempt-update|publish|mark)$/;

/** The fault or the action just before a problem, for reasons that lead to none. */
function originOf(
  timeline: Timeline,
  { index, kind, names }: Problem,
  { facts }: Reason,
): { readonly fact: LoggedFact; readonly text: string } | null {
  const isOrigin = (fact: LoggedFact) =>
    kind === "invariant" ? fact.kind === "fault.begin" : isOriginKind(fact.kind);
  if (kind === "update" || facts.some(isOrigin)) return null;
  const at = timeline.store.at(index);
  const open = new Set(timeline.at(index).faults.map(({ id }) => id));
  const lasts = ({ data }: LoggedFact) => open.has(textOf(data, "id"));
  const about = [...names, ...facts.map(({ host }) => host)].filter((name) => name !== "");
  const isAbout = ({ kind: of, data }: LoggedFact) => {
    const text = JSON.stringify(data);
    return of === "fault.begin" || facts.length === 0 || about.some((name) => text.includes(name));
  };
  const near: LoggedFact[] = [];
  for (const fact of factsBack(timeline, ["fault.begin", "operator.action"], index)) {
    if ((at - fact.at < ORIGIN_MAX || lasts(fact)) && isAbout(fact)) near.push(fact);
  }
  const fact = near.find(({ kind: of }) => of === "fault.begin") ?? near[0];
  if (fact === undefined) return null;
  const phrase = phraseOf(timeline, fact);
  if (lasts(fact)) return { fact, text: `, while ${phrase}` };
  if (at === fact.at) return { fact, text: `, when ${phrase}` };
  const isOrdinary = ORDINARY.test(textOf(fact.data, "do"));
  return { fact, text: isOrdinary ? "" : `, ${formatDuration(at - fact.at)} after ${phrase}` };
}

function stepsOf(
  timeline: Timeline,
  problem: Problem,
  shown: readonly LoggedFact[],
  cause: RootCause,
): StoryStep[] {
  const roots = new Set(cause.facts.map(({ index }) => index));
  const phrases = new Set<string>();
  const facts = [...shown].sort((a, b) => a.index - b.index);
  const all = joinSteps(
    facts.map(
      (fact) =>
        clientStep(fact) ?? {
          ...stepOf(timeline, fact),
          ...(roots.has(fact.index) ? { role: "origin" as const } : {}),
        },
    ),
  ).filter(({ text }) => {
    return !phrases.has(text) && phrases.add(text);
  });
  // The beginning and the end of a long story say most.
  const head = Math.floor(STEPS_MAX / 2);
  const kept =
    all.length < STEPS_MAX ? all : [...all.slice(0, head), ...all.slice(head - STEPS_MAX + 1)];
  const { index, text } = problem;
  const { store } = timeline;
  const at = store.at(index);
  const loss: StoryStep = { index, seq: store.seq(index), at, host: "", text, role: "loss" };
  return [...kept, loss].sort((a, b) => a.at - b.at);
}
