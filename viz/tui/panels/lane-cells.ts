/** Turns the bars of a lane into the cells of a row. Signs and words say all that the colours do. */

import { take, widthOf } from "../../../core/text/words/index.js";
import type { Bar, Lane, Range, Tone } from "../../analysis/lanes/index.js";
import { type Span, type Style, span } from "../cells.js";

/** From the most ordinary to the worst. If bars share a cell, the worse one shows, so that no failure hides behind a success. */
const LOOKS: Readonly<Record<Tone, readonly [sign: string, style: Style]>> = {
  removed: [" ", "dim"],
  unknown: ["┄", "dim"],
  up: ["─", "dim"],
  member: ["─", "info"],
  active: ["━", "good"],
  served: ["▪", "good"],
  leader: ["═", "info"],
  lock: ["═", "accent"],
  many: ["≈", "plain"],
  candidate: ["╌", "warn"],
  action: ["▼", "accent"],
  warn: ["▒", "warn"],
  fault: ["▒", "warn"],
  rebooting: ["░", "warn"],
  stopped: ["·", "bad"],
  down: ["░", "bad"],
  bad: ["▓", "bad"],
  failed: ["✗", "bad"],
};

const TONES = Object.keys(LOOKS) as Tone[];

/** 0 for what is as it should be, 1 for what may be trouble, 2 for trouble. */
export const troubleOf = (tone: Tone): number =>
  LOOKS[tone][1] === "bad" ? 2 : LOOKS[tone][1] === "warn" || tone === "action" ? 1 : 0;

/** The bars of a lane within a time. The count of etcd's members becomes bars too. */
export function barsIn({ bars, members }: Lane, [from, to]: Range): readonly Bar[] {
  const all =
    members?.map(([at, alive, needed, voters], i): Bar => {
      const tone = alive < needed ? "bad" : alive < voters ? "warn" : "up";
      return [at, members[i + 1]?.[0] ?? to, tone, `${alive} of ${voters}`];
    }) ?? bars;
  return all.filter(([begin, end]) => begin <= to && (end > from || begin >= from));
}

/** A text gets into a bar only with so many cells for it. */
const TEXT_MIN = 6;

/** @param x - gives the column of a time, with a fraction */
export function cellsOf(bars: readonly Bar[], x: (at: number) => number, width: number): Span[] {
  const owners = new Array<Bar | undefined>(width).fill(undefined);
  /** The cells in which more than one bar begins. */
  const [begun, crowded] = [new Set<number>(), new Set<number>()];
  for (const bar of bars) {
    const first = Math.min(width - 1, Math.round(x(bar[0])));
    (begun.has(first) ? crowded : begun).add(first);
    for (let cell = first; cell < Math.max(first + 1, Math.round(x(bar[1]))); cell++) {
      const owner = owners[cell];
      if (owner === undefined || TONES.indexOf(bar[2]) >= TONES.indexOf(owner[2]))
        owners[cell] = bar;
    }
  }
  const cells = owners.map((bar) => (bar ? span(...LOOKS[bar[2]]) : span(" ")));
  for (let first = 0, end = 1; first < width; first = end++) {
    const bar = owners[first];
    while (end < width && owners[end] === bar) end++;
    let free = end;
    while (free < width && owners[free] === undefined) free++;
    // Beside a crowded cell, the text of one bar would pass for that of all.
    if (bar !== undefined) label(cells, bar, [first, end], crowded.has(first) ? end : free);
  }
  return cells;
}

/** Writes the text of a bar into its cells, or else into the empty ones after it, which end at `free`. */
function label(cells: Span[], [, , tone, text]: Bar, [first, end]: Range, free: number): void {
  const style = LOOKS[tone][1];
  if (tone === "fault") cells[first] = span("▼", style);
  if (tone === "served" || tone === "failed") {
    // The signs are the picture of requests, so the text must leave many of them.
    if (text !== "" && widthOf(text) + 2 <= (end - first) * 0.7)
      write(cells, first + 3, ` ${text} `, style);
    return;
  }
  const [inside, beside] = [end - first - 4, free - end - 2];
  const isBeside = widthOf(text) > inside && beside > inside;
  const words = fitting(text, isBeside ? beside : inside, tone === "fault");
  if (words !== "") write(cells, isBeside ? end : first + 1, ` ${words} `, style);
}

/** The text as far as there is room; "" if too little of it fits. @param keepsEnd - whether its last words say most */
function fitting(text: string, room: number, keepsEnd: boolean): string {
  if (widthOf(text) <= room) return text;
  const [head = "", tail = ""] = keepsEnd
    ? ["", /( \S+){2}$/.exec(text)?.[0]]
    : [text.split(/, | in /, 1)[0]];
  if (head !== "" && widthOf(head) <= room) return head;
  const end = widthOf(tail) + TEXT_MIN <= room ? tail : "";
  return room < TEXT_MIN ? "" : `${take(text, room - 1 - widthOf(end))}…${end}`;
}

/** A wide character takes two cells, of which the second is empty. */
export function write(cells: Span[], start: number, text: string, style: Style): void {
  let cell = start;
  for (const character of text) {
    const size = widthOf(character);
    if (size === 0 || cell + size > cells.length) continue;
    cells[cell] = span(character, style);
    if (size === 2) cells[cell + 1] = span("");
    cell += size;
  }
}
