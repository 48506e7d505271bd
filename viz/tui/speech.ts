import type { HostView } from "../../core/view/index.js";
import { counted, formatDuration, printable } from "../../core/view/index.js";
import { eventSentence, type Timeline } from "../analysis/timeline/index.js";
import { textOfLine } from "./cells.js";
import type { Matches } from "./filter.js";
import { sceneOf } from "./frame.js";
import { keyHelp } from "./keys.js";
import { copyLines } from "./panels/daemons.js";
import { clusterState, nameAndSeed, quorumState } from "./panels/header.js";
import { hostDetails } from "./panels/host-details.js";
import { patternText } from "./panels/patterns.js";
import type { Scene } from "./panels/scene.js";
import { ABOUT, type Draw, panelsOf, VIEWS } from "./panels/views.js";
import { noProblem, problemPlace } from "./story-steps.js";
import { selectedText } from "./trace-view.js";
import type { UiState } from "./ui-state.js";

/** Events that are read out after one step of the playback. */
const EVENTS_MAX = 10;
/** Lines of a panel. */
const LINES_MAX = 60;
/** No line of a panel is longer, so nothing is cut or wrapped. */
const WIDTH = 1_000;

/** The first lines of a replay without a screen: the log, its worst problem and the state at the selected record. */
export function greeting(timeline: Timeline, ui: UiState, matches: Matches): string[] {
  const scene = sceneOf(timeline, ui, matches);
  const { name, seed } = nameAndSeed(timeline.header.origin);
  const size = `${formatDuration(timeline.duration)}, ${timeline.length} events`;
  if (ui.trace?.isOpen)
    return [
      ...problemText(scene),
      printable(selectedText(ui)),
      "Keys: c cause, up and down arrow step, t events, question mark all keys, q quit",
    ];
  return [
    `${name}${seed === "" ? "" : `, seed ${seed}`}, ${size}`,
    ...problemText(scene),
    ...(ui.cursor < 0 ? [] : [eventText(scene, ui.cursor)]),
    stateItems(scene).join(", "),
    ...(ui.view === "daemons" ? panelText(copyLines, scene) : []),
    "Keys: w why, p next problem, right and left arrow step, question mark all keys, q quit",
  ];
}

/** What changed with an action, as lines to read out. */
export function spoken(
  before: UiState,
  after: UiState,
  timeline: Timeline,
  matches: Matches,
): string[] {
  const scene = sceneOf(timeline, after, matches);
  const lines: string[] = [];
  if (after.help && !before.help) {
    lines.push(...keyHelp(after).map(([keys, meaning]) => `${keys}: ${meaning}`));
  }
  if (after.prompt !== null && before.prompt === null) lines.push(PROMPTS[after.prompt.kind]);
  const line = fileText(after);
  if (line !== "" && line !== fileText(before)) lines.push(line);
  if (isCovered(before) && !isCovered(after)) lines.push("events");
  if (after.trace !== before.trace) lines.push(printable(selectedText(after)) || "events");
  if (after.problem !== before.problem) lines.push(...problemText(scene));
  if (after.about !== before.about) {
    lines.push(
      ...(after.about === "why" ? storyText(scene) : panelText(ABOUT[after.about], scene)),
    );
  } else if (after.panel !== before.panel) lines.push(...focusText(scene));
  else if (after.host !== before.host) lines.push(hostText(scene, scene.view.hosts[after.host]));
  if (after.view !== before.view) {
    const [table] = VIEWS[after.view];
    if (after.view === "daemons") lines.push(...panelText(copyLines, scene));
    else lines.push(...table.rows(scene).map((host) => hostText(scene, host)));
    lines.push(...panelText(panelsOf(scene, WIDTH).others, scene));
  }
  if (after.speed !== before.speed) lines.push(`speed ${after.speed / 1_000}`);
  if (after.playing !== before.playing) lines.push(after.playing ? "playing" : "paused");
  if (after.cursor !== before.cursor) {
    const isStep = after.about === "why" && after.step !== before.step;
    lines.push(
      ...(isStep
        ? storyText(scene).slice(after.step, after.step + 1)
        : eventTexts(before, after, scene)),
    );
    const old = new Set(stateItems(sceneOf(timeline, { ...before, clock: after.clock }, matches)));
    const changed = stateItems(scene).filter((item) => !old.has(item));
    if (changed.length > 0) lines.push(changed.join(", "));
  }
  if (after.message !== "" && after.message !== before.message)
    lines.push(printable(after.message));
  return lines;
}

const PROMPTS = {
  filter: "Filter, then enter:",
  goto: "Go to a time, #number or percentage, then enter:",
  note: "Note, then enter:",
  search: "Search all files, then enter:",
  words: "Words that each line must have, or after ! must lack, then enter:",
  line: "Line number, then enter:",
} as const;

const isCovered = ({ pager, patterns }: UiState): boolean => pager !== null || patterns.isOpen;

/** The selected line of the open file, or the selected pattern; "" until it is read. */
function fileText({ pager, patterns }: UiState): string {
  const row = pager === null && patterns.isOpen ? patterns.rows?.[patterns.row] : undefined;
  if (row !== undefined)
    return `${row.section}, ${counted(row.total, "line")}: ${patternText(row)}`;
  const line = pager?.excerpt?.lines[pager.line - pager.excerpt.first];
  const place = line?.place ?? pager;
  return place && line ? printable(`${place.file}:${place.line} ${line.row}`) : "";
}

function problemText({ ui, findings }: Scene): string[] {
  const { problems } = findings;
  if (ui.problem === null) return [noProblem(findings)];
  const place = problemPlace(ui.problem, problems) + 1;
  return [`Problem ${place} of ${problems.length}: ${findings.story(ui.problem).sentence}.`];
}

function storyText({ ui, findings, clock }: Scene): string[] {
  if (ui.problem === null) return [];
  const { steps } = findings.story(ui.problem);
  return steps.map((step, i) => `${i + 1}. ${clock.format(step.at)} ${printable(step.text)}`);
}

function focusText(scene: Scene): string[] {
  const { ui } = scene;
  switch (ui.panel) {
    case "hosts":
      if (ui.view === "daemons") return panelText(copyLines, scene);
      return ["hosts:", hostText(scene, scene.view.hosts[ui.host])];
    case "units":
      return panelText(panelsOf(scene, WIDTH).others, scene);
    case "details":
      return aboutText(scene);
    case "events":
      return ["events"];
  }
}

function aboutText(scene: Scene): string[] {
  const { about } = scene.ui;
  return about === "why" ? storyText(scene) : panelText(ABOUT[about], scene);
}

/** A panel as plain lines. The rule above it becomes its name. */
function panelText(draw: Draw, scene: Scene): string[] {
  return draw(scene, WIDTH, LINES_MAX)
    .map((line) =>
      printable(textOfLine(line))
        .replace(/[─▸│]+/g, " ")
        .replace(/\s+/g, " ")
        .trim(),
    )
    .filter((text) => text !== "");
}

/** `core-1, up up, os 1000.0.0, …`: the columns of the view that say something. */
function hostText(scene: Scene, host: HostView | undefined): string {
  if (host === undefined) return panelText(hostDetails, scene)[0] ?? "";
  const [name = "", ...rest] = VIEWS[scene.ui.view][0]
    .columns(scene, WIDTH)
    .flatMap((column, i) => {
      const text = column.cell(host, scene)[0].trim();
      if (text === "" || text === "–") return [];
      return [i === 0 ? text : `${column.title.toLowerCase()} ${text}`];
    });
  return [name, ...rest].join(", ");
}

function eventTexts(before: UiState, after: UiState, scene: Scene): string[] {
  const isPassing = after.cursor > before.cursor && (before.playing || after.live);
  if (!isPassing) return after.cursor < 0 ? ["beginning"] : [eventText(scene, after.cursor)];
  const texts: string[] = [];
  let index = scene.matches.beyond(before.cursor, 1);
  let count = 0;
  for (; index >= 0 && index <= after.cursor; index = scene.matches.beyond(index, 1)) {
    if (++count <= EVENTS_MAX) texts.push(eventText(scene, index));
  }
  return count > EVENTS_MAX ? [...texts, `and ${count - EVENTS_MAX} more events`] : texts;
}

function eventText({ clock, timeline }: Scene, index: number): string {
  return `${clock.format(timeline.store.at(index))} ${eventSentence(timeline, index)}`;
}

/** The header as texts. Durations are left out, because they change all the time. */
function stateItems(scene: Scene): string[] {
  return [...quorumState(scene), ...clusterState(scene)].map(
    ({ name, value, steady = value }) => `${name} ${steady}`,
  );
}
