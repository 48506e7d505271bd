import type { PagerAction } from "./pager.js";
import type { PatternAction } from "./patterns.js";
import type { Action } from "./state.js";
import type { TraceAction } from "./trace-view.js";
import type { UiState } from "./ui-state.js";

/** The fields of ink's `Key` that are used here. */
export interface KeyPress {
  readonly upArrow?: boolean;
  readonly downArrow?: boolean;
  readonly leftArrow?: boolean;
  readonly rightArrow?: boolean;
  readonly pageUp?: boolean;
  readonly pageDown?: boolean;
  readonly home?: boolean;
  readonly end?: boolean;
  readonly return?: boolean;
  readonly escape?: boolean;
  readonly tab?: boolean;
  readonly shift?: boolean;
  readonly ctrl?: boolean;
  readonly backspace?: boolean;
  readonly delete?: boolean;
}

const inTrace = (action: TraceAction): Action => ({ kind: "trace", action });

const inPatterns = (action: PatternAction): Action => ({ kind: "patterns", action });

const PLAIN: Readonly<Record<string, Action>> = {
  " ": { kind: "toggle-play" },
  "[": { kind: "step-host", direction: -1 },
  "]": { kind: "step-host", direction: 1 },
  ",": { kind: "step-kind", direction: -1 },
  ".": { kind: "step-kind", direction: 1 },
  m: { kind: "merge-files" },
  r: inPatterns({ kind: "toggle" }),
  t: inTrace({ kind: "toggle" }),
  w: { kind: "toggle-why" },
  p: { kind: "problem", direction: 1 },
  P: { kind: "problem", direction: -1 },
  s: { kind: "shell" },
  z: { kind: "toggle-whole" },
  0: { kind: "view", view: "overview" },
  1: { kind: "view", view: "hosts" },
  2: { kind: "view", view: "raft" },
  3: { kind: "view", view: "network" },
  4: { kind: "view", view: "updates" },
  5: { kind: "view", view: "daemons" },
  n: { kind: "landmark", of: "violation", direction: 1 },
  N: { kind: "landmark", of: "violation", direction: -1 },
  f: { kind: "landmark", of: "fault", direction: 1 },
  F: { kind: "landmark", of: "fault", direction: -1 },
  l: { kind: "landmark", of: "leader", direction: 1 },
  L: { kind: "landmark", of: "leader", direction: -1 },
  "'": { kind: "landmark", of: "bookmark", direction: 1 },
  '"': { kind: "landmark", of: "bookmark", direction: -1 },
  c: { kind: "follow-cause" },
  e: { kind: "follow-effect" },
  E: { kind: "previous-error" },
  b: { kind: "bookmark" },
  d: { kind: "toggle-changes" },
  a: { kind: "prompt", of: "note" },
  g: { kind: "prompt", of: "goto" },
  "@": { kind: "prompt", of: "goto" },
  "/": { kind: "prompt", of: "filter" },
  "&": { kind: "prompt", of: "filter" },
  h: { kind: "filter-host" },
  k: { kind: "filter-kind" },
  x: { kind: "clear-filter" },
  i: { kind: "toggle-idle-skip" },
  "+": { kind: "speed", faster: true },
  "=": { kind: "speed", faster: true },
  "-": { kind: "speed", faster: false },
  _: { kind: "speed", faster: false },
  "?": { kind: "toggle-help" },
  q: { kind: "quit" },
};

const inPager = (action: PagerAction): Action => ({ kind: "pager", action });

const PLAIN_IN_FILE: Readonly<Record<string, Action>> = {
  "/": { kind: "prompt", of: "search" },
  "&": { kind: "prompt", of: "words" },
  e: inPager({ kind: "trouble", direction: 1 }),
  E: inPager({ kind: "trouble", direction: -1 }),
  g: { kind: "prompt", of: "line" },
  m: { kind: "merge-files" },
  r: inPatterns({ kind: "toggle" }),
  n: inPager({ kind: "hit", direction: 1 }),
  N: inPager({ kind: "hit", direction: -1 }),
  f: inPager({ kind: "hit-file", direction: 1 }),
  F: inPager({ kind: "hit-file", direction: -1 }),
  "?": { kind: "toggle-help" },
  q: { kind: "cancel" },
};

const SPECIAL_IN_FILE: readonly (readonly [keyof KeyPress, Action])[] = [
  ["upArrow", inPager({ kind: "scroll", by: -1 })],
  ["downArrow", inPager({ kind: "scroll", by: 1 })],
  ["pageUp", inPager({ kind: "scroll", by: -15 })],
  ["pageDown", inPager({ kind: "scroll", by: 15 })],
  ["home", inPager({ kind: "scroll", by: -Infinity })],
  ["end", inPager({ kind: "scroll", by: Infinity })],
  ["leftArrow", inPager({ kind: "pan", by: -40 })],
  ["rightArrow", inPager({ kind: "pan", by: 40 })],
  ["return", inPager({ kind: "to-record" })],
  ["escape", { kind: "cancel" }],
];

const FILE_HELP: typeof KEY_HELP = [
  ["/", "search all lines of all files for a text or a regex"],
  ["n N", "next, previous match"],
  ["f F", "next, previous file with a match"],
  ["↑ ↓, PgUp PgDn", "select a line"],
  ["← →", "scroll sideways"],
  ["g, home, end", "go to a line by its number; the first; the last"],
  ["m", "the lines of all files around this one"],
  ["e E", "next, previous error or warning in all files"],
  ["&", "only the lines of all files with some words; !word hides lines"],
  ["r", "the rates of all programs, and all kinds of lines"],
  ["enter", "back, to the event nearest to this line; after m, to its file"],
  ["esc q", "back"],
];

const PLAIN_IN_PATTERNS: Readonly<Record<string, Action>> = {
  x: inPatterns({ kind: "hide" }),
  r: inPatterns({ kind: "toggle" }),
  m: { kind: "merge-files" },
  "?": { kind: "toggle-help" },
  q: { kind: "cancel" },
};

const PATTERN_HELP: typeof KEY_HELP = [
  ["↑ ↓, PgUp PgDn", "select a row"],
  ["tab", "the next list: what changed, each host and program, all kinds of lines"],
  ["enter", "the lines of this row"],
  ["x", "hide its lines among those of all files, or show them again"],
  ["m", "the lines of all files"],
  ["esc q r", "back"],
  ["▁▄█ ·", "lines over the whole time, on the row's own scale; no line"],
  ["!", "it has errors or warnings; their bars are yellow"],
];

const PLAIN_IN_TRACE: Readonly<Record<string, Action>> = {
  c: inTrace({ kind: "cause" }),
  e: inTrace({ kind: "effect" }),
  r: inTrace({ kind: "opening" }),
  u: inTrace({ kind: "fold" }),
};

const TRACE_HELP: typeof KEY_HELP = [
  ["c e", "the message that led to this row; back, or the first row it led to"],
  ["r", "the removal of the lost value"],
  ["↑ ↓, PgUp PgDn", "select a row"],
  ["/", "only rows with a text"],
  ["u", "unfold or fold the rows that differ only in numbers"],
  ["t, enter", "the events of the log at this moment"],
  ["w", "why: the moments that led to the failure"],
  ["? q", "this help, quit"],
  ["●─► ●─×", "a message; one that was never read"],
  ["□ ✗ ≡ ! ?", "a file call, the removal, a printed line, a fault or start, a probe"],
  ["~", "a stall of a native thread"],
];

/** Describes the keys that work now. */
export function keyHelp({ pager, patterns, trace, filesProblem, view }: UiState): typeof KEY_HELP {
  if (pager !== null) return FILE_HELP;
  if (patterns.isOpen) return PATTERN_HELP;
  if (trace !== null)
    return trace.isOpen ? TRACE_HELP : [["t", "the lanes of messages and file calls"], ...KEY_HELP];
  if (view === "daemons") return DAEMON_HELP;
  if (filesProblem !== null) return KEY_HELP;
  return [
    ["enter", "open the file at this event's line; / there searches all files"],
    ["e E", "next, previous error or warning"],
    ["m", "the lines of all files at this moment, also of large logs"],
    ["r", "what changed, the rates of all programs, and all kinds of lines"],
    ...KEY_HELP.filter(([keys]) => keys !== "c e"),
  ];
}

/** Descriptions of the keys for the help screen. */
const KEY_HELP: readonly (readonly [keys: string, meaning: string])[] = [
  ["w", "why it broke; ↑ ↓ go through the moments that led to it"],
  ["p P", "next, previous problem; the worst is the first"],
  ["s", "open a shell on the selected host, at this moment of a run of real programs"],
  ["0 z", "the picture over time; all of the log, or only the story"],
  ["1 2 3 4 5", "show hosts and their units, raft, network, updates, daemons"],
  ["space", "play, pause"],
  ["← →", "previous, next event that the filter shows"],
  ["shift ← →, [ ]", "the same on the selected host"],
  [", .", "previous, next event of the same kind"],
  ["tab", "focus: the picture or the hosts, what runs on them, events, details with the raw data"],
  ["↑ ↓, PgUp PgDn", "select in the focused panel; a selected host has its details below"],
  ["f F", "next, previous fault (begin or end)"],
  ["l L", "next, previous change of leader"],
  ["n N", "next, previous violation of an invariant"],
  ["c e", "the event that led to this one; the first one it led to"],
  ["g, home, end", "go to @12.5s, @1:02:03, #seq or 50%; beginning; end"],
  ["+ - i", "speed ×¼ … ×1024; skip pauses"],
  ["/", "filter: regex  !regex  host:regex  kind:regex; kind:. also shows checkpoints"],
  ["h k x", "filter: this host, this kind, none"],
  ["b ' \"", "bookmark; next, previous bookmark or note"],
  ["d", "what changed between the last bookmark and here"],
  ["a", "write a note, which is kept in a file beside the log"],
  ["? q", "this help, quit"],
];

const DAEMON_HELP: typeof KEY_HELP = [
  ["enter", "the whole step and all states, or back; ↑ ↓ scroll"],
  ["c", "why this step: the step that sent its message or set its timer"],
  ["e", "the first step that this one led to"],
  ["* ›", "a field that the step changed; its copy and its messages"],
  ...KEY_HELP.filter(([keys]) => keys !== "c e"),
];

/**
 * Splits an input into key presses, because fast typing and pasting arrive as one input of many characters.
 * Remains of mouse reports are dropped.
 */
export function pressesOf(input: string, key: KeyPress): readonly (readonly [string, KeyPress])[] {
  if (input.length <= 1 || key.ctrl === true) return [[input, key]];
  if (/^\[<[\d;]+[mM]$/.test(input)) return [];
  return [...input].map((character) =>
    character === "\r" || character === "\n" ? ["", { return: true }] : [character, {}],
  );
}

/** The action for a key press; null if it has none. */
export function actionOf(input: string, key: KeyPress, ui: UiState): Action | null {
  if (key.ctrl === true && input === "c") return { kind: "quit" };
  if (ui.prompt !== null) return promptAction(input, key);
  if (ui.pager !== null) return fileAction(input, key);
  if (ui.patterns.isOpen) return patternAction(input, key);
  if (ui.trace?.isOpen) return traceAction(input, key);
  if (key.return === true) return { kind: ui.view === "daemons" ? "toggle-details" : "open-file" };
  const special = specialAction(key);
  if (special !== null) return special;
  if (key.ctrl === true) return null;
  return PLAIN[input] ?? null;
}

function fileAction(input: string, key: KeyPress): Action | null {
  if (key.ctrl === true) return null;
  return SPECIAL_IN_FILE.find(([name]) => key[name] === true)?.[1] ?? PLAIN_IN_FILE[input] ?? null;
}

/** By how many rows a key moves in a list; null if it does not. */
function scrollOf(key: KeyPress): number | null {
  const special = specialAction(key);
  if (special?.kind === "edge") return special.end ? Infinity : -Infinity;
  return special?.kind === "move" || special?.kind === "step" ? special.by : null;
}

function patternAction(input: string, key: KeyPress): Action | null {
  const by = scrollOf(key);
  if (by !== null) return inPatterns({ kind: "scroll", by });
  if (key.escape === true) return { kind: "cancel" };
  if (key.return === true) return inPatterns({ kind: "lines" });
  if (key.tab === true) return inPatterns({ kind: "section" });
  return key.ctrl === true ? null : (PLAIN_IN_PATTERNS[input] ?? null);
}

function traceAction(input: string, key: KeyPress): Action | null {
  const by = scrollOf(key);
  if (by !== null) return inTrace({ kind: "scroll", by });
  if (key.escape === true) return { kind: "cancel" };
  if (key.return === true) return inTrace({ kind: "to-record" });
  return key.ctrl === true
    ? null
    : (("tw/?q".includes(input) ? PLAIN : PLAIN_IN_TRACE)[input] ?? null);
}

function specialAction(key: KeyPress): Action | null {
  if (key.leftArrow === true || key.rightArrow === true) {
    const direction = key.rightArrow === true ? 1 : -1;
    if (key.shift === true) return { kind: "step-host", direction };
    return { kind: "step", by: direction };
  }
  if (key.upArrow === true) return { kind: "move", by: -1 };
  if (key.downArrow === true) return { kind: "move", by: 1 };
  if (key.pageUp === true) return { kind: "move", by: -10 };
  if (key.pageDown === true) return { kind: "move", by: 10 };
  if (key.home === true) return { kind: "edge", end: false };
  if (key.end === true) return { kind: "edge", end: true };
  if (key.tab === true) return { kind: "panel", by: key.shift === true ? -1 : 1 };
  if (key.escape === true) return { kind: "cancel" };
  return null;
}

function promptAction(input: string, key: KeyPress): Action | null {
  if (key.escape === true) return { kind: "cancel" };
  if (key.return === true) return { kind: "submit" };
  if (key.backspace === true || key.delete === true) return { kind: "erase" };
  if (key.ctrl === true || key.tab === true) return null;
  if (input === "" || /[\p{Cc}\p{Cf}]/u.test(input)) return null;
  return { kind: "type", text: input };
}
