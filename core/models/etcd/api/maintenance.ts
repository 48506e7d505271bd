import type { Bytes } from "../../../kernel/index.js";
import type { Revision } from "./v2.js";

export type AlarmType = "none" | "nospace" | "corrupt";

/** An active alarm. `member` is 16 hex digits. */
export interface Alarm {
  readonly member: string;
  readonly alarm: AlarmType;
}

export interface AlarmRequest {
  readonly op: "alarm";
  readonly action: "get" | "activate" | "deactivate";
  /** 16 hex digits, or "" for id 0. `get` ignores it and returns the alarms of all members. */
  readonly member: string;
  readonly alarm: AlarmType;
}

/** Requests of etcd's Maintenance service. */
export type MaintenanceRequest =
  | AlarmRequest
  | { readonly op: "status" }
  | { readonly op: "defragment" }
  /** Hash of the whole backend. */
  | { readonly op: "hash" }
  /** Hash of the key space at a revision; 0 means the current one. */
  | { readonly op: "hash-kv"; readonly revision: Revision }
  | { readonly op: "snapshot" }
  | { readonly op: "move-leader"; readonly to: string }
  /** Since etcd 3.5. */
  | {
      readonly op: "downgrade";
      readonly action: "validate" | "enable" | "cancel";
      readonly version: string;
    };

/** Ids are 16 hex digits, "" for none. */
export interface StatusResult {
  readonly op: "status";
  readonly version: string;
  readonly dbSize: Bytes;
  readonly dbSizeInUse: Bytes;
  readonly leader: string;
  readonly raftIndex: number;
  readonly raftTerm: number;
  readonly raftAppliedIndex: number;
  readonly errors: readonly string[];
  readonly learner: boolean;
  /** The last three fields exist since etcd 3.6. */
  readonly dbSizeQuota?: Bytes;
  readonly storageVersion?: string;
  /** "" unless a downgrade is in progress. */
  readonly downgradeTarget?: string;
}

export interface HashKvResult {
  readonly op: "hash-kv";
  readonly hash: number;
  readonly compactRevision: Revision;
  /** The revision it was computed at; 0 before etcd 3.6, which does not report it. */
  readonly hashRevision: Revision;
}
