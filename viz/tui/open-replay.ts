import type { LogHeader, LogRecord, Micros } from "../../core/kernel/index.js";
import { counted } from "../../core/view/index.js";
import { clockOf, Timeline } from "../analysis/timeline/index.js";
import { formatReport, reportOf } from "../report/index.js";
import { changeUi } from "./draft.js";
import { Findings } from "./findings.js";
import { follow, type Sources } from "./follow.js";
import { selectedHost } from "./moves.js";
import type { Player } from "./player.js";
import { showLines } from "./show-lines.js";
import type { Opening } from "./show-opening.js";
import { initialUi, type UiState } from "./state.js";
import { chooseWorst, opensWithDaemons, usualPanel } from "./story-steps.js";
import { traceViewOf } from "./trace-view.js";
import { wantsColour, wantsLines } from "./wishes.js";

/** The log to show: its header and records, or an existing timeline. */
export type ReplayLog =
  | { readonly header: LogHeader; readonly records: Iterable<LogRecord> }
  | { readonly timeline: Timeline };

export interface ReplayOptions extends Sources {
  /** Whether the rereadings go on as the files grow. The replay then begins as with a `tail`. */
  readonly follows?: boolean;
  /** Path of the log, shown in the report. */
  readonly path?: string;
  /** Formats a command that users can copy from the report. Default: `orrery WORDS…`. */
  readonly commandLine?: (...words: readonly string[]) => string;
  /** Where to start: `#seq`, `@12.5s` or `50%`. Default: the cause of the worst problem, else the end. */
  readonly start?: string;
  /** What the user should know about the log, such as that it was cut. Shown until the first key. */
  readonly notice?: string;
  /**
   * Print lines instead of drawing a screen, for screen readers. By default INK_SCREEN_READER=true and TERM=dumb
   * choose this.
   */
  readonly lines?: boolean;
  readonly stdin?: NodeJS.ReadStream;
  readonly stdout?: NodeJS.WriteStream;
  /** Use colour or not. By default NO_COLOR, FORCE_COLOR and the terminal decide. */
  readonly colour?: boolean;
  /** The screen that was drawn during the reading. It stays until the first record is chosen. */
  readonly opening?: Opening | null;
  /** Runs a shell on the terminal, in a host at a time of the run. Returns what the screen should say afterwards. */
  readonly shell?: (host: string, at: Micros) => Promise<string>;
}

/**
 * Shows a log on the terminal. Resolves when the user quits. If input or output is not a terminal, it
 * prints the report instead.
 *
 * To draw a screen, it sets `CI=false` for this process before it loads ink, which otherwise draws nothing in CI.
 *
 * @throws errors of drawing, after the terminal was restored
 */
export async function openReplay(log: ReplayLog, options: ReplayOptions): Promise<void> {
  const { files, opening } = options;
  opening?.progress("all");
  const timeline = "timeline" in log ? log.timeline : Timeline.of(log.header, log.records);
  const { trace } = timeline;
  const stdin = options.stdin ?? process.stdin;
  const stdout = options.stdout ?? process.stdout;
  const colour = options.colour ?? wantsColour(stdout);
  if (!stdin.isTTY || !stdout.isTTY) {
    const { path, commandLine, notes } = options;
    const report = reportOf(timeline, {
      notes: notes?.all?.() ?? notes?.read() ?? [],
      ...(path === undefined ? {} : { path }),
      ...(commandLine === undefined ? {} : { commandLine }),
    });
    stdout.write(formatReport(report, { colour, time: clockOf(timeline.header).format }));
    return;
  }
  const hasLines = options.lines ?? wantsLines();
  const show = hasLines ? showLines : await loadScreen();
  const first: UiState = {
    ...initialUi(options.notes?.read()),
    ...(files !== undefined && { filesProblem: typeof files === "string" ? files : null }),
    hasShell: options.shell !== undefined,
    trace: traceViewOf(trace, false),
    message: options.notice ?? "",
  };
  const streams = { stdin, stdout, colour };
  let ui = await show(timeline, first, {
    ...streams,
    begin(player) {
      openAtStart(player, options, hasLines);
      opening?.close();
      return follow(player, options);
    },
  });
  while (ui.leavesFor !== null) {
    const back = { ...ui, done: false, leavesFor: null, message: "" };
    const next =
      ui.leavesFor === "search"
        ? afterSearch(back, timeline, stdout)
        : { ...back, message: (await options.shell?.(selectedHost(ui, timeline), ui.clock)) ?? "" };
    ui = await show(timeline, next, { ...streams, begin: (player) => follow(player, options) });
  }
}

/** The search blocks the thread. It runs on the restored terminal, where Ctrl+C is a signal and not a key. */
function afterSearch(ui: UiState, timeline: Timeline, stdout: NodeJS.WriteStream): UiState {
  stdout.write(
    `Looking for problems in ${counted(timeline.length, "record")}. Ctrl+C ends the replay.\n`,
  );
  Findings.of(timeline).search();
  const chosen = changeUi(ui, (draft) => {
    chooseWorst(draft, timeline, false);
    draft.panel = usualPanel(draft);
  });
  Findings.of(timeline).renewLanes(chosen.problem);
  return chosen;
}

async function loadScreen(): Promise<typeof showLines> {
  process.env.CI = "false";
  return (await import("./show-screen.js")).showScreen;
}

/** Selects the first record and view. Lines for a screen reader cannot have the picture. */
function openAtStart(player: Player, options: ReplayOptions, hasLines: boolean): void {
  const { start, tail = options.follows ? { isOver: false } : undefined } = options;
  const { message } = player.ui;
  player.dispatch({ kind: "worst-problem", stay: start !== undefined || tail !== undefined });
  if (!hasLines) player.dispatch({ kind: "view", view: "overview" });
  else if (opensWithDaemons(player.timeline)) player.dispatch({ kind: "view", view: "daemons" });
  if (tail !== undefined) player.dispatch({ kind: "grown", isOver: tail.isOver });
  if (start !== undefined) player.dispatch({ kind: "go", to: start });
  else if (tail !== undefined || player.ui.problem === null)
    player.dispatch({ kind: "edge", end: true });
  // What is said about the log itself stays on the screen.
  if (player.ui.message === "")
    player.dispatch({ kind: "notes", notes: player.ui.notes, problem: message });
}
