import type { Timeline } from "../analysis/timeline/index.js";
import { clockOf } from "../analysis/timeline/index.js";
import { beside, type Line, lineOf, span, wrapText } from "./cells.js";
import type { Matches } from "./filter.js";
import { Findings } from "./findings.js";
import { bannerLines } from "./panels/banner.js";
import { eventLines } from "./panels/events.js";
import { fileLines } from "./panels/file.js";
import { footLine, helpLines } from "./panels/foot.js";
import { headerLines } from "./panels/header.js";
import { patternLines } from "./panels/patterns.js";
import { pictureLines, pictureRows } from "./panels/picture.js";
import type { Scene } from "./panels/scene.js";
import { traceLines } from "./panels/trace.js";
import { ABOUT, compactRows, type Draw, panelsOf } from "./panels/views.js";
import { storyLines } from "./panels/why.js";
import type { Panel, UiState } from "./ui-state.js";

export const COLUMNS_MIN = 60;
export const ROWS_MIN = 16;
const WIDE_FROM = 150;
/** A heading, and the five hosts of a usual cluster. */
const HOST_ROWS_MIN = 6;

/**
 * The whole screen: `rows` lines of `columns` cells. Pure. The work depends on the size of the screen, not
 * on the length of the log.
 */
export function frame(
  timeline: Timeline,
  ui: UiState,
  matches: Matches,
  columns: number,
  rows: number,
): Line[] {
  if (columns < COLUMNS_MIN || rows < ROWS_MIN) return tooSmall(columns, rows);
  const scene = sceneOf(timeline, ui, matches);
  if (ui.pager !== null || ui.patterns.isOpen) {
    const lines = coveringLines(scene, columns, rows - 1);
    return [...padded(lines, columns, rows - 1), footLine(scene, columns)];
  }
  if (ui.trace?.isOpen) {
    const title = bannerLines(scene, columns, rows < 22 ? 2 : 5);
    const room = rows - title.length - 1;
    const lines = ui.help ? helpLines(ui, columns, room) : traceLines(ui.trace, columns, room);
    return [...title, ...padded(lines, columns, room), footLine(scene, columns)];
  }
  const isOverview = ui.view === "overview";
  const isWhy = ui.about === "why" && !ui.help;
  const top = headerLines(scene, columns);
  // The story begins with the sentence.
  if (!isWhy) top.push(...bannerLines(scene, columns, rows >= 22 ? 4 : isOverview ? 2 : 1));
  const middle = rows - top.length - 1;
  const bodyOf = isOverview ? overviewBody : columns >= WIDE_FROM ? wideBody : narrowBody;
  const body = ui.help ? helpLines(ui, columns, middle) : bodyOf(scene, columns, middle);
  return [...top, ...padded(body, columns, middle), footLine(scene, columns)];
}

/** What the panels draw. */
export function sceneOf(timeline: Timeline, ui: UiState, matches: Matches): Scene {
  const before = timeline.at(ui.cursor - 1);
  const view = timeline.at(ui.cursor);
  const findings = Findings.of(timeline);
  return { timeline, ui, matches, before, view, findings, clock: clockOf(timeline.header) };
}

function tooSmall(columns: number, rows: number): Line[] {
  const text = `The screen needs ${COLUMNS_MIN} × ${ROWS_MIN + 1} cells. q quits.`;
  const lines = wrapText(text, columns - 1).map((part) => lineOf([span(` ${part}`)], columns));
  return padded(lines, columns, rows);
}

function padded(lines: readonly Line[], columns: number, rows: number): Line[] {
  const padded = lines.slice(0, rows);
  while (padded.length < rows) padded.push(lineOf([], columns));
  return padded;
}

interface Part extends Claim {
  readonly draw: Draw;
}

/** Draws parts below each other. Together they have the given height. */
function stack(scene: Scene, parts: readonly Part[], width: number, height: number): Line[] {
  const shares = allot(height, parts);
  return parts.flatMap(({ draw }, i) => {
    const rows = shares[i] ?? 0;
    // A heading without anything below it says nothing.
    if (rows === 1 && draw === eventLines) return padded([], width, rows);
    return padded(draw(scene, width, rows), width, rows);
  });
}

/** The picture, the story below it, and events in the rows that are left. The focused panel is served first. */
function overviewBody(scene: Scene, columns: number, rows: number): Line[] {
  const { findings, ui } = scene;
  const heavier = (panel: Panel, weight: number) => (ui.panel === panel ? 4 : weight);
  const want = pictureRows(scene);
  const half = Math.min(want, Math.ceil(rows / 2));
  const picture = { draw: pictureLines, min: half, want, weight: heavier("hosts", 2) };
  const events = { draw: eventLines, min: 0, want: rows, weight: 0 };
  if (ui.about !== "record") {
    const draw = ABOUT[ui.about];
    const all = draw(scene, columns, rows + 100).length;
    const left = rows - all < 4 ? { want: 0 } : { min: 0 };
    return stack(
      scene,
      [{ ...picture, ...left }, { draw, min: 0, want: all, weight: 5 }, events],
      columns,
      rows,
    );
  }
  if (ui.problem === null || ui.panel === "events") {
    const hasFocus = ui.panel === "details";
    const details = {
      draw: ABOUT.record,
      min: rows < 16 && !hasFocus ? 0 : 4,
      want: hasFocus ? rows : 4,
      weight: 1,
    };
    return stack(
      scene,
      [{ ...picture, weight: heavier("hosts", 0) }, { ...events, min: 4 }, details],
      columns,
      rows,
    );
  }
  const story = {
    draw: storyLines,
    min: 3,
    want: storyLines(scene, columns, rows + 100).length,
    weight: 3,
  };
  // A user who has left the moments of the story needs to see the event that is selected.
  const isAside = findings.story(ui.problem).steps[ui.step]?.index !== ui.cursor;
  return stack(scene, [picture, story, { ...events, min: isAside ? 4 : 0 }], columns, rows);
}

/** One column: hosts, units, events, details. The focused panel gets the remaining rows. */
function narrowBody(scene: Scene, columns: number, rows: number): Line[] {
  const { ui } = scene;
  const { hosts, hostRows, others } = panelsOf(scene, columns);
  const about = ABOUT[ui.about];
  const heavier = (panel: Panel, weight: number) => (ui.panel === panel ? 4 : weight);
  if (ui.about !== "record") {
    // A story or a list of changes is read as a whole, so it gets the rows of the units and most of the events.
    const want = about(scene, columns, rows + 100).length;
    // A story of daemons is always long, and each of its moments is about their states.
    const min = ui.view === "daemons" ? Math.floor(rows * 0.4) : 3;
    const parts = [
      { draw: hosts, min, want: hostRows, weight: heavier("hosts", 2) },
      { draw: eventLines, min: 0, want: rows, weight: 0 },
      { draw: about, min: Math.min(want, rows - 4), want, weight: 3 },
    ];
    return stack(scene, parts, columns, rows);
  }
  if (ui.view === "daemons") return daemonBody(scene, columns, rows);
  const otherRows = compactRows(scene, others, columns, rows);
  const detailRows = ui.panel === "details" || ui.panel === "hosts" ? rows : 4;
  const isLow = rows < 18;
  const parts = [
    {
      draw: hosts,
      min: rows < 14 ? 3 : HOST_ROWS_MIN,
      want: hostRows,
      weight: heavier("hosts", 3),
    },
    { draw: others, min: isLow ? 3 : 4, want: otherRows, weight: heavier("units", 2) },
    { draw: eventLines, min: ui.panel === "events" && !isLow ? 6 : 4, want: rows, weight: 0 },
    { draw: about, min: isLow ? 2 : 3, want: detailRows, weight: heavier("details", 1) },
  ];
  return stack(scene, parts, columns, rows);
}

/** One column: copies, messages, events. A small screen has the details only while they or the copies have the focus. */
function daemonBody(scene: Scene, columns: number, rows: number): Line[] {
  const { panel } = scene.ui;
  const { hosts, hostRows, others } = panelsOf(scene, columns);
  const details = { draw: ABOUT.record, min: 0, want: rows, weight: 1 };
  if (panel === "details")
    return stack(scene, [{ draw: eventLines, min: 4, want: 4, weight: 0 }, details], columns, rows);
  const copyRows = hosts(scene, columns, Math.min(hostRows, Math.ceil(rows / 2))).length;
  const copies = { draw: hosts, min: copyRows, want: copyRows, weight: 0 };
  if (panel === "hosts") return stack(scene, [copies, details], columns, rows);
  const detailRows = rows < 24 ? 0 : Math.floor(rows / 4);
  const rest = rows - copyRows - detailRows;
  const share = panel === "units" ? rest - 2 : Math.floor(rest / 2);
  const messageRows = others(scene, columns, share).length;
  const parts = [
    copies,
    { draw: others, min: messageRows, want: messageRows, weight: 0 },
    { draw: eventLines, min: 0, want: rows, weight: 0 },
    { ...details, want: detailRows },
  ];
  return stack(
    scene,
    parts.filter(({ want }) => want > 0),
    columns,
    rows,
  );
}

/** Two columns: hosts above events on the left, units above details on the right. */
function wideBody(scene: Scene, columns: number, rows: number): Line[] {
  const { ui } = scene;
  const gap = 1;
  const left = Math.floor((columns - gap) * 0.58);
  const { hosts, hostRows, others } = panelsOf(scene, left);
  const right = columns - gap - left;
  const heavier = (panel: Panel) => (ui.panel === panel ? 3 : 2);
  // Many hosts leave room for events, unless they have the focus.
  const hostsMax = ui.panel === "hosts" ? rows : Math.ceil(rows * 0.6);
  const otherRows = others(scene, right, rows).length;
  return beside(
    stack(
      scene,
      [
        { draw: hosts, min: 4, want: Math.min(hostRows, hostsMax), weight: heavier("hosts") },
        { draw: eventLines, min: 6, want: rows, weight: 2 },
      ],
      left,
      rows,
    ),
    left,
    stack(
      scene,
      [
        {
          draw: others,
          min: 4,
          want: Math.min(otherRows, Math.ceil(rows / 2)),
          weight: heavier("units"),
        },
        { draw: ABOUT[ui.about], min: 8, want: rows, weight: ui.about === "record" ? 2 : 4 },
      ],
      right,
      rows,
    ),
    gap,
    right,
  );
}

export interface Claim {
  readonly min: number;
  readonly want: number;
  /** Claims with a higher weight are served first. Claims of equal weight share. */
  readonly weight: number;
}

/**
 * Divides rows among claims. Each gets its minimum; if there are too few rows, the last claims get less.
 * The rest goes to the claims in order of weight, until each has what it wants. The sum is `rows`, unless
 * all have what they want.
 */
export function allot(rows: number, claims: readonly Claim[]): number[] {
  const shares = claims.map(() => 0);
  let left = rows;
  const give = (place: number, upTo: number): void => {
    const have = shares[place] ?? 0;
    const more = Math.max(0, Math.min(left, upTo - have));
    shares[place] = have + more;
    left -= more;
  };
  claims.forEach((claim, place) => {
    give(place, Math.min(claim.min, claim.want));
  });
  const order = claims
    .map((claim, place) => ({ claim, place }))
    .sort((a, b) => b.claim.weight - a.claim.weight || a.place - b.place);
  for (const { claim, place } of order) give(place, claim.want);
  return shares;
}

/** The views of real logs that take the place of all panels. */
function coveringLines(scene: Scene, width: number, height: number): Line[] {
  const { ui } = scene;
  if (ui.help) return helpLines(ui, width, height);
  return ui.pager === null
    ? patternLines(scene, width, height)
    : fileLines(ui.pager, width, height);
}
