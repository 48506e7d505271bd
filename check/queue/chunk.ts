/** Consecutive seeds. */
export interface Range {
  readonly from: number;
  readonly seeds: number;
}

/** Consecutive seeds of a campaign, which one worker takes at a time. */
export interface Chunk extends Range {
  readonly campaign: string;
  /** The campaign's turn that handed out the chunk. Chunks of earlier turns are void. */
  readonly turn: number;
}

/** Reads the data of a job. Returns null if it is no chunk. */
export function chunkOf(data: unknown): Chunk | null {
  if (typeof data !== "object" || data === null) return null;
  const { campaign, turn, from, seeds } = data as { readonly [Key in keyof Chunk]?: unknown };
  if (typeof campaign !== "string" || typeof turn !== "number") return null;
  if (typeof from !== "number" || typeof seeds !== "number") return null;
  return { campaign, turn, from, seeds };
}

/** The time that a machine should need for a chunk: long beside the start of its threads, short if it is lost. */
const CHUNK_MS = 10_000;
const SEEDS = { first: 10, most: 5_000 };

/**
 * Returns how many seeds the next chunk gets.
 *
 * @param seedMs - mean time in which a machine judges a seed; null before the first verdict
 * @param left - seeds that are not handed out yet
 * @param workers - machines at work: the last chunks are smaller, so that all end at about the same time
 */
export function chunkSize(seedMs: number | null, left: number, workers: number): number {
  const size = seedMs === null ? SEEDS.first : CHUNK_MS / seedMs;
  const share = Math.ceil(left / (2 * Math.max(workers, 1)));
  return Math.max(Math.min(Math.round(size), share, SEEDS.most, left), 1);
}

/** Returns how many chunks a campaign has in the queue: enough for all workers, and few, so that campaigns alternate. */
export function chunksAhead(workers: number): number {
  return 2 * workers + 2;
}
