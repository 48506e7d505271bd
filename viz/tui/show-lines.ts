import { emitKeypressEvents, type Key } from "node:readline";
import type { Timeline } from "../analysis/timeline/index.js";
import { actionOf, type KeyPress, pressesOf } from "./keys.js";
import { Player } from "./player.js";
import type { ShowOptions } from "./show-options.js";
import { greeting, spoken } from "./speech.js";
import type { UiState } from "./ui-state.js";

/** How often events are read out during playback. */
const PERIOD_MS = 500;

/**
 * Replays a log without a screen: each key prints what it changed as plain lines, without any escape sequence. For
 * screen readers, and for terminals that can't place text. Resolves to the last state when the user quits.
 */
export async function showLines(
  timeline: Timeline,
  initial: UiState,
  { stdin, stdout, begin }: ShowOptions,
): Promise<UiState> {
  const player = new Player(timeline, initial);
  const print = (lines: readonly string[]): void => {
    if (lines.length > 0) stdout.write(`${lines.join("\n")}\n`);
  };
  const stop = begin(player);
  print(greeting(timeline, player.ui, player.matches));
  let shown = player.ui;
  const unsubscribe = player.subscribe(() => {
    const { ui } = player;
    const before = shown;
    shown = ui;
    print(spoken(before, ui, timeline, player.matches));
  });
  stdin.setRawMode(true);
  emitKeypressEvents(stdin);
  let last = performance.now();
  const timer = setInterval(() => {
    const now = performance.now();
    if (player.busy) player.pass(Math.round((now - last) * 1_000));
    last = now;
  }, PERIOD_MS);
  try {
    await new Promise<void>((resolve) => {
      const onKey = (text: string | undefined, key: Key): void => {
        for (const [input, press] of pressesOf(inputOf(text, key), keyPress(key))) {
          const action = actionOf(input, press, player.ui);
          if (action === null) continue;
          if (action.kind === "type") stdout.write(action.text);
          if (action.kind === "submit" || action.kind === "cancel") stdout.write("\n");
          player.dispatch(action);
        }
        if (!player.ui.done) return;
        stdin.off("keypress", onKey);
        resolve();
      };
      stdin.on("keypress", onKey);
      stdin.resume();
    });
  } finally {
    clearInterval(timer);
    unsubscribe();
    stop();
    stdin.setRawMode(false);
    stdin.pause();
  }
  return player.ui;
}

/** The text of a key press; with ctrl, the letter. */
function inputOf(text: string | undefined, key: Key): string {
  return key.ctrl === true ? (key.name ?? "") : (text ?? "");
}

/** A key as ink reports it. */
function keyPress({ name, ctrl, shift }: Key): KeyPress {
  return {
    ctrl: ctrl === true,
    shift: shift === true,
    upArrow: name === "up",
    downArrow: name === "down",
    leftArrow: name === "left",
    rightArrow: name === "right",
    pageUp: name === "pageup",
    pageDown: name === "pagedown",
    home: name === "home",
    end: name === "end",
    return: name === "return" || name === "enter",
    escape: name === "escape",
    tab: name === "tab",
    backspace: name === "backspace",
    delete: name === "delete",
  };
}
