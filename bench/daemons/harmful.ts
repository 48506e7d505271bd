/**
 * The mistakes of plant.ts that need a fault, and that break a property in the long search of `npm run bench -- planted --sift`.
 * The half that is set aside is complete. Of the other half, only Raft's mistakes up to `call/timer-1` have been sifted.
 */
export const HARMFUL: Readonly<Record<string, readonly string[]>> = {
  "raft-3": [
    "campaign/swap-1",
    "campaign/sync-1",
    "campaign/timer-1",
    "follow/timer-1",
    "onAppend/swap-1",
    "onAppend/sync-1",
    "onCall/guard-1",
    "onServerMessage/swap-1",
    "onServerMessage/sync-1",
  ],
  viewstamped: [
    "append/sync-1",
    "changeView/timer-1",
    "onAppend/guard-1",
    "onAppend/guard-3",
    "onLog/guard-1",
    "onLog/swap-1",
    "onPrepareOk/guard-1",
    "onViewChange/guard-3",
  ],
  "in-sync": ["onAppend/sync-1", "propose/guard-1"],
};
