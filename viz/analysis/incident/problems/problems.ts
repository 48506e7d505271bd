import { SEVERAL_COPIES } from "../../../../core/checks/cluster/index.js";
import { RECOVERY, SECOND } from "../../../../core/kernel/index.js";
import { activeUnitIn, isDaemonLog, printable } from "../../../../core/view/index.js";
import {
  cached,
  clientOf,
  factOfKind,
  facts,
  hasOnlyDaemons,
  ServiceHistory,
  type Timeline,
  withNames,
} from "../../timeline/index.js";
import { violationAt } from "../../violation/index.js";
import { violatedProperties } from "../daemon-property.js";
import { hasSurvived, verdictIn } from "../programs/index.js";
import { changeProblems } from "../real/changes.js";
import { memberProblems } from "../real/etcd/index.js";
import { recentReboots } from "../real/host-boots.js";
import { dependencyProblems } from "../real/host-units.js";
import { retryProblems } from "../real/host-updates.js";
import { isImported } from "../real/imported.js";
import { listedProblems } from "../real/listed.js";
import { inOrderOfCourses, isEarlierProblem, withChange } from "../real/order.js";
import { complaintProblems } from "../real/unexplained.js";
import type { Question } from "../rules/question.js";
import { signProblems } from "../rules/signs.js";
import { lossyRecovery } from "../rules/why-operated.js";
import { serviceProblems } from "../service.js";
import { clientProblems } from "./clients.js";
import { containerProblems } from "./containers.js";
import { electionProblems, leaderProblems, quorumProblems } from "./etcd.js";
import { harmOf } from "./harm.js";
import {
  gateProblems,
  hostProblems,
  jointHostProblems,
  releaseProblems,
  stalledHostProblems,
  updateProblems,
} from "./hosts.js";
import { leaseProblems } from "./leases.js";
import { nodeProblems } from "./nodes.js";
import { observerProblems } from "./observer.js";
import { requestOutages } from "./outages.js";
import type { Problem } from "./problem.js";
import { followsDoubtedLoop, rebootLoopProblems } from "./reboot-loops.js";
import { rolloutProblems, withOldLast } from "./rollouts.js";
import { withServiceOutages, workloadProblems } from "./services.js";
import { lengthOf, spanned } from "./spanned.js";
import { failedUpdateProblems, hangProblems, setupProblems } from "./troubles.js";
import {
  cloudConfigProblems,
  copyProblems,
  hostUnitProblems,
  idleQuestions,
  unitProblems,
} from "./units.js";
import { writeProblems } from "./writes.js";

/** Finds the problems of one sort in a log. */
type Measure = (timeline: Timeline) => readonly Problem[];

/** Real logs do not show when a host was down or what it waits for, only what it wrote. They have measures of their own. */
const ofRuns =
  (measure: Measure): Measure =>
  (timeline) =>
    isImported(timeline) ? [] : measure(timeline);

const downHosts = ofRuns(hostProblems);

/** These only repeat that a fault has stopped a process or a host. */
const OF_FAULTS: readonly Measure[] = [unitsOfHosts, downHosts, stalledHostProblems];

/** Whether a log has only the user's servers or daemons, and a verdict that covers their faults: a pass, or a story that has them. */
const isToldByVerdict = (timeline: Timeline): boolean =>
  hasSurvived(timeline) ||
  ((clientOf(timeline.header) !== null || hasOnlyDaemons(timeline.store)) &&
    violatedProperties(timeline).length > 0);

const MEASURES: readonly Measure[] = [
  violatedProperties,
  violations,
  failedSteps,
  requests,
  clientProblems,
  observerProblems,
  leaseProblems,
  dependencyProblems,
  ofRuns(unitProblems),
  unitsOfHosts,
  workloadProblems,
  ofRuns(jointHostProblems),
  expectations,
  ofRuns(quorumProblems),
  ofRuns(leaderProblems),
  memberProblems,
  nodeProblems,
  copyProblems,
  ofRuns(releaseProblems),
  ofRuns(updateProblems),
  ofRuns(electionProblems),
  downHosts,
  rebootLoopProblems,
  ofRuns(writeProblems),
  cloudConfigProblems,
  gateProblems,
  stalledHostProblems,
  rolloutProblems,
  signProblems,
  retryProblems,
  recentReboots,
  hangProblems,
  setupProblems,
  ofRuns(failedUpdateProblems),
];

/** Returns everything that went wrong in a log, the most harmful problem first. In real logs, what is still wrong comes before that. */
export function problemsIn(timeline: Timeline): readonly Problem[] {
  return withoutEarlier(timeline);
}

/** The complaints of real logs that name no cause and have stopped. They are not among `problemsIn`, and never lead an answer. */
export const earlierIn = cached((timeline: Timeline): readonly Problem[] =>
  isImported(timeline) ? ranked(timeline).filter((one) => isEarlierProblem(timeline, one)) : [],
);

const withoutEarlier = cached((timeline) =>
  ranked(timeline).filter((one) => !earlierIn(timeline).includes(one)),
);

const ranked = cached((timeline) => {
  const history = ServiceHistory.of(timeline);
  if (history !== null) return serviceProblems(timeline, history);
  const measures = isToldByVerdict(timeline)
    ? MEASURES.filter((each) => !OF_FAULTS.includes(each))
    : MEASURES;
  const measured = withoutEcho(
    timeline,
    measures
      .flatMap((measure) => measure(timeline))
      .filter((problem) => !followsDoubtedLoop(timeline, problem)),
  );
  const byHarm = [
    ...measured,
    ...changeProblems(timeline, measured),
    ...complaintProblems(timeline, measured),
    ...listedProblems(timeline),
  ]
    .map((problem) => ({ problem, harm: harmOf(timeline, problem) }))
    .sort((a, b) => (a.harm === b.harm ? 0 : b.harm - a.harm))
    .map(({ problem }) => problem);
  return isImported(timeline)
    ? withChange(timeline, inOrderOfCourses(timeline, byHarm))
    : withOldLast(timeline, byHarm);
});

/** A cluster that does not recover has a problem that says more than this verdict, unless its log ends before that shows. */
function withoutEcho(timeline: Timeline, problems: readonly Problem[]): readonly Problem[] {
  const verdict = verdictIn(timeline.header);
  if (verdict?.name !== RECOVERY) return problems;
  const others = problems.filter(({ kind }) => kind !== "property");
  const isShown = others.some(({ index }) => verdict.claims?.includes(timeline.store.seq(index)));
  return isShown ? others : problems;
}

function unitsOfHosts(timeline: Timeline): Problem[] {
  const problems = hostUnitProblems(timeline);
  if (isImported(timeline)) return problems;
  return [...withServiceOutages(timeline, problems), ...containerProblems(timeline, problems)];
}

function violations(timeline: Timeline): Problem[] {
  return timeline.chronicle.violations.map(({ index, at, hosts }) => {
    const { invariant: what = "", detail = "" } = violationAt(timeline, index) ?? {};
    const span = { from: at, to: null };
    const asks = askedAbout(timeline, index).map((ask) => ({ ...ask, hosts, index, ...span }));
    // Where no cause follows, the detail alone may not say what is wrong with it.
    const words = asks.length > 0 ? detail : `the invariant ${what} was violated: ${detail}`;
    const text = withNames(timeline, words);
    return { kind: "invariant", names: hosts, ...span, index, spans: [span], text, what, asks };
  });
}

/** The last failed step of each kind in the log of `runDaemon`. In a run, the simulator records a violation for it. */
function failedSteps(timeline: Timeline): Problem[] {
  if (!isDaemonLog(timeline.header)) return [];
  const byText = new Map<string, Problem>();
  for (const { index, at, host, fields } of facts(timeline, ["host.daemon-threw"])) {
    const text = printable(`the daemon ${fields.program} on ${host} failed, ${fields.message}`);
    const span = { from: at, to: null };
    const what = "plugin-no-error";
    byText.set(text, {
      kind: "invariant",
      names: [host],
      ...span,
      index,
      spans: [span],
      text,
      what,
    });
  }
  return [...byText.values()];
}

/** The questions that explain the violation of an invariant. */
function askedAbout(timeline: Timeline, index: number): Pick<Question, "why" | "name">[] {
  if (lossyRecovery(timeline, index) !== null) return [{ why: "error", name: "" }];
  const { invariant = "", detail = "" } = violationAt(timeline, index) ?? {};
  if (invariant.startsWith("drain-")) return [{ why: "waits", name: "" }];
  const copies = SEVERAL_COPIES.read(detail);
  return copies === null ? [] : [{ why: "copies", name: printable(copies.unit) }];
}

function requests(timeline: Timeline): Problem[] {
  const spans = requestOutages(timeline);
  if (lengthOf({ spans }, timeline.duration) < SECOND) return [];
  return spanned(timeline, "requests", [], "requests of users failed", spans, { why: "requests" });
}

function expectations(timeline: Timeline): Problem[] {
  const failed = timeline.chronicle.expectations.filter(
    ({ kind }) => kind === "expectation.failed",
  );
  return failed.map(({ index, at, text }) => ({
    kind: "expectation",
    names: [],
    from: at,
    to: at,
    index,
    spans: [{ from: at, to: at }],
    text: `the run did not go as expected: ${text}`,
    what: factOfKind(timeline, index, "expectation.failed")?.fields.expectation ?? "",
    asks: askedAboutMiss(timeline, index),
  }));
}

/** If an expectation found a service active nowhere, the questions why. */
function askedAboutMiss(timeline: Timeline, index: number): Question[] {
  const fact = factOfKind(timeline, index, "expectation.failed");
  if (fact === null) return [];
  const { fields } = fact;
  const unit = activeUnitIn(fields.expectation);
  const isIdle = unit?.endsWith(".service") === true && fields.found === "0";
  return isIdle ? idleQuestions(timeline, printable(unit), index) : [];
}
