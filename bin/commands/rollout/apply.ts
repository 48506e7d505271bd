import { filter, interval, lastValueFrom, type Observable, Subject, tap } from "rxjs";
import { Recorder, realClock } from "../../../adapters/live/index.js";
import {
  ROLLOUT_PROGRAM,
  runRollout,
  Stalls,
  stallNotice,
} from "../../../adapters/twin/rollout/index.js";
import type { DrivenHost, DrivenNodes, Image } from "../../../adapters/twin/steps/index.js";
import { imageName } from "../../../adapters/twin/steps/index.js";
import { type RehearsedTime, RolloutTimer } from "../../../core/checks/compare/index.js";
import {
  type RolloutConfig,
  type RolloutStimulus,
  rolloutDriver,
} from "../../../core/operate/rollout/index.js";
import { openRecording, type Recording } from "../../flags/recording.js";
import { type Ending, endWith } from "../../terminal/exit.js";
import { Interruption } from "../../terminal/interruption.js";
import { liveScreen } from "../../terminal/live-screen.js";
import type { Notifier } from "./notifier.js";
import type { RolloutPage } from "./page.js";
import { HostTable } from "./screen.js";
import { endingOf, printEnd, printFact, printOutput } from "./text.js";

/** The table counts down in seconds. */
const REDRAW_MS = 1_000;

/** A log whose time `at` was the time `openedMs` of the clock. */
type RolloutLog = Recording & { readonly openedMs: number };

export function openRolloutLog(
  path: string,
  hosts: readonly string[],
  image: Image | null,
): RolloutLog {
  const openedMs = Date.now();
  const origin = {
    program: ROLLOUT_PROGRAM,
    started: new Date(openedMs).toISOString(),
    hosts,
    image: imageName(image),
  };
  return { ...openRecording(path, origin, () => {}), openedMs };
}

/** Where the progress of a rollout goes. */
interface Outputs {
  readonly recording: RolloutLog;
  readonly path: string;
  readonly json: boolean;
  readonly page?: RolloutPage | null;
  readonly notifier?: Notifier;
  /** For the log and the last line. */
  readonly rehearsedTime?: RehearsedTime | null;
  /** The lines that patches print. */
  readonly output?: Observable<readonly [host: string, line: string]>;
}

/** Runs the controller on real hosts. Each effect is in the log before it is carried out. Resolves to the exit code. */
export async function apply(
  hosts: readonly DrivenHost[],
  nodes: DrivenNodes | null,
  config: RolloutConfig,
  { recording, path, json, page, notifier, rehearsedTime = null, output }: Outputs,
): Promise<Ending> {
  // The log was opened before the rehearsal.
  const at = recording.at + Math.max(0, Date.now() - recording.openedMs) * 1_000;
  const recorder = new Recorder(recording.sink, recording.seq, at);
  const clock = realClock(at);
  // Lines that come back through a pipe, as with tee, would land inside the table.
  const table = !json && process.stdout.isTTY ? new HostTable(config, page?.shown) : null;
  const screen = liveScreen({ enabled: table !== null });
  const redraw = (): void => {
    if (table !== null) screen.show(() => table.view(clock.now()));
  };
  const requests = new Subject<RolloutStimulus>();
  let failure: unknown = null;
  page?.attach({
    now: () => clock.now(),
    deliver(stimulus) {
      requests.next(stimulus);
      if (failure !== null) throw failure;
    },
  });
  const interruption = new Interruption({ outlivesTerminal: true });
  interruption.signal.addEventListener("abort", () => {
    const notice =
      "Stopping: hosts that have rebooted are finished first. A second ^C ends at once.";
    screen.above(() => console.error(notice));
    requests.next({ kind: "stop" });
  });
  const facts = runRollout({
    hosts,
    nodes,
    machine: (table ?? page?.shown)?.machine ?? rolloutDriver,
    config: { ...config, epoch: Date.now() * 1_000 - at },
    rehearsedTime,
    recorder,
    clock,
    requests,
  });
  notifier?.begin();
  const timer = new RolloutTimer(rehearsedTime);
  const stalls = new Stalls(clock.now(), config.policy.healthyFor);
  const warn = (problem: string): void => screen.above(() => console.error(problem));
  const redraws = interval(REDRAW_MS).subscribe(() => {
    const waits = stalls.take(clock.now());
    if (waits !== null) void notifier?.post(stallNotice(config.version, waits), warn);
    redraw();
  });
  redraws.add(output?.subscribe(([host, line]) => screen.above(() => printOutput(host, line))));
  redraws.add(() => screen.close());
  const ended = await lastValueFrom(
    facts.pipe(
      tap({
        next(fact) {
          timer.saw(fact.kind, clock.now());
          stalls.saw(fact, clock.now());
          if (fact.kind !== "rollout.ended") screen.above(() => printFact(fact, json));
          redraw();
        },
        error(error) {
          failure = error;
        },
        finalize: () => redraws.unsubscribe(),
      }),
      filter((fact) => fact.kind === "rollout.ended"),
    ),
  );
  const timed = timer.end(ended.outcome, clock.now());
  recorder.end();
  printEnd(ended, path, json, timed);
  await notifier?.end(ended);
  interruption.finish("passed");
  // From here on, a closed pipe ends the process, which must not turn a halt into a success.
  if (ended.cause !== "interrupted") endWith(endingOf(ended));
  if (!interruption.signal.aborted) await page?.linger();
  return Number(process.exitCode);
}
