import type { NodeIndex } from "../../../core/kernel/index.js";
import type { Span } from "../values/span.js";

/** A setting of which each seed draws its own value. The scenario has the lowest value in its place. */
export interface SettingDraw {
  readonly setting: Setting;
  /** Durations in µs, sizes in bytes. */
  readonly from: Span;
}

/** A setting, as the part of the scenario that it is in and its key there. */
export type Setting =
  | {
      readonly of: "etcd";
      readonly key: "heartbeat" | "election" | "snapshotCount" | "catchUpEntries";
    }
  | { readonly of: "fleet"; readonly key: "agentTtl" | "engineReconcile" | "etcdRequestTimeout" }
  /** The policy of the update service. */
  | { readonly of: "policy"; readonly key: "maxUpdatesPerPeriod" | "period" | "updateTimeout" }
  /** How many hosts of a group there are. The others keep their places, but never boot. */
  | { readonly of: "hosts"; readonly key: "count"; readonly nodes: readonly NodeIndex[] }
  /** How many clients of a group make requests, or the size of the values that they write. */
  | {
      readonly of: "clients";
      readonly key: "count" | "valueBytes";
      readonly nodes: readonly NodeIndex[];
    };
