import { createGenerator, type Generator, nextBelow, pick } from "../../core/kernel/index.js";
import { NESTS } from "./mutate.js";

/** Makes a text of about the given number of characters. */
export type Growing = (sizeChars: number) => string;

/**
 * Ways to grow a text by repeating a part of it. When the repetitions double, a parser that needs more than linear time
 * shows it.
 */
export function growing(text: string, seed: number, stream: string): Growing {
  const shape = pick(createGenerator(seed, stream), SHAPES);
  return (sizeChars) => {
    // The same seed for every size, so that only the number of repetitions differs.
    const g = createGenerator(seed, `${stream}:shape`);
    const { head, piece, tail } = shape(text, g);
    const pieces: string[] = [];
    for (let length = head.length; length < sizeChars || pieces.length === 0;) {
      const next = piece(pieces.length);
      pieces.push(next);
      length += Math.max(1, next.length);
    }
    return head + pieces.join("") + tail(pieces.length);
  };
}

interface Shape {
  readonly head: string;
  readonly piece: (index: number) => string;
  readonly tail: (pieces: number) => string;
}

const SHAPES: readonly ((text: string, g: Generator) => Shape)[] = [
  repeatedPiece,
  repeatedLines,
  numberedLines,
  numberedLines,
  nested,
];

/** Repeats a piece of the text, of one character or more. */
function repeatedPiece(text: string, g: Generator): Shape {
  const from = nextBelow(g, text.length + 1);
  const length = 1 + nextBelow(g, nextBelow(g, 2) === 0 ? 4 : 120);
  const piece = text.slice(from, from + length) || "x";
  const tail = nextBelow(g, 2) === 0 ? text.slice(from) : "";
  return { head: text.slice(0, from), piece: () => piece, tail: () => tail };
}

/** Repeats whole lines, such as a key that is given many times. */
function repeatedLines(text: string, g: Generator): Shape {
  const { head, lines, tail } = someLines(text, g);
  return { head, piece: () => lines, tail: () => tail };
}

/** Repeats whole lines with a different number each time, for many keys and names. */
function numberedLines(text: string, g: Generator): Shape {
  const { head, lines, tail } = someLines(text, g);
  const words = [...lines.matchAll(/[A-Za-z0-9]+/g)];
  const word = words[nextBelow(g, Math.max(1, words.length))];
  const at = word === undefined ? 0 : word.index + word[0].length;
  const piece = (index: number): string => lines.slice(0, at) + index + lines.slice(at);
  return { head, piece, tail: () => tail };
}

/** Nests brackets or indentation more deeply. */
function nested(text: string, g: Generator): Shape {
  const from = nextBelow(g, text.length + 1);
  const [open, close] = pick(g, NESTS);
  const shut = nextBelow(g, 2) === 0 ? close : "";
  const tail = (pieces: number): string => shut.repeat(pieces) + text.slice(from);
  return { head: text.slice(0, from), piece: () => open, tail };
}

function someLines(text: string, g: Generator): { head: string; lines: string; tail: string } {
  const all = text.split("\n");
  const from = nextBelow(g, all.length);
  const until = from + 1 + (nextBelow(g, 3) === 0 ? nextBelow(g, 4) : 0);
  const join = (lines: readonly string[]): string => lines.map((line) => `${line}\n`).join("");
  return {
    head: join(all.slice(0, from)),
    lines: join(all.slice(from, until)),
    tail: nextBelow(g, 2) === 0 ? join(all.slice(until)) : "",
  };
}

/** First sizes of a text, in characters. If one parses too fast to be measured, the next size is used. */
const SIZES = [8 * 1024, 32 * 1024, 128 * 1024];
/** Shortest time that can be measured well, in ms. */
const LONG_ENOUGH_MS = 8;
/** A doubled text that takes more than this factor longer is suspicious: 2 is linear, 4 is quadratic. */
const STEEP = 2.6;
/**
 * Number of suspicious doublings in a row that count as a failure. Linear parsers can have two or three, when data outgrows
 * the CPU caches or objects move to the old generation.
 */
const DOUBLINGS = 4;
/** Stop doubling when a text takes this long, in ms. */
const ENOUGH_MS = 10_000;

/**
 * Measures how the time of a parser grows with its input. Returns null if it grows linearly, or else the measurements.
 * Repeats a measurement carefully only if the first one is suspicious.
 */
export function superlinear(text: Growing, timeMs: (text: string) => number): string | null {
  for (const size of SIZES) {
    const first = timeMs(text(size));
    if (first < LONG_ENOUGH_MS) continue;
    // The first run also compiles the code, which makes later ones faster, never slower.
    if (timeMs(text(size * 4)) < STEEP ** 2 * Math.min(first, timeMs(text(size)))) return null;
    return steepFrom(size, text, timeMs);
  }
  return null;
}

/** Takes the fastest of three runs per size, because disturbances only ever make a run slower. */
function steepFrom(from: number, text: Growing, timeMs: (text: string) => number): string | null {
  const shown: string[] = [];
  let before = 0;
  for (let size = from; size <= from * 2 ** DOUBLINGS && before < ENOUGH_MS; size *= 2) {
    const input = text(size);
    const ms = Math.min(timeMs(input), timeMs(input), timeMs(input));
    if (ms < before * STEEP) return null;
    before = Math.max(ms, 1);
    shown.push(`${size / 1024} KiB ${ms.toFixed(1)} ms`);
  }
  return `time grows faster than the text: ${shown.join(", ")}`;
}
