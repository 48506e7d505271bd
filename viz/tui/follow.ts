import { Subscription } from "rxjs";
import type { LogFiles } from "./log-files.js";
import { followLog, type LogTail } from "./log-tail.js";
import { keepNotes, type NoteBook } from "./note-book.js";
import type { Player } from "./player.js";
import { serveFiles } from "./serve-files.js";

interface Sources {
  readonly tail?: LogTail;
  readonly notes?: NoteBook;
  readonly files?: LogFiles | string;
}

/** Starts following the log, keeping notes and reading files. */
export function follow(player: Player, { tail, notes, files }: Sources): Subscription {
  const running = new Subscription();
  if (tail !== undefined) running.add(followLog(player.timeline, player, tail));
  if (notes !== undefined) running.add(keepNotes(player, notes));
  if (typeof files === "object") running.add(serveFiles(player, files));
  return running;
}
