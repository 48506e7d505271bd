import { MINUTE, type Micros, SECOND } from "../../../../core/kernel/index.js";
import { LOST } from "../changes/index.js";
import type { Node, Sample } from "./nodes.js";

const BEGINS = /\b(?:starting(?! shut)|start-?up|booting)\b/i;
const VERSION = /(?<![\d.<])v?\d+\.\d+\.\d+(?!\.?\d)|\bversion\W{1,4}v?\d+\.\d/i;
const PROCESS = /\bpid\W{1,3}\d/i;
const LISTENS =
  /(?<!\b(?:stop|shut|clos|delet).{0,40})\blisten(?:ing|er)|\b(?:bound|bind|binding) (?:to|on)\b|\bready (?:to|for)\b|\bis ready|(?:waiting for|accepting)(?: \w+)? connections|started \w+ server|\b(?:serving|start(?:ed|ing)?\b.{0,60}\bserver)\b.{0,20} (?:at|on) \S*:\d{2,5}\b|startup complete/i;

export const FAREWELL =
  /\bSIG(?:TERM|INT)\b|\b(?:caught|received|got|by a|trapped)\W.{0,20}signal\b(?!.{0,20}(?:hup|hangup|usr|segv|abrt|\b(?:1|6|11)\b))|\b(?:normal|graceful|initiating|request(?:ed|ing)) shut ?down|shut ?down (?:is )?complete|exiting normally|^(?:\S+ )?shutting down\W*$|^stopp(?:ing|ed)\W*$/i;

/** A start shows itself within so many samples, and this time. */
const OPENING = { samples: 40, time: 15 * SECOND };

/** So many templates of a start are compared, and this share of them must repeat. */
const HEAD = { shapes: 10, share: 0.7 };

/** A server listens within this time of its start. */
export const LISTENS_MAX: Micros = 3 * MINUTE;

/** A start-up ends after `quiet` without a new kind of line, since a first election may wait that long, or `max` after the last node listens. */
const SETTLING = { quiet: 10 * SECOND, max: 40 * SECOND };

/** Where a life begins. */
export interface Start {
  /** Its place among the samples of its node. */
  readonly index: number;
  /** Its first line with a time. A banner has none. */
  readonly first: Sample;
  /** When it listened, or else when it began. */
  readonly ready: Micros;
  /** Only the word "starting" shows it, which a job writes too. */
  readonly isVague: boolean;
}

function openingAt(samples: readonly Sample[], index: number): Sample[] {
  const next = samples.slice(index, index + OPENING.samples);
  const end = (next.find(({ hasTime }) => hasTime)?.at ?? 0) + OPENING.time;
  const late = next.findIndex(({ hasTime, at }) => hasTime && at > end);
  return late < 0 ? next : next.slice(0, late);
}

const shapesOf = (samples: readonly Sample[]): number[] =>
  [...new Set(samples.map(({ shape }) => shape))].slice(0, HEAD.shapes);

/** A program says that it starts, with its process, or with its version there or just below. */
function isBanner({ text, run }: Sample, index: number, samples: readonly Sample[]): boolean {
  if (!BEGINS.test(text)) return false;
  const near = samples.slice(index, index + 2);
  return PROCESS.test(run.entry.original) || near.some((one) => VERSION.test(one.text));
}

/** Whether some lines have a banner, or begin something and listen. */
export function looksLikeStart(opening: readonly Sample[]): boolean {
  const has = (words: RegExp): boolean => opening.some(({ text }) => words.test(text));
  return opening.some(isBanner) || (has(LISTENS) && (has(BEGINS) || has(VERSION)));
}

/** The first templates of a node, if its log begins with a start. */
export function headOf({ samples }: Node): number[] | null {
  const opening = openingAt(samples, 0);
  const isStop = opening.slice(0, 3).some(({ text }) => FAREWELL.test(text));
  return looksLikeStart(opening) && !isStop ? shapesOf(opening) : null;
}

/** Whether a log begins with as many kinds of lines as a start has, and not with a loss or a farewell. Its banner may be one that is not recognised. */
export function mayBeginWithStart({ samples }: Node): boolean {
  const opening = openingAt(samples, 0);
  const isCalm = !opening
    .slice(0, HEAD.shapes)
    .some(({ text }) => LOST.test(text) || FAREWELL.test(text));
  return isCalm && shapesOf(opening).length === HEAD.shapes;
}

function repeats(head: readonly number[], samples: readonly Sample[], index: number): boolean {
  if (!head.slice(0, 3).includes((samples[index] as Sample).shape)) return false;
  const opening = openingAt(samples, index);
  const found = head.filter((shape) => opening.some((sample) => sample.shape === shape));
  return found.length >= Math.max(2, HEAD.share * head.length);
}

/** The first of the lines that lead up to a banner without a pause; -1 if there is no pause, because then the process was running. */
function pauseBefore(samples: readonly Sample[], banner: number): number {
  for (let i = banner; i > Math.max(0, banner - OPENING.samples); i--) {
    const first = samples.slice(i, i + OPENING.samples).find(({ hasTime }) => hasTime);
    if (first !== undefined && first.at - (samples[i - 1] as Sample).at >= SECOND) {
      const isUntimed = (sample: Sample | undefined): boolean => sample?.hasTime === false;
      while (isUntimed(samples[i - 1]) && isUntimed(samples[i])) i--;
      return i;
    }
  }
  return -1;
}

/**
 * The starts of a node, in order: where a head repeats, or without any head, where a banner leads to listening.
 *
 * @param heads - those of the node and its peers
 */
export function startsOf(node: Node, heads: readonly (readonly number[])[]): Start[] {
  const { samples } = node;
  const starts: Start[] = [];
  const add = (index: number, isVague: boolean, mustListen: boolean): void => {
    const first = samples.slice(index).find(({ hasTime }) => hasTime);
    const previous = starts.at(-1);
    if (first === undefined || (previous && first.at < previous.first.at + OPENING.time)) return;
    const listens = samples
      .slice(index)
      .find(({ at, text }) => at >= first.at && at < first.at + LISTENS_MAX && LISTENS.test(text));
    if (listens || !mustListen)
      starts.push({ index, first, ready: (listens ?? first).at, isVague });
  };
  if (headOf(node) !== null) add(0, false, false);
  const vague = /\bstarting\W*$/i.test(samples[0]?.text ?? "") && shapesOf(openingAt(samples, 0));
  for (const [i, sample] of samples.entries()) {
    if (heads.length > 0) {
      const isRepeat = heads.some((head) => repeats(head, samples, i));
      if (isRepeat && looksLikeStart(openingAt(samples, i))) add(i, false, false);
    } else if (isBanner(sample, i, samples)) {
      const index = pauseBefore(samples, i);
      const isLong = index >= 0 && shapesOf(openingAt(samples, index)).length === HEAD.shapes;
      if (isLong) add(index, false, true);
    } else if (i > 0 && vague && repeats(vague, samples, i)) add(i, true, false);
  }
  return starts;
}

/** When a start-up is over: after `ready`, once none of the nodes has written a new kind of line for a while. */
export function settledAfter(began: Micros, ready: Micros, nodes: readonly Node[]): Micros {
  const news = nodes.flatMap(({ samples }) => {
    const since = samples.filter(({ at }) => at >= began && at < ready + SETTLING.max);
    return [...Map.groupBy(since, ({ shape }) => shape).values()].map(([first]) => first?.at ?? 0);
  });
  let settled = ready;
  for (const at of news.sort((a, b) => a - b))
    if (at > settled && at < settled + SETTLING.quiet) settled = at;
  return settled;
}
