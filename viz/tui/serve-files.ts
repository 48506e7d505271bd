import { EMPTY, filter, map, Observable, type Subscription, startWith, switchMap } from "rxjs";
import type { Timeline } from "../analysis/timeline/index.js";
import type { LogFiles } from "./log-files.js";
import type { PagerAction } from "./pager.js";
import { changedPlaces } from "./patterns.js";
import type { Player } from "./player.js";
import type { Action } from "./state.js";
import type { Pager, UiState } from "./ui-state.js";

/** Lines on each side of the selected one that must be at hand: more than a screen, and fewer than an excerpt has. */
const MARGIN = 200;

/** Reads the lines and runs the searches that a player waits for. A new need cancels the work for the last one. */
export function serveFiles(player: Player, files: LogFiles): Subscription {
  let running: Need | null = null;
  const serve = (need: Need | null): Observable<Action> => {
    running = need;
    if (need === null) return EMPTY;
    return new Observable((replies) => {
      const abort = new AbortController();
      void replyTo(need, files, player.timeline, abort.signal).then((action) => {
        if (!replies.closed) running = null;
        replies.next(action);
      });
      return () => abort.abort();
    });
  };
  return player.changes
    .pipe(
      startWith(null),
      map(() => needOf(player.ui)),
      filter((need) => running === null || need === null || !covers(running, need)),
      switchMap(serve),
    )
    .subscribe((action) => player.dispatch(action));
}

type Need = RegExp | Pager | "counts";

function needOf({ pager, patterns }: UiState): Need | null {
  const counted = patterns.isOpen ? patterns.rows : patterns.errors;
  if (pager === null) return counted === null || patterns.isStale ? "counts" : null;
  const { search, excerpt, line } = pager;
  if (search?.hits === null) return search.pattern;
  if (pager.around !== undefined) return excerpt === null ? pager : null;
  if (excerpt === null || excerpt.first > Math.max(1, line - MARGIN)) return pager;
  const last = excerpt.first + excerpt.lines.length - 1;
  return line + (excerpt.reachesEnd ? 0 : MARGIN) > last ? pager : null;
}

const isPager = (need: Need): need is Pager => need !== "counts" && !(need instanceof RegExp);

function covers(running: Need, need: Need): boolean {
  if (!isPager(running) || !isPager(need)) return running === need;
  if ((running.around ?? need.around) !== undefined)
    return (["around", "words", "only"] as const).every((key) => running[key] === need[key]);
  return running.file === need.file && Math.abs(running.line - need.line) < 2 * MARGIN;
}

async function replyTo(
  need: Need,
  files: LogFiles,
  timeline: Timeline,
  signal: AbortSignal,
): Promise<Action> {
  try {
    if (need !== "counts") return { kind: "pager", action: await readFor(need, files, signal) };
    const patterns = await files.count(timeline.duration, changedPlaces(timeline), signal);
    return { kind: "patterns", action: { kind: "counted", patterns } };
  } catch (error) {
    const problem = error instanceof Error ? error.message : String(error);
    if (need === "counts") return { kind: "patterns", action: { kind: "failed", problem } };
    return {
      kind: "pager",
      action: { kind: isPager(need) ? "read-failed" : "search-failed", problem },
    };
  }
}

async function readFor(
  need: RegExp | Pager,
  files: LogFiles,
  signal: AbortSignal,
): Promise<PagerAction> {
  if (need instanceof RegExp) return { kind: "found", hits: await files.search(need, signal) };
  return need.around !== undefined
    ? { kind: "merged", merged: await files.merge(need.around, signal, need) }
    : { kind: "read", excerpt: await files.read(need, signal) };
}
