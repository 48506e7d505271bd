import { widthOf } from "../../../core/text/words/index.js";
import { printable } from "../../../core/view/index.js";
import { subjectsOf } from "../../analysis/timeline/index.js";
import { type Line, lineOf, type Span, span, wrapText } from "../cells.js";
import { keyHelp } from "../keys.js";
import type { UiState } from "../ui-state.js";
import type { Scene } from "./scene.js";

const PROMPTS = {
  filter: " filter /",
  goto: " go to ",
  note: " note: ",
  search: " search all files /",
  line: " go to line ",
  words: " only lines with (word !word) &",
} as const;

/** The last line: the input, else the message, else the most important keys. */
export function footLine(scene: Scene, width: number): Line {
  const { prompt, message } = scene.ui;
  if (prompt !== null) {
    const head = PROMPTS[prompt.kind];
    const hint = message === "" ? "   enter ok · esc back" : `   ${printable(message)}`;
    const style = message === "" ? "dim" : "bad";
    return lineOf(
      [span(head, "title"), span(printable(prompt.text), "bold"), span("▏"), span(hint, style)],
      width,
    );
  }
  if (message !== "") return lineOf([span(` ${printable(message)}`, "warn")], width);
  const spans: Span[] = [];
  let used = 0;
  for (const [key, meaning] of keysOf(scene.ui).filter(([, meaning]) => applies(scene, meaning))) {
    const cells = widthOf(key) + widthOf(meaning) + 3;
    if (used + cells > width) continue;
    used += cells;
    spans.push(span(`  ${key}`, "bold"), span(` ${meaning}`, "dim"));
  }
  return lineOf(spans, width);
}

/** Whether a key of this meaning does something here. */
function applies({ timeline, ui, findings }: Scene, meaning: string): boolean {
  const isOverview = ui.view === "overview";
  const conditions: Readonly<Record<string, boolean>> = {
    story: isOverview && ui.problem !== null && ui.panel === "details",
    why: !isOverview || ui.panel !== "details",
    shell: ui.hasShell,
    picture: !isOverview,
    zoom: isOverview && ui.problem !== null,
    hosts: isOverview,
    views: !isOverview,
    daemons: subjectsOf(timeline).has("daemons"),
    leader: subjectsOf(timeline).has("etcd"),
    "next problem": findings.problems.length > 1 || findings.awaitsSearch || !isOverview,
  };
  return conditions[meaning] ?? true;
}

function keysOf({ pager, patterns, trace, filesProblem, view }: UiState): typeof KEYS {
  if (trace !== null) return trace.isOpen ? TRACE_KEYS : KEYS.toSpliced(4, 0, ["t", "messages"]);
  if (pager !== null) return pager.around === undefined ? FILE_KEYS : MERGED_KEYS;
  if (patterns.isOpen) return PATTERN_KEYS;
  if (view === "daemons") return DAEMON_KEYS;
  return filesProblem === null
    ? [
        ...KEYS.slice(0, 4),
        ["enter", "file"],
        ["e", "next error"],
        ["m", "all files"],
        ["r", "rates"],
        ...KEYS.slice(4).filter(([key]) => key !== "e" && key !== "c"),
      ]
    : KEYS;
}

const DAEMON_KEYS: typeof KEYS = [
  ["?", "help"],
  ["q", "quit"],
  ["w", "why"],
  ["←→", "step"],
  ["c", "sender"],
  ["e", "receiver"],
  ["enter", "details"],
  ["f", "fault"],
  ["p", "next problem"],
  ["tab", "panel"],
  ["space", "play"],
  ["0-5", "views"],
  ["/", "filter"],
  ["g", "goto"],
];

const TRACE_KEYS: typeof KEYS = [
  ["?", "help"],
  ["q", "quit"],
  ["c", "cause"],
  ["e", "effect"],
  ["r", "removal"],
  ["/", "filter"],
  ["u", "unfold"],
  ["t", "events"],
];

const PATTERN_KEYS: typeof KEYS = [
  ["?", "help"],
  ["esc", "back"],
  ["enter", "its lines"],
  ["x", "hide"],
  ["tab", "next list"],
  ["m", "all files"],
];

const MERGED_KEYS: typeof KEYS = [
  ["?", "help"],
  ["esc", "back"],
  ["enter", "its file"],
  ["e", "next error"],
  ["&", "filter"],
  ["r", "rates"],
  ["/", "search"],
  ["←→", "scroll"],
];

const FILE_KEYS: typeof KEYS = [
  ["?", "help"],
  ["esc", "back"],
  ["/", "search all files"],
  ["n", "next match"],
  ["enter", "nearest event"],
  ["m", "all files at this line"],
  ["g", "goto"],
  ["←→", "scroll"],
];

/** Sorted by importance. A narrow screen shows only those that fit. */
const KEYS: readonly (readonly [string, string])[] = [
  ["?", "help"],
  ["q", "quit"],
  ["↑↓", "story"],
  ["w", "why"],
  ["s", "shell"],
  ["p", "next problem"],
  ["0", "picture"],
  ["5", "daemons"],
  ["1", "hosts"],
  ["←→", "step"],
  ["z", "zoom"],
  ["space", "play"],
  ["1-4", "views"],
  ["/", "filter"],
  ["g", "goto"],
  ["f", "fault"],
  ["l", "leader"],
  ["c", "cause"],
  ["+-", "speed"],
  ["tab", "panel"],
  ["b", "bookmark"],
  ["d", "changes"],
  ["a", "note"],
  ["n", "violation"],
  ["[]", "on host"],
  [",.", "same kind"],
  ["e", "effect"],
  ["i", "idle skip"],
];

/** The help screen. `helpScroll` is the number of lines to skip, as far as there are more than fit. */
export function helpLines(ui: UiState, width: number, height: number): Line[] {
  const hasPanels = ui.pager === null && !ui.patterns.isOpen && !ui.trace?.isOpen;
  const texts = [...keyHelp(ui), ...(hasPanels ? SIGN_HELP : [])];
  const lines = texts.flatMap(([keys, meaning]) =>
    wrapText(meaning, width - 19).map((text, row) =>
      lineOf([span(` ${(row === 0 ? keys : "").padEnd(17)} `, "bold"), span(text)], width),
    ),
  );
  if (lines.length <= height) return lines;
  const last = lines.length - height + 1;
  const first = Math.min(ui.helpScroll, last);
  const more = first < last ? `↓ ${last - first} more lines` : "↑ more lines";
  return [...lines.slice(first, first + height - 1), lineOf([span(` ${more}`, "title")], width)];
}

/** Signs on the screen, and what they mean. */
const SIGN_HELP: readonly (readonly [sign: string, meaning: string])[] = [
  ["▸ »", "the slot that runs, the slot of the next boot"],
  ["▪ ✗", "in the picture: requests that were served, and that failed"],
  ["━ ─ ═", "runs; is up; leads or holds a lock"],
  ["▼ ▒ ▓ ░ · ≈", "a fault begins; may be trouble; trouble; is down; has stopped; changes often"],
  [
    "▲ ► ╵ ✗ ◆",
    "below it: the cursor, a cause, a moment of the story, its end, a bookmark or note",
  ],
  ["↳", "led to the selected event"],
];
