import { Command } from "commander";
import { logTail } from "../../../adapters/explain/replay/index.js";
import { SEED_MAX } from "../../../adapters/files/input/index.js";
import { openReplay } from "../../../viz/tui/index.js";
import { wholeNumber } from "../../flags/option-table.js";
import { logInFolder } from "../../input/failure-folder.js";
import { fileKind } from "../../input/file-kind.js";
import { checkLog, openLogFile } from "../../input/open-log.js";
import { noNotes, openNotes } from "../../input/open-notes.js";
import { openServiceLog } from "../../input/open-service.js";
import { openTimeline } from "../../input/open-timeline.js";
import { openTrace } from "../../input/open-trace.js";
import { timelineOfScenario } from "../../input/run-scenario.js";
import { statusOf } from "../../output/index.js";
import { commandLine } from "../../terminal/invocation.js";
import { opening } from "../../terminal/opening.js";
import { parsePlace } from "../explain/place.js";
import { orStandardInput, type RealLogFlags, realLogOptions } from "../import/real-logs.js";
import { startOf } from "./address.js";
import { replayRealLogs } from "./real-replay.js";
import { shellKey } from "./shell-key.js";
import { startAtTime } from "./start.js";

/** `orrery replay FILE`: steps through a log in the terminal. */
export function replayCommand(): Command {
  const command = new Command("replay")
    .description("step through a log in the terminal; without a terminal, print its report")
    .argument(
      "[log...]",
      "a log, the folder of check --out, the data folder of an update service, a scenario to run first, or real logs: files, folders, archives, - for standard input; FILE#SEQ starts at a record, FILE@TIME at a time",
    )
    .option("-f, --follow", "show what is added to the log, to real logs or to a pipe")
    .option("--screen-reader", "print plain lines instead of drawing a screen")
    .option("-s, --seed <n>", "random seed for a scenario", wholeNumber(0, SEED_MAX));
  return realLogOptions(command)
    .addHelpText(
      "after",
      `
It shows the last lines of the logs while it reads them; q cancels. The replay then begins at
the cause of the worst problem, with a picture over time and the story.

Keys:
  ↑ ↓       go through the story; w shows it in other views too
  p         next problem; with shift the previous one
  s         runs of programs: a shell in the selected host at this moment
  0 z       show the picture; z switches between the problem and the whole log
  1 2 3 4   show hosts and units, raft, network, updates
  t         the lanes of the trace.jsonl beside the log, where c goes to the cause
  space     play or pause
  ← →       previous or next record; [ and ] on the selected host only
  g         go to a time or a record
  enter     real logs: open the file at the record's line
  e         real logs: next error; with shift the previous one
  /         filter the records; in a file, or if no record matches, search all lines
  a b       write a note, kept in LOG.notes.json; mark the record
  ?         all keys
  q         quit

INK_SCREEN_READER=true and TERM=dumb have the same effect as --screen-reader.

Examples:
  orrery replay run.orlog
  orrery replay logs/
  orrery replay "logs/@2026-03-02 14:03 CET"
  orrery replay first-light --seed 2
  orrery replay run.orlog#1426
  orrery replay --follow served.orlog
  journalctl -f -o json | orrery replay -f
  orrery replay run.orlog | less`,
    )
    .action(replay);
}

/** What the screen says first about a log that ends like this. */
const NOTICES = {
  ended: "",
  truncated: "the log has no end record: the run crashed, or still runs (see --follow)",
  damaged: "the log is damaged; this is the part before the damage",
} as const;

interface ReplayFlags extends RealLogFlags {
  readonly follow?: true;
  readonly screenReader?: true;
  readonly seed?: number;
}

async function replay(
  given: readonly string[],
  flags: ReplayFlags,
  command: Command,
): Promise<void> {
  const [address, ...others] = orStandardInput(given, command);
  const { path: named, start } = startOf(address);
  const place = parsePlace(address);
  const path = logInFolder(named);
  const paths = [path, ...others];
  const hasScreen =
    process.stdout.isTTY === true && (process.stdin.isTTY === true || paths.includes("-"));
  const shown = {
    commandLine,
    opening: opening(),
    ...(start === undefined ? {} : { start }),
    ...(flags.screenReader === true ? { lines: true } : {}),
  };
  const isScenario = others.length === 0 && mayBeScenario(path);
  if (flags.seed !== undefined && !isScenario)
    command.error("error: option '-s, --seed <n>' applies only to scenarios");
  const service = await openServiceLog(paths, command, start !== undefined);
  if (service !== null) {
    const timeline = service.timeline(null, start?.startsWith("#") ? Number(start.slice(1)) : null);
    const tail = flags.follow === true && { tail: service };
    await openReplay(
      { timeline },
      { ...shown, ...startAtTime(service.header, place), ...tail, path, notes: openNotes(paths) },
    );
    return;
  }
  if (await replayRealLogs(paths, command, { shown, place, hasScreen })) return;
  if (isScenario) {
    if (flags.follow === true) command.error("error: option '-f, --follow' applies only to logs");
    const timeline = await timelineOfScenario(path, flags.seed ?? 1, true);
    const notes = noNotes(
      `a scenario has no log; write one with ${commandLine("run", path, "--out", "FILE")}`,
    );
    await openReplay({ timeline }, { ...shown, notes });
    return;
  }
  const { timeline, status } = openTimeline(path);
  // Only a screen can show the part before the damage without passing it off as the whole.
  if (!hasScreen) checkLog(path, status);
  timeline.trace = openTrace(path, timeline);
  const follows = flags.follow === true && status?.kind === "truncated";
  const tail = follows ? logTail(openLogFile(path), status) : null;
  const notice = follows || status === null ? "" : NOTICES[status.kind];
  await openReplay(
    { timeline },
    {
      ...shown,
      ...startAtTime(timeline.header, place),
      path,
      notice,
      notes: openNotes(paths),
      ...(tail === null ? {} : { tail }),
      ...shellKey(path, timeline.header),
    },
  );
  const end = tail?.status ?? status;
  if (hasScreen && (tail === null || end?.kind === "damaged")) checkLog(path, end);
}

/** A path that leads to no file may name a scenario of the package. */
function mayBeScenario(path: string): boolean {
  const status = statusOf(path);
  return status === null ? path !== "-" : status.isFile() && fileKind(path) === "scenario";
}
