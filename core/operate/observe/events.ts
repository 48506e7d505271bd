import type { Flavored, Micros, TimerEffect, TimerFired } from "../../kernel/index.js";
import type { Revision } from "../../models/etcd/index.js";

/** A lease id as etcdctl prints it: up to 16 hex digits, because it may not fit a safe integer. */
export type LeaseHex = Flavored<string, "lease">;

/** A key of etcd: UTF-8 text, or base64 if its bytes are not valid UTF-8. */
export interface ObservedKey {
  readonly key: string;
  readonly keyEncoding?: "base64";
}

/**
 * A value in the log: UTF-8 text, or base64 if its bytes are not valid UTF-8. A value above the observer's
 * limit is cut, with its length in bytes in `size` and the hash of the whole value in `sha256`.
 */
export interface ObservedValue {
  readonly value: string;
  readonly valueEncoding?: "base64";
  readonly size?: number;
  readonly sha256?: string;
  /** Of a secret, whose `value` is empty: a hash with a key that the recording does not have. */
  readonly hmac?: string;
}

/** A key with its value at a revision, from a range or a put. */
export interface ObservedPair extends ObservedKey, ObservedValue {
  /** Revision of the put (mod_revision). */
  readonly revision: Revision;
  readonly created: Revision;
  /** Number of puts since the key was created, including this one. */
  readonly version: number;
  readonly lease?: LeaseHex;
}

/** A put or delete from a watch. `previous` is absent if it was compacted, or if there was none. */
export type ObservedChange =
  | {
      readonly type: "put";
      readonly pair: ObservedPair;
      readonly previous?: ObservedValue & { readonly revision: Revision };
    }
  | {
      readonly type: "delete";
      readonly key: ObservedKey;
      readonly revision: Revision;
      /** The key's TTL ran out. Only the v2 API says so. */
      readonly expired?: true;
      readonly previous?: ObservedValue & { readonly revision: Revision };
    };

/** Why a call or a watch failed. */
export type ObserveFailure =
  /** No endpoint could be reached. */
  | "unreachable"
  /** No reply arrived in time. */
  | "deadline"
  /** The reply is larger than a message may be; request less. */
  | "too-large"
  /** The requested revision was compacted. */
  | "compacted"
  /** etcd refused: no permission, no leader, no space. */
  | "refused";

/** Inputs of the observer. `id` is that of the range or watch they belong to. */
export type ObserveStimulus =
  | { readonly kind: "start" }
  | {
      readonly kind: "range-page";
      readonly id: number;
      /** Cluster id of the answering member, hex. */
      readonly cluster: string;
      readonly endpoint: string;
      /** The store's revision at the time of the reply. */
      readonly revision: Revision;
      readonly pairs: readonly ObservedPair[];
      readonly more: boolean;
    }
  | {
      readonly kind: "watch-created";
      readonly id: number;
      readonly cluster: string;
      readonly endpoint: string;
      readonly revision: Revision;
    }
  | {
      readonly kind: "watch-events";
      readonly id: number;
      readonly changes: readonly ObservedChange[];
      /** Whether more changes of the last revision follow. */
      readonly fragment: boolean;
    }
  /** The watch has sent everything up to `revision`. */
  | { readonly kind: "watch-progress"; readonly id: number; readonly revision: Revision }
  /** The watch started below `compactRevision`. */
  | {
      readonly kind: "watch-compacted";
      readonly id: number;
      readonly compactRevision: Revision;
    }
  | {
      readonly kind: "failed";
      readonly id: number;
      readonly failure: ObserveFailure;
      readonly message: string;
    }
  | TimerFired
  | { readonly kind: "stop" };

/** Requests of the observer to its world. */
export type ObserveEffect =
  | {
      /**
       * Requests one page of the prefix, in key order, after `after` (null: from the start). The world
       * answers with `range-page` or `failed`.
       */
      readonly kind: "range";
      readonly id: number;
      readonly prefix: string;
      readonly after: ObservedKey | null;
      /** Revision to read at; 0 for the latest. */
      readonly revision: Revision;
      readonly limit: number;
    }
  | {
      readonly kind: "watch";
      readonly id: number;
      readonly prefix: string;
      readonly startRevision: Revision;
    }
  | { readonly kind: "watch-cancel"; readonly id: number }
  /** Requests a `watch-progress`, to check the connection. */
  | { readonly kind: "watch-ask-progress"; readonly id: number }
  | TimerEffect
  /** The observer ends; with code 2 if it never reached etcd. */
  | { readonly kind: "exit"; readonly code: 0 | 2 };

/** How a change was found, if not by the watch. */
export interface ChangeOrigin {
  /**
   * `initial`: the key existed when observing began. `resync`: found by comparing after a gap, so when and
   * how often it changed is unknown.
   */
  readonly by?: "initial" | "resync";
}

export type ObserveFact =
  | ({ readonly kind: "observed.put"; readonly previous?: ObservedValue } & ObservedPair &
      ChangeOrigin)
  | ({
      readonly kind: "observed.delete";
      /** Revision of the delete; with `by: "resync"` the revision at which the key was found missing. */
      readonly revision: Revision;
      /** Its TTL ran out, so whoever renewed it had stopped some time before. */
      readonly expired?: true;
      readonly previous?: ObservedValue;
    } & ObservedKey &
      ChangeOrigin)
  | {
      readonly kind: "observe.connected";
      readonly endpoint: string;
      readonly cluster: string;
      readonly revision: Revision;
    }
  | {
      readonly kind: "observe.lost";
      readonly failure: ObserveFailure;
      readonly message: string;
      /** Everything up to this revision is in the log. */
      readonly revision: Revision;
    }
  | {
      /** The changes of revisions `from` to `to`, inclusive, are lost. */
      readonly kind: "observe.gap";
      readonly reason: "compacted" | "rewound" | "other-cluster";
      readonly from: Revision;
      readonly to: Revision;
    }
  /** The keys are known at `revision`, and watched from there on. */
  | { readonly kind: "observe.synced"; readonly revision: Revision; readonly keys: number }
  | { readonly kind: "observe.gave-up"; readonly after: Micros; readonly message: string }
  | {
      readonly kind: "observe.stopped";
      readonly revision: Revision;
      readonly puts: number;
      readonly deletes: number;
    };
