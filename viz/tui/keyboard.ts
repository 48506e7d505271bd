import { useApp, useInput } from "ink";
import { useCallback } from "react";
import { actionOf, type KeyPress, pressesOf } from "./keys.js";
import type { Player } from "./player.js";

export interface KeyboardProps {
  readonly player: Player;
}

/**
 * Passes keys to a player, and ends the app when the player is done. It draws nothing: ink needs about 3 µs per
 * cell, which is a whole core for a large screen at 30 frames per second. `screen.ts` draws.
 */
export function Keyboard({ player }: KeyboardProps): null {
  const { exit } = useApp();
  const onInput = useCallback(
    (input: string, key: KeyPress) => {
      for (const [one, modifiers] of pressesOf(input, key)) {
        const action = actionOf(one, modifiers, player.ui);
        if (action !== null) player.dispatch(action);
      }
      if (player.ui.done) exit();
    },
    [player, exit],
  );
  useInput(onInput);
  return null;
}
