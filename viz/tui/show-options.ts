import type { Subscription } from "rxjs";
import type { Player } from "./player.js";

/** Where a replay reads keys and draws, and how it begins. */
export interface ShowOptions {
  readonly stdin: NodeJS.ReadStream;
  readonly stdout: NodeJS.WriteStream;
  readonly colour: boolean;
  /** Selects the first record, and starts what goes on beside the keys. */
  readonly begin: (player: Player) => Subscription;
}
