import { Subscription } from "rxjs";
import type { Timeline } from "../analysis/timeline/index.js";
import type { LogFiles } from "./log-files.js";
import { followLog, type LogTail } from "./log-tail.js";
import { keepNotes, type NoteBook } from "./note-book.js";
import type { Player } from "./player.js";
import { serveFiles } from "./serve-files.js";

/** Real logs as they are now, with their lines among the events. */
export interface Rereading {
  readonly timeline: Timeline;
  readonly notes: NoteBook;
  readonly files: LogFiles | string;
}

export interface Sources {
  /** Keeps notes. Without it, they are lost at the end. */
  readonly notes?: NoteBook;
  /** The rest of the log, if it is still being written. The replay then begins at the end, unless `start` is given. */
  readonly tail?: LogTail;
  /** The files that the log was imported from, or why they cannot be opened. */
  readonly files?: LogFiles | string;
  /** Later readings of these files. Each replaces the log, the notes and the files. */
  readonly rereadings?: (signal: AbortSignal) => AsyncIterable<Rereading>;
}

/** Starts following the log, keeping notes and reading files. */
export function follow(player: Player, sources: Sources): Subscription {
  const { tail, rereadings } = sources;
  const stop = new AbortController();
  let serving = serve(player, sources);
  const running = new Subscription(() => {
    stop.abort();
    serving.unsubscribe();
  });
  const reread = async (): Promise<void> => {
    for await (const reading of rereadings?.(stop.signal) ?? []) {
      if (running.closed) return;
      serving.unsubscribe();
      player.replace(reading.timeline, reading.notes.read());
      serving = serve(player, reading);
    }
  };
  reread().catch((error: Error) => player.dispatch({ kind: "unread", problem: error.message }));
  if (tail !== undefined) running.add(followLog(player.timeline, player, tail));
  return running;
}

function serve(player: Player, { notes, files }: Sources): Subscription {
  const serving = new Subscription();
  if (notes !== undefined) serving.add(keepNotes(player, notes));
  if (typeof files === "object") serving.add(serveFiles(player, files));
  return serving;
}
