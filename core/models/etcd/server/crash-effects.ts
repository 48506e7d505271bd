import { MILLISECOND, type Micros } from "../../../kernel/index.js";
import type { LogIndex } from "../../raft/index.js";
import { rowsSince } from "../mvcc/index.js";
import type { CrashEffect } from "../storage/index.js";
import { applierFor } from "../storage/index.js";
import type { EtcdState, Running } from "./state.js";

/** How often etcd's backend commits (its batch interval). It also commits after 10,000 writes. */
export const COMMIT_INTERVAL: Micros = 100 * MILLISECOND;

/** Records that an entry of the v3 API was applied. */
export function recordWrite(state: EtcdState, run: Running, index: LogIndex, now: Micros): void {
  const { indexBeforeData, defragLosesData } = state.config.bugs;
  if (!indexBeforeData && !defragLosesData) return;
  const { entries } = run.recentWrites;
  entries.push({ index, at: now });
  const old = entries.findIndex(({ at }) => at > now - 2 * COMMIT_INTERVAL);
  if (old > 0) entries.splice(0, old);
}

/** Records a compaction that left no row of the newest revision. */
export function recordCompaction(run: Running, index: LogIndex, now: Micros): void {
  const { mvcc } = run.stores;
  const hasNewest = rowsSince(mvcc, mvcc.revision).length > 0;
  run.recentWrites.emptied = hasNewest ? null : { index, at: now };
}

/** What the end of a process does to the database if the member has a bug; a crash does more than a stop. */
export function crashEffectsOf(
  state: EtcdState,
  run: Running,
  crashed: boolean,
  now: Micros,
): CrashEffect[] {
  const { bugs } = state.config;
  const { entries, defragmentedAt, emptied } = run.recentWrites;
  const crashEffects: CrashEffect[] = [];
  const lose = (index: LogIndex): void => {
    crashEffects.push({ index, outcome: "entry-lost" });
  };
  const isFresh = (at: Micros): boolean => now - at < COMMIT_INTERVAL;
  const last = entries.at(-1);
  if (crashed && bugs.indexBeforeData && last !== undefined && isFresh(last.at)) lose(last.index);
  if (crashed && bugs.defragLosesData && defragmentedAt !== null && isFresh(defragmentedAt)) {
    const wasOpen = (at: Micros): boolean =>
      at <= defragmentedAt && defragmentedAt - at < COMMIT_INTERVAL;
    for (const { index, at } of entries) if (wasOpen(at)) lose(index);
  }
  if (crashed && bugs.compactionUnfinished && emptied !== null && isFresh(emptied.at)) {
    crashEffects.push({ index: run.stores.applied.index, outcome: "revision-back" });
  }
  if (!run.applier.checks) {
    crashEffects.push({ index: run.stores.applied.index, outcome: "checks-back" });
  }
  return crashEffects;
}

/** Whether a crash lost the entry. */
export function isLost(state: EtcdState, index: LogIndex): boolean {
  return state.disk.durable.crashEffects.some(
    (effect) => effect.index === index && effect.outcome === "entry-lost",
  );
}

/** Applies the effects that followed an entry when it was applied for the first time. */
export function replayCrashEffects(state: EtcdState, run: Running, index: LogIndex): void {
  for (const effect of state.disk.durable.crashEffects) {
    if (effect.index !== index) continue;
    if (effect.outcome === "checks-back") run.applier = applierFor(run.stores.alarms);
    if (effect.outcome === "revision-back") {
      const { mvcc } = run.stores;
      mvcc.revision = Math.max(1, rowsSince(mvcc, 0).at(-1)?.main ?? 0);
      mvcc.compactRevision = Math.min(mvcc.compactRevision, mvcc.revision);
    }
  }
}
