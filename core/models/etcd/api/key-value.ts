import type { LeaseId, Revision } from "./v2.js";

/**
 * A key of the v3 API. Keys and values are byte strings with one character (0 to 255) for each byte, so that
 * they compare as bytes. Field names and defaults are those of etcd's rpc.proto; 0 and "" mean absent, as in
 * protobuf.
 */
export interface KeyValue {
  readonly key: string;
  readonly createRevision: Revision;
  readonly modRevision: Revision;
  /** Number of puts since the key was created, from 1. */
  readonly version: number;
  readonly value: string;
  readonly lease: LeaseId;
}
