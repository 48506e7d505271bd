import type { Micros } from "../../../kernel/index.js";
import { compareInstants, type Instant, microsOf } from "./instant.js";
import type { WaveStart } from "./manifest.js";

/** Hosts have seeds from 0 to 2047. The updater accepts 2048 too, and ignores waves above it. */
export const SEED_MAX = 2048;

/** The wave that a host belongs to. */
export type Wave =
  /** Before the first wave. It has no start, so these hosts update immediately. */
  | { readonly kind: "initial"; readonly end: Instant; readonly endSeed: number }
  | {
      readonly kind: "general";
      readonly start: Instant;
      readonly startSeed: number;
      readonly end: Instant;
      readonly endSeed: number;
    }
  | { readonly kind: "last"; readonly start: Instant; readonly startSeed: number };

/**
 * Returns the wave of a host, or null for an update without waves. A host whose seed is that of a
 * wave's start still belongs to the wave before it.
 *
 * @throws RangeError if the seed is above `SEED_MAX`, where the real updater crashes
 */
export function waveOf(waves: readonly WaveStart[], seed: number): Wave | null {
  if (seed > SEED_MAX) throw new RangeError(`a seed is at most ${SEED_MAX}, not ${seed}`);
  const start = waves.findLast((wave) => wave.seed < seed);
  const end = waves.find((wave) => wave.seed >= seed && wave.seed <= SEED_MAX);
  if (start === undefined) {
    return end === undefined ? null : { kind: "initial", end: end.at, endSeed: end.seed };
  }
  const began = { start: start.at, startSeed: start.seed };
  if (end === undefined) return { kind: "last", ...began };
  return { kind: "general", ...began, end: end.at, endSeed: end.seed };
}

/** `faithful` computes a host's place in a wave as the real updater does, `fixed` as it was meant. */
export type WaveProfile = "faithful" | "fixed";

/**
 * Returns the time since 1970 from which a host may install an update; null if it always may.
 *
 * The updater multiplies the time for each seed by the host's seed, not by its distance from the
 * wave's first seed. Most hosts of later waves therefore update at the wave's end, all at the same
 * moment. In the `fixed` profile they are spread over the wave.
 */
export function readyFrom(
  waves: readonly WaveStart[],
  seed: number,
  profile: WaveProfile = "faithful",
): Micros | null {
  const wave = waveOf(waves, seed);
  if (wave === null || wave.kind === "initial") return null;
  if (wave.kind === "last") return microsOf(wave.start);
  const { start, startSeed, end, endSeed } = wave;
  if (compareInstants(end, start) <= 0) return microsOf(end);
  const steps = profile === "fixed" ? seed - startSeed : seed;
  const target = nanosOf(start) + nanosPerSeed(start, end, endSeed - startSeed) * BigInt(steps);
  const ready = target < nanosOf(end) ? target : nanosOf(end);
  return Number(ready / 1_000n) + (ready % 1_000n > 0n ? 1 : 0);
}

const SECOND_NANOS = 1_000_000_000n;

function nanosOf({ seconds, nanos }: Instant): bigint {
  return BigInt(seconds) * SECOND_NANOS + BigInt(nanos);
}

/** Divides as chrono does: seconds and nanoseconds are rounded down separately. */
function nanosPerSeed(start: Instant, end: Instant, seeds: number): bigint {
  const duration = nanosOf(end) - nanosOf(start);
  const [seconds, nanos] = [duration / SECOND_NANOS, duration % SECOND_NANOS];
  return (seconds * SECOND_NANOS) / BigInt(seeds) + nanos / BigInt(seeds);
}
