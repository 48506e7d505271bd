/** `orrery replay` of real logs: files, folders, archives and pipes. */
import { openSync } from "node:fs";
import { ReadStream } from "node:tty";
import type { Command } from "commander";
import type { Imported } from "../../../adapters/explain/import/index.js";
import { lineNotes } from "../../../adapters/explain/replay/index.js";
import type { LogHeader, Micros } from "../../../core/kernel/index.js";
import { type NoteBook, openReplay } from "../../../viz/tui/index.js";
import { isPipe } from "../../input/is-pipe.js";
import { openNotes, withNotedLines } from "../../input/open-notes.js";
import { askedIn, cutOf } from "../explain/moment.js";
import type { Place } from "../explain/place.js";
import { openSettledLogs, pathToShow, type RealLogFlags } from "../import/real-logs.js";
import { filesAt, followed, withAllLines } from "./rereadings.js";
import { spool } from "./spool.js";
import { logsUpTo, startAtTime } from "./start.js";

interface Asked {
  readonly shown: Parameters<typeof openReplay>[1];
  readonly place: Place;
  readonly hasScreen: boolean;
}

const NEEDS_TERMINAL = "error: option '-f, --follow' needs a terminal to follow real logs";

/** Resolves to false if the paths name no real logs. */
export async function replayRealLogs(
  given: readonly string[],
  command: Command,
  { shown, place, hasScreen }: Asked,
): Promise<boolean> {
  const flags = command.opts<RealLogFlags & { readonly follow?: true }>();
  const follows = flags.follow === true && hasScreen;
  // A pipe that is followed may never end.
  if (flags.follow === true && !hasScreen && given.some(isPipe)) command.error(NEEDS_TERMINAL);
  using spools = new DisposableStack();
  const paths = await Promise.all(
    given.map(async (path) =>
      follows && isPipe(path) ? spools.use(await spool(path)).path : path,
    ),
  );
  // A report has no cursor, so it ends at the time.
  const isCut = place.time !== null && !hasScreen;
  let whole: LogHeader | undefined;
  const until = (header: LogHeader): Micros => {
    whole = header;
    return cutOf(header, place);
  };
  const first = await openSettledLogs(paths, command, {
    ...askedIn(place),
    ...(isCut && { until }),
  });
  if (first === null) return false;
  if (flags.follow === true && !hasScreen) command.error(NEEDS_TERMINAL);
  const real = await withNotedLines(first.logs, paths, first.settled);
  const notes = openNotes(given, real);
  const keepsNotes = flags.redact !== true && !given.some(isPipe);
  const notesOf = ({ records }: Imported): NoteBook =>
    keepsNotes ? lineNotes(paths, records) : notes;
  const context = { paths, command, notesOf };
  const stdin = given.includes("-") ? keyboard() : null;
  await openReplay(isCut ? logsUpTo(real, whole ?? real.header, place) : real, {
    ...shown,
    ...startAtTime(whole ?? real.header, place),
    ...pathToShow(given, flags),
    notes,
    files: filesAt(paths, first),
    follows,
    rereadings: (signal) =>
      follows ? followed(context, signal) : withAllLines(first, context, signal),
    ...(stdin === null ? {} : { stdin }),
  });
  stdin?.destroy();
  return true;
}

/** The terminal, for keys when the logs came through standard input; null if there is none. */
function keyboard(): ReadStream | null {
  try {
    return process.stdout.isTTY ? new ReadStream(openSync("/dev/tty", "r")) : null;
  } catch {
    return null;
  }
}
