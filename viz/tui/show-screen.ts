import { type Instance, render } from "ink";
import { createElement } from "react";
import { asapScheduler, auditTime, fromEvent, merge, tap } from "rxjs";
import type { Timeline } from "../analysis/timeline/index.js";
import { frameWriter, modesOnly } from "./frame-writer.js";
import { Keyboard } from "./keyboard.js";
import { passTime } from "./pass-time.js";
import { Player } from "./player.js";
import { screenLines } from "./screen.js";
import type { ShowOptions } from "./show-options.js";
import type { UiState } from "./state.js";
import { enterAlternateScreen, sizeOf } from "./terminal.js";

/** Time between two frames while something moves: 30 per second. */
const PERIOD_MS = 1000 / 30;

/**
 * Shows the screen until the user quits, and resolves to its last state. Import this module only after
 * `CI` is set, because ink reads it while it loads.
 */
export async function showScreen(
  timeline: Timeline,
  initial: UiState,
  options: ShowOptions,
): Promise<UiState> {
  const { stdin, stdout, colour, begin } = options;
  const player = new Player(timeline, initial);
  const running = begin(player);
  // A crash can happen before the app is mounted.
  let app: Instance | null = null;
  const terminal = enterAlternateScreen(stdout, () => app?.unmount());
  const writer = frameWriter(stdout);
  const draw = (): void => {
    try {
      writer.draw(screenLines(player, sizeOf(stdout), colour));
    } catch (error) {
      app?.unmount(error instanceof Error ? error : new Error(String(error)));
    }
  };
  const resizes = fromEvent(stdout, "resize").pipe(tap(() => writer.reset()));
  // A pasted text has many keys, and gets one frame.
  running.add(merge(player.changes.pipe(auditTime(0, asapScheduler)), resizes).subscribe(draw));
  running.add(passTime(player, PERIOD_MS).subscribe());
  try {
    // In debug mode ink writes at once and leaves the cursor alone.
    app = render(createElement(Keyboard, { player }), {
      stdin,
      stdout: modesOnly(stdout),
      debug: true,
      exitOnCtrlC: false,
      patchConsole: false,
    });
    const exited = app.waitUntilExit();
    draw();
    await exited;
  } finally {
    running.unsubscribe();
    app?.unmount();
    terminal.leave();
  }
  return player.ui;
}
