import type { Entry, Snapshot } from "./entry.js";
import type { Message } from "./message.js";
import type { ReadState } from "./read-only.js";
import type { HardState, SoftState } from "./types.js";

/**
 * Work for the application, in this order: write `entries`, `hardState` and `snapshot` to disk (synchronously
 * if `mustSync`), send `messages`, apply `snapshot` and `committedEntries`, call `advance`. With async
 * storage writes everything is in `messages`.
 */
export interface Ready<D, S> {
  /** null if unchanged. */
  readonly softState: SoftState | null;
  /** null if unchanged. */
  readonly hardState: HardState | null;
  readonly readStates: readonly ReadState<D>[];
  readonly entries: readonly Entry<D>[];
  readonly snapshot: Snapshot<S> | null;
  readonly committedEntries: readonly Entry<D>[];
  readonly messages: readonly Message<D, S>[];
  readonly mustSync: boolean;
}
