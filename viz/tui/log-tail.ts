import { interval, type Subscription, takeWhile, tap } from "rxjs";
import type { LogRecord } from "../../core/kernel/index.js";
import type { Timeline } from "../analysis/timeline/index.js";
import { Findings } from "./findings.js";
import type { Player } from "./player.js";

/** The rest of a log that another program still writes. */
export interface LogTail {
  /** Returns records that were written since the last call, in order; it may leave some for the next call. */
  read(): readonly LogRecord[];
  /** True once nothing will follow: the log has its end record. */
  readonly isOver: boolean;
}

const READ_EVERY_MS = 200;
/** Finding problems again may take this part of the time. */
const SEARCH_SHARE = 0.05;
const SEARCH_EVERY_MS = 1_000;

/** Adds the records of a growing log to the timeline of a player. */
export function followLog(timeline: Timeline, player: Player, tail: LogTail): Subscription {
  let searchAt = 0;
  let hasNew = false;
  const read = (): void => {
    const records = tail.read();
    for (const record of records) timeline.append(record);
    hasNew ||= records.length > 0;
    const { isOver } = tail;
    const began = performance.now();
    if (hasNew && (isOver || began >= searchAt)) {
      Findings.of(timeline).refresh();
      player.dispatch({ kind: "grown", isOver });
      hasNew = false;
      const took = performance.now() - began;
      searchAt = began + Math.max(SEARCH_EVERY_MS, took / SEARCH_SHARE);
    } else if (records.length > 0 || isOver) player.dispatch({ kind: "grown", isOver });
  };
  return interval(READ_EVERY_MS)
    .pipe(
      tap(read),
      takeWhile(() => !tail.isOver),
    )
    .subscribe();
}
