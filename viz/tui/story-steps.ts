import type { Problem } from "../analysis/incident/index.js";
import { causeIn } from "../analysis/lanes/index.js";
import { clientOf, hasOnlyDaemons, subjectsOf, type Timeline } from "../analysis/timeline/index.js";
import { leave, showDetails, type UiDraft, unproxied } from "./draft.js";
import { Findings } from "./findings.js";
import { moveTo } from "./moves.js";
import type { Panel, UiState } from "./ui-state.js";

/** Chooses the worst problem of the log, and shows its cause unless `stay`. */
export function chooseWorst(ui: UiDraft, timeline: Timeline, stay: boolean): void {
  choose(ui, timeline, Findings.of(timeline).problems[0], stay);
}

/** Whether a replay without a screen opens with the view of users' daemons: the log has nothing else, or their property was violated. */
export function opensWithDaemons(timeline: Timeline): boolean {
  const subjects = subjectsOf(timeline);
  if (!subjects.has("daemons") || subjects.has("programs")) return false;
  return hasOnlyDaemons(timeline.store) || Findings.of(timeline).problems[0]?.kind === "property";
}

/** Chooses the next problem, in order of their weight, and shows its cause. First comes the one that is chosen. */
export function nextProblem(ui: UiDraft, timeline: Timeline, direction: 1 | -1): void {
  const findings = Findings.of(timeline);
  if (findings.awaitsSearch) {
    leave(ui, "search");
    return;
  }
  const { problems } = findings;
  const problem = unproxied(ui.problem);
  const place = problemPlace(problem, problems);
  const next = problems[ui.visited || place < 0 ? place + direction : place];
  if (problems.length === 0) ui.message = noProblem(findings);
  else {
    choose(ui, timeline, next ?? problem ?? problems[0], false);
    if (next === undefined)
      ui.message = direction === 1 ? "that was the last problem" : "that is the worst problem";
  }
}

/** Says why there is no problem to show. */
export function noProblem(findings: Findings): string {
  return findings.awaitsSearch
    ? "this large log has not been searched for problems: p does that"
    : findings.allClear;
}

/** The position of a problem in a list; -1 if it is not there. The list may be a later one of a growing log. */
export function problemPlace(problem: Problem | null, problems: readonly Problem[]): number {
  if (problem === null) return -1;
  const same = problems.indexOf(problem);
  if (same >= 0) return same;
  return problems.findIndex((one) => one.kind === problem.kind && one.index === problem.index);
}

function choose(
  ui: UiDraft,
  timeline: Timeline,
  problem: Problem | undefined,
  stay: boolean,
): void {
  if (problem === undefined) return;
  const story = Findings.of(timeline).story(problem);
  ui.problem = problem;
  ui.step = causeIn(story);
  ui.visited = !stay;
  if (stay) return;
  const { host = "", index = problem.index } = story.steps[ui.step] ?? {};
  showMoment(ui, timeline, index, [host, ...story.rootCause.hosts, ...problem.names]);
}

/** Selects a record, and the first of these names that is a host of the user's. */
function showMoment(
  ui: UiDraft,
  timeline: Timeline,
  index: number,
  names: readonly string[],
): void {
  moveTo(ui, timeline, index);
  ui.playing = false;
  const host = names
    .filter((name) => name !== clientOf(timeline.header))
    .map((name) => timeline.latest.hosts.findIndex((each) => each.name === name))
    .find((place) => place >= 0);
  ui.host = host ?? ui.host;
}

/** Replaces the problem by the same one of a log that has grown. Who watches the end sees the worst one. */
export function renewProblem(ui: UiDraft, timeline: Timeline): void {
  const { problems } = Findings.of(timeline);
  const problem = unproxied(ui.problem);
  if (problem !== null && (!ui.live || ui.about === "why"))
    ui.problem = problems[problemPlace(problem, problems)] ?? problem;
  else if (problems[0] !== problem) chooseWorst(ui, timeline, true);
}

/** The panel that has the focus when nothing is open. */
export const usualPanel = ({ problem, view }: UiState): Panel =>
  view === "overview" && problem !== null ? "details" : "events";

/** Opens the story of the problem, or closes it. */
export function toggleWhy(ui: UiDraft, timeline: Timeline): void {
  if (ui.trace?.isOpen) {
    ui.trace.isOpen = false;
    ui.about = "record";
  }
  if (ui.about === "why") {
    ui.about = "record";
    ui.panel = usualPanel(ui);
    return;
  }
  if (ui.problem === null) chooseWorst(ui, timeline, true);
  if (ui.problem === null) ui.message = noProblem(Findings.of(timeline));
  else showDetails(ui, "why");
}

/** Chooses another moment of the story, and shows it. */
export function moveStep(ui: UiDraft, timeline: Timeline, by: number): void {
  if (ui.problem === null) return;
  const { steps } = Findings.of(timeline).story(unproxied(ui.problem));
  const step = Math.max(0, Math.min(steps.length - 1, ui.step + by));
  const { host = "", index = -1 } = steps[step] ?? {};
  if (index < 0) return;
  ui.step = step;
  showMoment(ui, timeline, index, [host]);
}
