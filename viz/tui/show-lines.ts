import { emitKeypressEvents, type Key } from "node:readline";
import {
  filter,
  firstValueFrom,
  fromEvent,
  map,
  type Observable,
  pairwise,
  startWith,
  tap,
} from "rxjs";
import type { Timeline } from "../analysis/timeline/index.js";
import { actionOf, type KeyPress, pressesOf } from "./keys.js";
import { passTime } from "./pass-time.js";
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
  const running = begin(player);
  print(greeting(timeline, player.ui, player.matches));
  const steps = player.changes.pipe(
    map(() => player.ui),
    startWith(player.ui),
    pairwise(),
  );
  running.add(
    steps.subscribe(([before, ui]) => print(spoken(before, ui, player.timeline, player.matches))),
  );
  running.add(passTime(player, PERIOD_MS).subscribe());
  const press = ([text, key]: readonly [string | undefined, Key]): void => {
    for (const [input, modifiers] of pressesOf(inputOf(text, key), keyPress(key))) {
      const action = actionOf(input, modifiers, player.ui);
      if (action === null) continue;
      if (action.kind === "type") stdout.write(action.text);
      if (action.kind === "submit" || action.kind === "cancel") stdout.write("\n");
      player.dispatch(action);
    }
  };
  stdin.setRawMode(true);
  emitKeypressEvents(stdin);
  const keys = fromEvent(stdin, "keypress") as Observable<[string | undefined, Key]>;
  const quit = firstValueFrom(
    keys.pipe(
      tap(press),
      filter(() => player.ui.done),
    ),
  );
  stdin.resume();
  try {
    await quit;
  } finally {
    running.unsubscribe();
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
