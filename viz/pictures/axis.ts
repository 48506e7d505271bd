import { type ScaleLinear, scaleLinear } from "d3";
import { type Micros, SECOND } from "../../core/kernel/index.js";
import type { Span } from "../timeline/index.js";

/** Converts times to pixels. */
export type TimeScale = ScaleLinear<number, number>;

export function timeScale(duration: Micros, left: number, right: number): TimeScale {
  return scaleLinear()
    .domain([0, Math.max(1, duration)])
    .range([left, right]);
}

const STEPS: readonly number[] = [
  1_000,
  2_000,
  5_000,
  10_000,
  20_000,
  50_000,
  100_000,
  200_000,
  500_000,
  ...[1, 2, 5, 10, 15, 30, 60, 120, 300, 600, 900, 1800, 3600, 7200, 10_800, 21_600, 43_200].map(
    (seconds) => seconds * SECOND,
  ),
  ...[1, 2, 7, 14, 30, 90, 365].map((days) => days * 86_400 * SECOND),
];

/** About `count` round times to label. */
export function timeTicks(duration: Micros, count: number): Micros[] {
  const step = STEPS.find((candidate) => duration / candidate <= count) ?? STEPS.at(-1) ?? SECOND;
  const ticks: Micros[] = [];
  for (let at = 0; at <= duration && ticks.length < 200; at += step) ticks.push(at);
  return ticks;
}

/** Formats a time as short as the axis allows: `0`, `250 ms`, `1:30`, `2:05:00`, `3 d`. */
export function tickLabel(at: Micros): string {
  if (at === 0) return "0";
  if (at < SECOND) return `${Math.round(at / 1000)} ms`;
  const seconds = at / SECOND;
  if (seconds < 60) return `${seconds} s`;
  const whole = Math.floor(seconds);
  const hours = Math.floor(whole / 3600);
  const two = (value: number): string => String(value).padStart(2, "0");
  if (hours === 0) return `${Math.floor(whole / 60)}:${two(whole % 60)}`;
  if (hours % 24 === 0 && whole % 3600 === 0) return `${hours / 24} d`;
  return `${hours}:${two(Math.floor(whole / 60) % 60)}:${two(whole % 60)}`;
}

/** A period in pixels. */
export interface Stretch<S> {
  readonly span: S;
  readonly x: number;
  readonly width: number;
}

const WIDTH_MIN = 0.8;

/**
 * Converts periods to pixels. The result has few more items than the lane has pixels: of periods narrower
 * than a pixel, only the first of each appearance is kept per pixel, and widened so that it can be seen.
 */
export function stretches<S extends Span>(
  spans: readonly S[],
  scale: TimeScale,
  end: Micros,
  lookOf: (span: S) => string,
): Stretch<S>[] {
  const drawn: Stretch<S>[] = [];
  const tiny = new Map<string, number>();
  for (const span of spans) {
    const x = scale(span.from);
    const width = scale(span.to ?? end) - x;
    if (width >= WIDTH_MIN) {
      drawn.push({ span, x, width });
      continue;
    }
    const look = lookOf(span);
    const pixel = Math.floor(x);
    if (tiny.get(look) === pixel) continue;
    tiny.set(look, pixel);
    drawn.push({ span, x, width: WIDTH_MIN });
  }
  return drawn;
}

/** Assigns rows to periods so that those in one row do not overlap. Each gets the first free row. */
export function pack<S>(
  items: readonly Stretch<S>[],
  gap: number,
): { readonly item: Stretch<S>; readonly row: number }[] {
  const ends: number[] = [];
  return [...items]
    .sort((a, b) => a.x - b.x)
    .map((item) => {
      const free = ends.findIndex((end) => end + gap <= item.x);
      const row = free < 0 ? ends.length : free;
      ends[row] = item.x + item.width;
      return { item, row };
    });
}
