import type { Flavored, Micros } from "../../../kernel/index.js";

/** A store revision (v3) or store index (v2). Counts changes from 1. */
export type Revision = Flavored<number, "revision">;

/**
 * A lease id, chosen by the client or the member: 64 bits as 16 hex digits, because a number would lose some.
 * "" means no lease.
 */
export type LeaseId = Flavored<string, "lease">;

/**
 * A request of the v2 keys API. Keys are absolute paths such as `/_coreos.com/fleet/job`. Source: etcd 3.4
 * etcdserver/api/v2http, Documentation/v2/api.md.
 */
export type V2Request =
  | {
      readonly op: "get";
      readonly key: string;
      readonly recursive?: boolean;
      readonly sorted?: boolean;
      /** Through the log (linearizable). Otherwise the member answers from its own, possibly stale, store. */
      readonly quorum?: boolean;
    }
  | {
      readonly op: "put";
      readonly key: string;
      readonly value?: string;
      /** Seconds; "" makes the key permanent. */
      readonly ttl?: number | "";
      readonly dir?: boolean;
      readonly prevExist?: boolean;
      readonly prevValue?: string;
      readonly prevIndex?: Revision;
      readonly refresh?: boolean;
    }
  | {
      readonly op: "post";
      readonly key: string;
      readonly value: string;
      readonly ttl?: number;
      /** Creates an in-order directory instead of a key. */
      readonly dir?: boolean;
    }
  | {
      readonly op: "delete";
      readonly key: string;
      readonly recursive?: boolean;
      readonly dir?: boolean;
      readonly prevValue?: string;
      readonly prevIndex?: Revision;
    }
  | {
      /** Long poll, answered once with the first event at or after `waitIndex` (absent: from now on). */
      readonly op: "watch";
      readonly key: string;
      readonly recursive?: boolean;
      readonly waitIndex?: Revision;
      /** Sends every event as a reply of the same id, until cancelled. */
      readonly stream?: boolean;
    };

export interface V2Node {
  /** "" for the root, whose key etcd omits. */
  readonly key: string;
  readonly value?: string;
  readonly dir?: boolean;
  readonly nodes?: readonly V2Node[];
  /** On the clock of the member that received the request. */
  readonly expiration?: Micros;
  /** Seconds left when the response was made, rounded up. */
  readonly ttl?: number;
  readonly modifiedIndex: Revision;
  readonly createdIndex: Revision;
}

export type V2Action =
  "get" | "set" | "create" | "update" | "delete" | "compareAndSwap" | "compareAndDelete" | "expire";

/** A member's response. Error codes and texts are those of etcd (100 key not found, 105 exists, …). */
export type V2Response =
  | {
      readonly ok: true;
      readonly status: 200 | 201;
      readonly action: V2Action;
      readonly node: V2Node;
      readonly prevNode?: V2Node;
      /** X-Etcd-Index: the store's index when the response was made; for a watch, when the watch began. */
      readonly etcdIndex: Revision;
      /** X-Raft-Index and X-Raft-Term; absent if no member with a log answered. */
      readonly raftIndex?: number;
      readonly raftTerm?: number;
    }
  | {
      readonly ok: false;
      readonly status: number;
      readonly errorCode: number;
      readonly message: string;
      readonly cause: string;
      readonly index: Revision;
    };

/** What a client receives: a response, or the reason why there is none. */
export type EtcdReply =
  V2Response | { readonly ok: false; readonly unreachable: "timeout" | "refused" | "closed" };

/** Asks the world to send one v2 request. The world answers with one `EtcdReplied` of the same id. */
export interface EtcdCall {
  readonly kind: "etcd-call";
  readonly id: number;
  readonly request: V2Request;
  /** The client's timeout, on its own clock; null for a watch. */
  readonly timeout: Micros | null;
}

/** Cancels a call. A reply that is on its way is dropped. */
export interface EtcdCancel {
  readonly kind: "etcd-cancel";
  readonly id: number;
}

export interface EtcdReplied {
  readonly kind: "etcd-reply";
  readonly id: number;
  readonly reply: EtcdReply;
}
