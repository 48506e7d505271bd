import type { Wave } from "../../models/update/index.js";
import { exactDuration } from "../../text/words/index.js";

/** A wave that is out of order. */
export interface WaveProblem {
  /** Counts from 0. */
  readonly index: number;
  readonly field: "at" | "share";
  readonly sentence: string;
}

const percent = (ppm: number): string => `${ppm / 10_000} %`;

/** Finds the first wave that begins before an earlier one, or has a smaller share. Shares of named hosts are not compared. */
export function waveProblemOf(waves: readonly Wave[]): WaveProblem | null {
  for (const [index, { at, share, machines }] of waves.entries()) {
    const before = waves[index - 1];
    if (before !== undefined && at < before.at) {
      const sentence = `Wave ${index + 1} begins after ${exactDuration(at)}, but wave ${index} only after ${exactDuration(before.at)}. Put the waves in the order of their times.`;
      return { index, field: "at", sentence };
    }
    const wider = waves
      .slice(0, index)
      .findLast((earlier) => earlier.machines === undefined && earlier.share > share);
    if (machines === undefined && wider !== undefined) {
      const sentence = `Wave ${index + 1} is for ${percent(share)} of the hosts, but wave ${waves.indexOf(wider) + 1} is for ${percent(wider.share)} already. A share includes the hosts of earlier waves, so it cannot fall.`;
      return { index, field: "share", sentence };
    }
  }
  return null;
}
