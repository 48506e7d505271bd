import { DAY, HOUR, MINUTE, type Micros } from "../../core/kernel/index.js";
import { roughDuration } from "../../core/view/index.js";
import type { Svg } from "../pictures/index.js";
import { date } from "./date.js";
import { type Html, plain, tag } from "./html.js";

/** Width of a plot in the units of its SVG. The browser stretches it to the page, but not its labels and lines. */
export const PLOT_WIDTH = 1000;

/** A label at an axis. `at` is its place from 0 to 1, from the left or the bottom. */
export interface Tick {
  readonly at: number;
  readonly text: Html;
}

export interface PlotOptions {
  /** What the picture shows, for those who can't see it. */
  readonly title: string;
  /** In pixels, and in the units of the SVG. */
  readonly height: number;
  readonly across: readonly Tick[];
  readonly up: readonly Tick[];
  /** Where the time axis ends, in µs. Absent if the axis is not the page's time. */
  readonly end?: Micros;
}

/** Creates a picture with axes that is as wide as the page. */
export function plot({ across, end, height, title, up }: PlotOptions, marks: readonly Svg[]): Html {
  const size = `0 0 ${PLOT_WIDTH} ${height}`;
  const head = { viewBox: size, preserveAspectRatio: "none", role: "img", "aria-label": title };
  const style = `height:${height}px`;
  return tag(
    "div",
    { class: "plot", style, "data-end": end === undefined ? undefined : String(end / 1_000_000) },
    ...up.map(({ at, text }) => tag("i", { class: "up", style: `bottom:${percent(at)}` }, text)),
    ...ticks(across),
    tag("svg", head, ...marks),
  );
}

/** Creates the labels of a horizontal axis. Narrow screens show every second one. */
export function ticks(across: readonly Tick[]): Html[] {
  return across.map(({ at, text }) => {
    // The last label stays inside the page.
    const name = at > 0.93 ? "across last" : "across";
    return tag("i", { class: name, style: `left:${percent(at)}` }, text);
  });
}

function percent(share: number): string {
  return `${Number((share * 100).toFixed(2))}%`;
}

const STEPS: readonly Micros[] = [
  ...[1, 2, 5, 10, 15, 30].map((minutes) => minutes * MINUTE),
  ...[1, 2, 3, 6, 12].map((hours) => hours * HOUR),
  ...[1, 2, 7, 14, 28, 56].map((days) => days * DAY),
];

const TICKS_MAX = 8;

/** Returns round times from 0 to `end`, with their dates if the time has a `start` (UTC, in µs since 1970). */
export function timeTicks(end: Micros, start: Micros | null): Tick[] {
  const step = STEPS.find((candidate) => end / candidate <= TICKS_MAX) ?? 56 * DAY;
  const found: Tick[] = [];
  for (let at = 0; at <= end; at += step) {
    const day = start === null ? "" : date(start + at, step < DAY ? "hour" : "day");
    found.push({ at: at / end, text: `${plain(tickText(at))}${day}` });
  }
  return found;
}

/** Writes a round time as short as possible. */
export function tickText(at: Micros): string {
  return at === 0 ? "0" : roughDuration(at);
}
