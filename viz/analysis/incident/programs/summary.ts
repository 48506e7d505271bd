/** The one story of a violated property, which `check`, `run`, `explain`, `replay` and the page all tell. */
import { fieldsOf, printable, textOf } from "../../../../core/view/index.js";
import { factAt, type Timeline, withoutUnits } from "../../timeline/index.js";
import type { Problem, Story, StoryStep } from "../problems/problem.js";
import { scenarioOf } from "../settings.js";
import { anomalyStory } from "./anomaly.js";
import { firstWordsOf } from "./clause.js";
import { outageSteps } from "./first-failure.js";
import { lostPeer } from "./lost-peer.js";
import { lifeOfValue } from "./lost-value.js";
import { podFailure } from "./pods.js";
import { staleRead } from "./stale-read.js";
import { propertyProblems, storyOfFacts } from "./story.js";
import { type Row, tappedFacts, tappedNotes } from "./trace.js";
import { storyOfTrial } from "./trial.js";
import { lostValueOf, type PropertyVerdict, verdictIn } from "./violation.js";

/** The failure of a server, for a reader who knows nothing of the simulated hosts. */
export interface FailureSummary {
  readonly what: string;
  /** "" if nothing is known. */
  readonly why: string;
  readonly steps: readonly StoryStep[];
}

/** With its defaults, SQLite may lose the last commits with the power, as its manual says. */
const SQLITE_JOURNAL = /\S-(?:journal|wal)\b|sqlite3Pager/;
const SQLITE_ADVICE = ". If this is SQLite, set PRAGMA synchronous=EXTRA on each connection";

const NO_TRACE =
  "which line lost it: save the output of `orrery log LOG --trace --json` as trace.jsonl beside the log";

/** Null unless servers have failed the built-in client. */
export function failureSummary(timeline: Timeline): FailureSummary | null {
  const verdict = clientVerdict(timeline);
  const [problem] = propertyProblems(timeline);
  if (verdict === null || problem === undefined) return null;
  return summaryOf(timeline, verdict, storyOfFacts(timeline, problem));
}

/** Tells why a property of programs was violated. With the trace of the run, it names the lines. */
export function storyOfProperty(timeline: Timeline, problem: Problem): Story {
  const ofTrial = storyOfTrial(timeline, problem);
  if (ofTrial !== null) return ofTrial;
  const story = storyOfFacts(timeline, problem);
  const verdict = clientVerdict(timeline);
  if (verdict === null) return story;
  const { what, why, steps } = summaryOf(timeline, verdict, story);
  const isLoss = ({ role }: StoryStep): boolean => role === "loss";
  const ending = story.steps
    .filter(isLoss)
    .map((step) => ({ ...step, text: firstWordsOf(step.text) }));
  const lacksTrace =
    timeline.trace.length === 0 && lostValueOf(verdict) !== undefined && !hasPods(timeline);
  return {
    ...story,
    sentence: `${what}${why && `: ${why}`}`,
    because: why || (story.because ?? ""),
    steps: steps.some(isLoss) ? steps : [...steps, ...ending],
    notKnown: [...story.notKnown, ...(lacksTrace ? [NO_TRACE] : [])],
  };
}

const clientVerdict = (timeline: Timeline): PropertyVerdict | null =>
  scenarioOf(timeline).workload === undefined ? null : verdictIn(timeline.header);

const hasPods = (timeline: Timeline): boolean => scenarioOf(timeline).pods !== undefined;

/** The sentence has the whole verdict, so the audit's moment ends the story with only its first words. */
function summaryOf(timeline: Timeline, verdict: PropertyVerdict, story: Story): FailureSummary {
  const summary = explanationOf(timeline, verdict, story);
  const steps = summary.steps.map((step): StoryStep => {
    const isVerdict =
      timeline.store.kind(step.index) === "program.audited" && summary.what.startsWith(step.text);
    return isVerdict ? { ...step, text: firstWordsOf(step.text), role: "loss" } : step;
  });
  const [outage] = outageSteps(timeline);
  const place = steps.findLastIndex(({ at }) => outage !== undefined && at <= outage.at) + 1;
  const isTold = outage === undefined || steps.some(({ index }) => index === outage.index);
  return { ...summary, steps: isTold ? steps : steps.toSpliced(place, 0, outage) };
}

/** @param story - from the facts alone. It is told if no explainer knows more */
function explanationOf(timeline: Timeline, verdict: PropertyVerdict, story: Story): FailureSummary {
  const notes = tappedNotes(timeline);
  const stepsOf = (rows: readonly Row[]) => rows.map((row) => stepOfRow(timeline, row));
  const told =
    anomalyStory(timeline, verdict) ??
    (hasPods(timeline) && verdict.claims?.length
      ? podFailure(timeline, verdict)
      : staleRead(timeline, notes));
  if (told !== null) return { what: told.what, why: told.why, steps: stepsOf(told.rows) };
  const { sentence } = story;
  const isHeadline = verdict.claims?.length && !verdict.needsNoFault;
  const detail = (isHeadline ? story.problem?.text : undefined) ?? printable(verdict.detail);
  const what = detail !== "" && sentence.startsWith(detail) ? detail : sentence;
  const life = lifeOfValue(timeline, notes) ?? lostPeer(timeline, notes);
  if (life !== null) {
    // No setting saves a value that was never committed, and so never reached a file.
    const wasStored = notes.some(({ holding }) => holding !== undefined);
    const advice = wasStored && SQLITE_JOURNAL.test(life.why) ? SQLITE_ADVICE : "";
    return { what, why: life.why + advice, steps: stepsOf(life.rows) };
  }
  const fault = withoutUnits(sentence.slice(what.length).replace(/^: /, ""));
  return {
    what,
    why: causeOfOutage(timeline, verdict) ?? fault,
    steps: story.steps
      .filter(({ role }) => role !== "loss")
      .map((step) => ({ ...step, text: withoutUnits(step.text) }))
      // A kill and the end of its process now have the same words.
      .filter(({ at, text }, i, all) => all[i - 1]?.at !== at || all[i - 1]?.text !== text),
  };
}

/** What the client has seen of the servers' connections says more than the fault that has broken them. */
function causeOfOutage(timeline: Timeline, { claims = [] }: PropertyVerdict): string | undefined {
  const [audit] = tappedFacts(timeline, ["program.audited"]);
  const outage = fieldsOf(audit?.data.outage);
  // A verdict that blames the end of a server has already said that it does not stay up.
  if (claims.length > 0 && outage.kind === "exited") return undefined;
  const [text, remedy] = [textOf(outage, "text"), textOf(outage, "remedy")];
  return text === "" ? undefined : printable(`${text}; ${remedy}`);
}

/** A row from the trace gets the last record up to its time. */
function stepOfRow(timeline: Timeline, row: Row): StoryStep {
  const { at, text, host = "", role = "step" } = row;
  const { index, seq } = factAt(timeline, row.index ?? Math.max(0, timeline.seekTime(at)));
  return { index, seq, at, host, text, role, basis: "seen" };
}
