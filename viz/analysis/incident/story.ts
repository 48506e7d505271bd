import { MEANINGS } from "../../../core/checks/cluster/index.js";
import { SECOND } from "../../../core/kernel/index.js";
import { quoteWord } from "../../../core/models/shell/index.js";
import {
  compareNames,
  formatDuration,
  isDaemonLog,
  listNames,
  printable,
  textOf,
  textsOf,
  UNNAMED_HOST,
  verdictLine,
} from "../../../core/view/index.js";
import {
  factsBack,
  hasOnlyDaemons,
  type LoggedFact,
  lastFact,
  recentDaemonFacts,
  ServiceHistory,
  type Timeline,
} from "../timeline/index.js";
import { breakingFact, ownFacts, storyOfViolation, violationAt } from "../violation/index.js";
import { clientStep } from "./client-steps.js";
import { isOfHosts, storyOfViolatedProperty } from "./daemon-property.js";
import { disturbancesWithin } from "./disturbances.js";
import { NOTABLE } from "./notable.js";
import { firstFailures } from "./problems/clients.js";
import { unobservedTime } from "./problems/outages.js";
import type { Problem, Story, StoryStep, ToldCause } from "./problems/problem.js";
import { earlierIn, problemsIn } from "./problems/problems.js";
import {
  completedUnits,
  hostsOfUnit,
  idleQuestions,
  neverScheduled,
  stopCommand,
} from "./problems/units.js";
import { changeOf } from "./real/changes.js";
import { isImported, sourceOf } from "./real/imported.js";
import { withLastLines } from "./real/last-lines.js";
import { changeProblem } from "./real/log-changes.js";
import { complaintBehind, endingOf } from "./real/order.js";
import { allReady, isVague } from "./real/present.js";
import { reportedHarms } from "./real/reported-harm.js";
import { bestLines, quietVerdict, unquotedErrors, unreadLogs } from "./real/verdict.js";
import { aboutRealDaemon } from "./real-daemon.js";
import { adviceOn } from "./rules/advice.js";
import { advisesRestart } from "./rules/causes.js";
import type { Reason } from "./rules/reason.js";
import { basisOf, type RootCause, rootCause } from "./rules/root-cause.js";
import { serviceStory } from "./service.js";
import { standInsOf } from "./stand-ins.js";
import { joinSteps, stepOf } from "./step.js";
import { type CauseTests, reasonFor, toldTest } from "./tested/index.js";
import { lapses } from "./unit-history.js";

/** Longest story. */
const STEPS_MAX = 9;

/** The steps of daemons may make a story longer, and must leave room for its faults. */
const OTHERS_MIN = 4;

/** The log does not show what a property of hosts has read. The worst problem that lasted at that time is its likeliest reason. */
function propertyStory(timeline: Timeline, problem: Problem, tests?: CauseTests): Story {
  const own = storyOfViolatedProperty(timeline, problem);
  const violation = own.steps.at(-1);
  if (violation === undefined || !isOfHosts(timeline)) return own;
  const { at } = violation;
  const lasting = problemsIn(timeline).find(
    ({ kind, spans }) =>
      kind !== "property" && spans.some(({ from, to }) => from <= at && at <= (to ?? at)),
  );
  if (lasting === undefined) return own;
  const story = storyOf(timeline, lasting, tests);
  const steps = [...story.steps.filter((step) => step.at <= at), violation];
  return { ...story, problem, sentence: `${own.sentence}, while ${story.sentence}`, steps };
}

/** Says why the worst problem of a log happened, or one that is given. The story agrees with its test, if it has one. */
export function storyOf(
  timeline: Timeline,
  problem = problemsIn(timeline)[0] ?? null,
  tests?: CauseTests,
): Story {
  const history = ServiceHistory.of(timeline);
  if (history !== null) return serviceStory(history, problem);
  if (problem === null) return withoutProblem(timeline);
  if (problem.kind === "property") return propertyStory(timeline, problem, tests);
  if (problem.kind === "invariant" && !problem.asks?.length)
    return violationStory(timeline, problem);
  const test = tests?.get(problem);
  const { why, scope } = reasonFor(timeline, problem, test);
  const because = why.text === "" ? "" : `${scope} because ${why.text}`;
  const { cause: found = rootCause("unknown", []), missing = [] } = why;
  const cause = { ...found, hosts: found.hosts.filter((host) => host !== UNNAMED_HOST) };
  const failures = problem.kind === "clients" ? firstFailures(timeline, problem) : [];
  const shown = [...cause.facts, ...why.facts, ...failures, ...daemonFacts(timeline, problem)];
  const change = changeOf(timeline, problem);
  const ending = isImported(timeline) ? endingOf(timeline, problem) : "";
  const ready = ending !== "" && leadsThePast(timeline, problem) ? allReady(timeline) : null;
  const isComplaint = cause.kind === "unknown" && !change && leadsComplaints(timeline, problem);
  const isQuote = isComplaint && !ready && problem !== changeProblem(timeline);
  const isNode = problem.kind === "node";
  const [harm] =
    isQuote || isNode ? reportedHarms(timeline, problem, isNode ? problem.names : []) : [];
  const isOtherLine = harm !== undefined && harm.fact.index !== problem.index;
  if (isOtherLine) shown.push(harm.fact);
  const steps = stepsOf(timeline, problem, [...shown, ...(change?.facts ?? [])], cause);
  const effect = isOtherLine
    ? `; ${printable(harm.fact.host) || "a program"} reported ${harm.what}`
    : "";
  const doubt = isQuote && !harm ? "; no failed request or lost quorum was found with it" : "";
  const lasts = isUnrecovered(timeline, problem) ? "; no later line shows a recovery" : "";
  const present = ready ? `${ready.sentence}. Earlier, ` : "";
  return {
    problem,
    sentence: `${present}${problem.text}${because}${change ? `; ${change.text}` : ""}${effect}${ending}${lasts}${doubt}`,
    because: why.text,
    ...(ending !== "" && { ending }),
    steps,
    rootCause: { ...told(cause), ...(test && { test: toldTest(test) }) },
    ...(isImported(timeline) && {
      lines: withLastLines(bestLines(timeline, problem, cause), shown, steps),
    }),
    next: [change?.next, withRestart(adviceOn(timeline, cause), problem, why)]
      .filter(Boolean)
      .join("; "),
    notKnown: [
      ...unreadLogs(timeline),
      ...(cause.kind === "unknown" ? unquotedErrors(timeline) : []),
      ...(ready?.notKnown ?? []),
      ...(change?.notKnown ?? []),
      ...(isComplaint && !harm
        ? ["whether it did harm: if you know when it hurt, ask with LOGS@TIME"]
        : []),
      ...standInsOf(timeline).map(({ text }) => text),
      ...joinMissing(timeline, missing).slice(0, MISSING_MAX),
    ],
  };
}

/** Whether real logs end during an outage, whose length then only says when they were collected. */
function isUnrecovered(timeline: Timeline, { kind, to, from }: Problem): boolean {
  const isOutage = /^(?:unit|quorum|leader|member|node)$/.test(kind);
  return isImported(timeline) && isOutage && to === null && timeline.duration - from >= SECOND;
}

/** Whether a problem is the first of real logs in which all have passed. */
function leadsThePast(timeline: Timeline, problem: Problem): boolean {
  const problems = problemsIn(timeline);
  return problem === problems[0] && problems.every((one) => endingOf(timeline, one) !== "");
}

/** Whether a problem is the first of real logs that have only complaints, none of which shows harm by itself. */
function leadsComplaints(timeline: Timeline, problem: Problem): boolean {
  if (!isImported(timeline)) return false;
  if (problem === changeProblem(timeline)) return true;
  const problems = problemsIn(timeline);
  const complaints = problems.map((one) => complaintBehind(timeline, one));
  return problem === problems[0] && complaints.every((one) => one !== undefined && isVague(one));
}

/** What follows an answer under "earlier", without full stops. */
export const earlierSentences = (timeline: Timeline): string[] =>
  earlierIn(timeline).map((problem) => storyOf(timeline, problem).sentence);

/** A unit that has hit its start limit stays down when its cause is gone. */
function withRestart(advice: string, { kind, names: [unit], to }: Problem, why: Reason): string {
  const isStuck = kind === "unit" && to === null && why.isAtStartLimit;
  if (!isStuck || (why.cause && advisesRestart(why.cause))) return advice;
  const word = quoteWord(unit ?? "");
  return [advice, `\`systemctl reset-failed ${word}; systemctl start ${word}\``]
    .filter(Boolean)
    .join("; then ");
}

const MISSING_MAX = 3;

/** Joins what is not known about several hosts, if the words are otherwise the same. */
function joinMissing({ latest }: Timeline, missing: readonly string[]): string[] {
  const names = new Set(latest.hosts.map(({ name }) => name));
  const groups = new Map<string, string[]>();
  for (const text of missing) {
    const words = text.split(/([\s,]|:\s)/);
    const host = words.find((word) => names.has(word)) ?? "";
    const key = host === "" ? text : words.map((word) => (word === host ? "\0" : word)).join("");
    groups.set(key, [...(groups.get(key) ?? []), host]);
  }
  return [...groups].map(([key, hosts]) =>
    key.replaceAll("\0", () => listNames(hosts.sort(compareNames))),
  );
}

function told(cause: RootCause): ToldCause {
  const { kind, hosts, facts, oneOf } = cause;
  const evidence = facts.flatMap((fact) => {
    const source = sourceOf(fact);
    return source === null ? [] : [{ seq: fact.seq, file: source.file, line: source.line }];
  });
  return {
    kind,
    hosts,
    ...(kind !== "unknown" && { basis: basisOf(cause) }),
    ...(oneOf && { oneOf }),
    evidence: evidence.length > 0 ? evidence : facts.map(({ seq }) => ({ seq })),
  };
}

/** A story that is only a sentence. */
function plainStory(sentence: string, kind = "none"): Story {
  const rootCause = { kind, hosts: [], evidence: [] };
  return { problem: null, sentence, steps: [], rootCause, next: "", notKnown: [] };
}

function withoutProblem(timeline: Timeline): Story {
  if (isImported(timeline)) {
    const { sentence, kind, notKnown } = quietVerdict(timeline);
    return {
      ...plainStory(sentence, kind),
      lines: bestLines(timeline, null),
      notKnown: [...notKnown, ...(kind === "unknown" ? unquotedErrors(timeline) : [])],
    };
  }
  if (isDaemonLog(timeline.header)) {
    const { sentence, ...rest } = aboutRealDaemon(timeline);
    return { ...plainStory(sentence, "unknown"), ...rest };
  }
  const [standIn, ...others] = standInsOf(timeline);
  const { judgement } = timeline;
  if (standIn === undefined && judgement !== null && judgement.verdict !== "passed")
    return plainStory(verdictLine(judgement), "unknown");
  if (standIn !== undefined) {
    const text = `The run cannot tell whether anything went wrong, because ${standIn.what}`;
    return {
      ...plainStory(text, "unknown"),
      next: standIn.advice,
      notKnown: others.map((other) => other.text),
    };
  }
  const { header, latest } = timeline;
  const unobserved = unobservedTime(timeline);
  if (unobserved > 0) {
    const text = `Nothing went wrong while the hosts were observed, but ${formatDuration(unobserved)} are unknown`;
    return plainStory(text, "unknown");
  }
  const isBlind =
    header.kind === "recording" && latest.hosts.length === 0 && latest.observed !== null;
  return isBlind
    ? plainStory(
        "The recording shows no hosts or units, so it cannot tell whether anything went wrong",
        "unknown",
      )
    : plainStory("Nothing went wrong");
}

/** How long before a problem the facts of daemons are shown. */
const RECENT_MAX = 120_000_000;

/** What the daemons of plugins did on the hosts of a problem just before it. */
function daemonFacts(timeline: Timeline, { index, names }: Problem): LoggedFact[] {
  const at = timeline.store.at(index);
  return names
    .flatMap((name) => recentDaemonFacts(timeline, name, index))
    .filter((fact) => at - fact.at < RECENT_MAX);
}

/** The story of a violated invariant. Its cause is a mistake in a program, which no fact names. */
function violationStory(timeline: Timeline, problem: Problem): Story {
  const notKnown = ["which faults it needs: `orrery check` finds the fewest"];
  const base = {
    ...plainStory(problem.text, "unknown"),
    problem,
    notKnown: timeline.header.kind === "run" ? notKnown : [],
  };
  // Other machines write few facts, of which the last ones are enough.
  const { invariant = "" } = violationAt(timeline, problem.index) ?? {};
  const isOwn = timeline.plugins.isAny && !MEANINGS.has(invariant);
  const story =
    /^(?:raft|etcd)-/.test(invariant) && !isOwn ? storyOfViolation(timeline, problem.index) : null;
  if (story === null) {
    const shown = [
      ...lastMoments(timeline, problem),
      ...daemonFacts(timeline, problem),
      ...disturbancesWithin(timeline, problem.from, problem.from).map(({ fact }) => fact),
    ];
    return { ...base, steps: stepsOf(timeline, problem, shown, rootCause("unknown", [])) };
  }
  const { store } = timeline;
  const steps = story.moments.map(({ seq, at, host, text }): StoryStep => {
    const index = store.indexOfSeq(seq);
    const isOrigin = index >= 0 && /^(?:fault\.begin|operator\.action)$/.test(store.kind(index));
    const role = index === problem.index ? "loss" : isOrigin ? "origin" : "step";
    return { index, seq, at, host, text, role, basis: "seen" };
  });
  return { ...base, sentence: story.sentence, because: story.sentence, steps };
}

/** The worst problem that a unit has. */
export const problemOfUnit = (timeline: Timeline, unit: string): Problem | undefined =>
  problemsIn(timeline).find(
    ({ kind, names }) => /^(?:unit|member|setup|copies)$/.test(kind) && names.includes(unit),
  );

/** Says where a unit runs, or why it does not. Null if the log has no unit of that name. */
export function storyOfUnit(timeline: Timeline, unit: string, tests?: CauseTests): Story | null {
  const found = problemOfUnit(timeline, unit);
  if (found !== undefined) return storyOf(timeline, found, tests);
  const ran = timeline.latest.units.get(unit);
  if (ran === undefined && hostsOfUnit(timeline, unit).length === 0) return null;
  const active = timeline.latest.hosts.filter(({ units }) => units.get(unit)?.active === "active");
  if (active.length > 0)
    return plainStory(`${unit} runs on ${listNames(active.map(({ name }) => name))}`);
  const end = timeline.length - 1;
  if (ran?.wanted === false) {
    const stop = lastFact(timeline, ["operator.action", "fleet.task"], end, ({ data, fields }) => {
      const isIt = [fields.unit, ...textsOf(data, "units")].includes(unit);
      return isIt && /stop|unload|destroy/i.test(`${textOf(data, "do")}${textOf(data, "task")}`);
    });
    const steps = stop === null ? [] : [stepOf(timeline, stop)];
    return { ...plainStory(`${unit} does not run, because an operator stopped it`), steps };
  }
  if (completedUnits(timeline).has(unit) && !stoppedUnits(timeline).includes(unit))
    return plainStory(`${unit} does not run: it ended without an error`);
  const asks = idleQuestions(timeline, unit, end);
  const span = { from: asks[0]?.from ?? timeline.duration, to: null };
  const idle: Problem = {
    kind: "unit",
    names: [unit],
    ...span,
    index: asks[0]?.index ?? end,
    spans: [span],
    text: `${unit} does not run`,
    asks,
  };
  return { ...storyOf(timeline, idle), problem: null };
}

/** The names of all units that a log has facts about. */
export function unitNames(timeline: Timeline): readonly string[] {
  const { units, hosts } = timeline.latest;
  const names = [
    ...units.keys(),
    ...neverScheduled(timeline).keys(),
    ...hosts.flatMap((host) => [...host.units.keys()]),
  ];
  return [...new Set(names)].filter((name) => !name.endsWith(".target")).sort(compareNames);
}

/** Units that operators have stopped, and that have not run since. */
export function stoppedUnits(timeline: Timeline): readonly string[] {
  const ofFleet = [...timeline.latest.units.values()].filter(
    ({ activeOn, firstActive, wanted }) => !wanted && firstActive !== null && activeOn.length === 0,
  );
  const ofHosts = lapses(timeline).filter(
    ({ host, unit, fact, to, how }) =>
      how === "stopped" &&
      to === null &&
      stopCommand(timeline, host, unit, fact.index)?.fields.verb === "stop",
  );
  return [
    ...new Set([...ofFleet.map(({ name }) => name), ...ofHosts.map(({ unit }) => unit)]),
  ].sort(compareNames);
}

/** The last notable facts that concern the hosts of a violation. */
function lastMoments(timeline: Timeline, { names, index }: Problem): LoggedFact[] {
  const found: LoggedFact[] = [];
  // The boots of their hosts say nothing about daemons, whose own facts and steps the story has anyway.
  const kinds = hasOnlyDaemons(timeline.store)
    ? ["fault.begin"]
    : [...NOTABLE, ...timeline.plugins.kinds];
  for (const fact of factsBack(timeline, kinds, index)) {
    if (found.length === STEPS_MAX - 2) break;
    const text = timeline.names.inText(`${fact.host} ${JSON.stringify(fact.data)}`);
    if (names.length === 0 || names.some((name) => text.includes(name))) found.push(fact);
  }
  return found;
}

function stepsOf(
  timeline: Timeline,
  problem: Problem,
  shown: readonly LoggedFact[],
  cause: RootCause,
): StoryStep[] {
  const roots = new Set(cause.facts.map(({ index }) => index));
  const own = problem.kind === "invariant" ? ownFacts(timeline, problem.index) : [];
  const facts = [...shown, ...own].sort((a, b) => a.index - b.index);
  const breaking = breakingFact(timeline, problem.index)?.index;
  // The order of a daemon's facts on different hosts is often the very mistake.
  const alone = facts.filter(
    ({ index, kind }) =>
      index === breaking ||
      kind.startsWith("host.daemon-") ||
      timeline.plugins.kinds.includes(kind),
  );
  const all = joinSteps(
    facts.map(
      (fact) =>
        clientStep(fact) ?? {
          ...stepOf(timeline, fact),
          ...(roots.has(fact.index) ? { role: "origin" as const } : {}),
        },
    ),
    new Set(alone.map(({ index }) => index)),
  );
  const isNeeded = ({ index }: StoryStep): boolean =>
    index === breaking || own.some((fact) => fact.index === index);
  const others = all.filter((step) => !isNeeded(step));
  const room = Math.max(OTHERS_MIN, STEPS_MAX - 1 - (all.length - others.length));
  // The beginning and the end of a long story say most.
  const head = Math.ceil(room / 2);
  const dropped = others.slice(head, Math.max(head, others.length - (room - head)));
  const kept = all.filter((step) => !dropped.includes(step));
  const { index, basis = "seen" } = problem;
  const isUnnamed = problem.kind === "invariant" && problem.asks?.length;
  const text = isUnnamed
    ? `${problem.text} (invariant ${printable(problem.what ?? "")})`
    : problem.text;
  const { store } = timeline;
  const at = store.at(index);
  const loss: StoryStep = { index, seq: store.seq(index), at, host: "", text, role: "loss", basis };
  // A problem that is one record, such as a kill for lack of memory, would be told twice.
  const twin = kept.find((step) => step.index === index && step.text.startsWith(text));
  const last: StoryStep = twin ? { ...twin, role: "loss" } : loss;
  return [...kept.filter((step) => step !== twin), last].sort((a, b) => a.at - b.at);
}
