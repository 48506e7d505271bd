import { type ScaleLinear, scaleLinear } from "d3";
import { element, text as escaped, label, type Svg, tooltip } from "../../pictures/index.js";
import { clockText } from "../clock.js";
import { timeTicks } from "./axis.js";
import type { Bar, Incident, Lane, Mark, Range } from "./incident.js";
import { membersRow } from "./members-row.js";

/** What a picture shows. */
export interface PictureOptions {
  readonly view: Range;
  /** In pixels. */
  readonly width: number;
  /** The selected moment. */
  readonly at: number;
  readonly marks: readonly Mark[];
  /** Whether to show the lanes that are folded at first. */
  readonly isUnfolded: boolean;
}

export type Scale = ScaleLinear<number, number>;

/** Narrower pictures have the names above their lanes. */
const WIDE = 620;
const GUTTER = 132;
const HEAD = 44;
const BAR = 15;
const GAP = 5;
const NAME = 14;
const MEMBERS = 44;
/** So many pixels show of a failure at the right edge, beside the cursor. */
const EDGE = 8;

/** Width of a character, in pixels. */
export const LETTER = 6.1;

/** Width of the names at the left of a picture. */
export function gutterOf(width: number): number {
  return width < WIDE ? 0 : GUTTER;
}

/** Draws the lanes of an incident over a range of time, as an SVG element. */
export function picture(incident: Incident, options: PictureOptions): Svg {
  const { at, marks, view, width } = options;
  const { parts, x, height: y } = drawLanes(incident, options);
  const cursor = x(at);
  const [from, to] = view.map((time) => clockText(incident.start, time, 0));
  const isShown = at >= view[0] && at <= view[1];
  return element(
    "svg",
    {
      viewBox: `0 0 ${width} ${y}`,
      role: "img",
      "aria-label": `Hosts, units and faults from ${from} to ${to}. The table below says the same in words.`,
    },
    [
      HATCHES,
      ...parts,
      ...(isShown
        ? [element("line", { class: "cursor", x1: cursor, x2: cursor, y1: 18, y2: y })]
        : []),
      ...marksOf(marks, x, view, y),
    ],
  );
}

/** Draws the axis and the lanes, from the top of a picture. They need `HATCHES`. */
export function drawLanes(
  incident: Incident,
  { isUnfolded, view, width }: Omit<PictureOptions, "at" | "marks">,
): { readonly parts: readonly Svg[]; readonly x: Scale; readonly height: number } {
  const gutter = gutterOf(width);
  const x = scaleLinear().domain(view).range([gutter, width]);
  const body: Svg[] = [];
  let y = HEAD;
  let group: Lane["group"] = "cluster";
  for (const lane of incident.lanes) {
    if (lane.isPlain && !isUnfolded) continue;
    if (lane.group !== group) y += 8;
    group = lane.group;
    if (lane.name !== "") {
      body.push(nameOf(lane.name, gutter, y));
      if (gutter === 0) y += NAME;
    }
    const [row, height] = rowOf(lane, incident.versions.length, x, width, y);
    body.push(row);
    y += height + GAP;
  }
  return { parts: [...axis(incident, view, x, y), ...body], x, height: y };
}

function nameOf(name: string, gutter: number, y: number): Svg {
  const max = gutter === 0 ? 60 : Math.floor((gutter - 8) / LETTER);
  // The end of a name differs more often than its beginning.
  const short = name.length > max ? `…${name.slice(1 - max)}` : name;
  const place =
    gutter === 0 ? { x: 0, y: y + 10 } : { x: gutter - 8, y: y + 12, "text-anchor": "end" };
  return element("text", { class: "name", ...place }, [tooltip(name), escaped(short)]);
}

function rowOf(
  lane: Lane,
  versions: number,
  x: Scale,
  width: number,
  y: number,
): readonly [row: Svg, height: number] {
  if (lane.members !== undefined) {
    return [membersRow(lane.members, x, [gutterOf(width), width], y, MEMBERS), MEMBERS];
  }
  const left = gutterOf(width);
  // A short bar is drawn wider than its time, so failures come last, where no success can cover them.
  const isLast = ([, , tone]: Bar): number => Number(tone === "failed" || tone === "warn");
  const bars = lane.bars
    .map((bar, i) => ({ bar, next: lane.bars[i + 1]?.[0] }))
    .sort((a, b) => isLast(a.bar) - isLast(b.bar))
    .flatMap(({ bar, next }) =>
      barOf(bar, x, [left, next === undefined ? width : x(next)], width, y),
    );
  // A single version needs no strip.
  if (lane.versions === undefined || versions < 2) return [bars.join(""), BAR];
  const strips = lane.versions.flatMap(([from, to, version]) => {
    const [begin, end] = [Math.max(left, x(from)), Math.min(width, x(to))];
    if (end <= left || begin >= width) return [];
    const size = { x: begin, y: y + BAR, width: Math.max(1.5, end - begin), height: 4 };
    return [element("rect", { ...size, class: `version v${version % 5}` })];
  });
  return [[...bars, ...strips].join(""), BAR + 4];
}

/** Draws a bar as far as it is visible, with its text if that fits. */
function barOf(
  [from, to, tone, text]: Bar,
  x: Scale,
  [left, next]: readonly [number, number],
  width: number,
  y: number,
): Svg[] {
  // A failure in the last line of a log would lie beyond the edge.
  const begin = Math.min(Math.max(left, x(from)), tone === "bad" ? width - EDGE : width);
  const end = Math.min(width, x(to));
  if (x(to) < left || x(from) > width) return [];
  const size = Math.max(tone === "action" ? 3 : 2, end - begin);
  // Moments have their text beside them.
  const isMoment = tone === "action" || (tone === "fault" && size < 12);
  const room = (isMoment ? Math.min(next, width) - begin : size) - 8;
  const shown = fitting(text, Math.floor(room / LETTER));
  const place = { x: begin + (isMoment ? size + 3 : 4), y: y + 11.5 };
  return [
    element("rect", { x: begin, y, width: size, height: BAR, class: tone }, [tooltip(text)]),
    ...(shown === ""
      ? []
      : [label(shown, { ...place, class: isMoment ? "beside" : `on-${tone}` })]),
  ];
}

/** The text as far as there is room; "" if too little of it fits. */
function fitting(text: string, letters: number): string {
  if (text.length <= letters) return text;
  const [head = ""] = text.split(" in ", 1);
  if (head.length <= letters) return head;
  return letters < 8 ? "" : `${text.slice(0, letters - 1)}…`;
}

function axis({ start }: Incident, view: Range, x: Scale, height: number): Svg[] {
  const [left, right] = x.range();
  const ticks = timeTicks(view, start, Math.max(2, ((right ?? 0) - (left ?? 0)) / 90));
  return ticks.flatMap(({ at, text }) => {
    const place = x(at);
    const room = (text.length * LETTER) / 2;
    const middle = Math.min(Math.max(place, room), (right ?? 0) - room);
    return [
      element("line", { class: "grid", x1: place, x2: place, y1: 18, y2: height }),
      label(text, { class: "tick", x: middle, y: 12, "text-anchor": "middle" }),
    ];
  });
}

/** Numbers the moments of the story. Those at the same place share a sign. */
function marksOf(marks: readonly Mark[], x: Scale, [from, to]: Range, height: number): Svg[] {
  const groups: { place: number; first: number; last: number; seq: number }[] = [];
  marks.forEach(({ at, seq }, i) => {
    if (at < from || at > to) return;
    const last = groups.at(-1);
    if (last !== undefined && x(at) - last.place < 30) last.last = i + 1;
    else groups.push({ place: x(at), first: i + 1, last: i + 1, seq });
  });
  const end = x.range()[1] ?? 0;
  return groups.flatMap(({ first, last, place, seq }) => {
    const text = first === last ? String(first) : `${first}–${last}`;
    const size = text.length * 7 + 9;
    const left = Math.min(Math.max(0, place - size / 2), end - size);
    return [
      element("line", { class: "mark", x1: place, x2: place, y1: 34, y2: height }),
      element("a", { href: `#${seq}`, tabindex: -1 }, [
        element("rect", { class: "mark", x: left, y: 18, width: size, height: 17, rx: 8 }),
        label(text, { class: "mark", x: left + size / 2, y: 30.5, "text-anchor": "middle" }),
      ]),
    ];
  });
}

/** Patterns, so that black and white prints show what colours say. */
export const HATCHES = element("defs", {}, [
  hatch("hatch-down", "M0 0L6 6M6 0L0 6", "var(--down)", "var(--down-line)"),
  hatch("hatch-rebooting", "M-1 1L1 -1M0 6L6 0M5 7L7 5", "var(--rebooting)", "var(--ink)"),
  hatch("hatch-stopped", "M0 3H6", "var(--panel)", "var(--faint)"),
  hatch("hatch-many", "M3 0V6", "var(--panel)", "var(--faint)"),
]);

function hatch(id: string, d: string, ground: string, line: string): Svg {
  return element("pattern", { id, width: 6, height: 6, patternUnits: "userSpaceOnUse" }, [
    element("rect", { width: 6, height: 6, style: `fill:${ground}` }),
    element("path", { d, style: `stroke:${line};stroke-width:1;fill:none` }),
  ]);
}
