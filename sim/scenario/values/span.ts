import { type Generator, nextBelow, nextBetween, nextUint32 } from "../../../core/kernel/index.js";

/** A range that includes both ends. A run draws a value from it; if both ends are equal, that value. */
export interface Span {
  readonly low: number;
  readonly high: number;
}

/** An integer of the span, both ends included; spans may be wider than 32 bits. */
export function drawFrom(generator: Generator, span: Span): number {
  const width = span.high - span.low + 1;
  if (width <= 1) return span.low;
  if (width <= 0x1_0000_0000) return span.low + nextBelow(generator, width);
  const share = (nextUint32(generator) * 0x20_0000 + (nextUint32(generator) >>> 11)) / 2 ** 53;
  return span.low + Math.floor(share * width);
}

/** Draws an integer from a range that includes both ends. Uses no randomness if both are equal. */
export function drawSpan(generator: Generator, span: Span): number {
  return span.low >= span.high ? span.low : nextBetween(generator, span.low, span.high);
}

/**
 * Draws from a range whose small values matter as much as its large ones: each doubling of the
 * lowest value is equally likely.
 */
export function drawScaled(generator: Generator, { low, high }: Span): number {
  const steps = [low];
  for (let step = Math.max(1, low) * 2; step < high; step *= 2) steps.push(step);
  const i = nextBelow(generator, steps.length);
  return drawFrom(generator, { low: steps[i] ?? low, high: (steps[i + 1] ?? high + 1) - 1 });
}
