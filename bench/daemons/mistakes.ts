import type { InSyncMistake } from "./in-sync.js";
import type { ViewstampedMistake } from "./viewstamped.js";

/** `report` is a public report of the same mistake in other code. The match is model-labelled. */
export type Mistake = { readonly report: string } & (
  | { readonly protocol: "viewstamped"; readonly name: ViewstampedMistake }
  | { readonly protocol: "in-sync"; readonly name: InSyncMistake }
);

/** These were chosen without a look at the search, and before it ran on any of them. mistakes.test.ts shows the harm of each. */
export const MISTAKES: readonly Mistake[] = [
  {
    // A replica that learns of a later view joins it and drops its uncommitted records, before it has the new log.
    protocol: "viewstamped",
    name: "truncates-before-transfer",
    report: "github.com/Vanlightly/vsr-tlaplus, SendGetState in VR_STATE_TRANSFER.tla",
  },
  {
    // A request that a view change has dropped still counts as a duplicate, so its client waits for ever.
    protocol: "viewstamped",
    name: "client-table-outlives-view",
    report: "github.com/UWSysLab/tapir/issues/16",
  },
  {
    // A backup confirms the log of a new view before that view is on its disk.
    protocol: "viewstamped",
    name: "ok-before-view-is-stored",
    report: "github.com/tigerbeetle/tigerbeetle/pull/768",
  },
  {
    // A follower that restarts or gets a new leader cuts its log at its own high watermark.
    protocol: "in-sync",
    name: "truncates-to-watermark",
    report: "Kafka's KIP-101",
  },
  {
    // A follower joins the ISR at the high watermark of a new leader, which may be behind that of the last leader.
    protocol: "in-sync",
    name: "joins-at-old-watermark",
    report: "github.com/apache/kafka/pull/5557",
  },
  {
    // A leader counts the offset of a fetch, although the follower's log has diverged.
    protocol: "in-sync",
    name: "diverged-fetch-counted",
    report: "github.com/apache/kafka/pull/11136",
  },
];
