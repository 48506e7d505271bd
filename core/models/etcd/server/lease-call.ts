import type { Micros } from "../../../kernel/index.js";
import type { LogIndex, RaftId } from "../../raft/index.js";
import type { Caller, LeaseRequest, ResponseHeader } from "../api/index.js";
import type { Lease } from "../lease/index.js";

/** Requests that only the leader's lessor can answer. They don't go through the log. */
export type LeaseCallRequest = Extract<
  LeaseRequest,
  { readonly op: "lease-keep-alive" | "lease-time-to-live" }
>;

/** A call about a lease that waits for something. */
export interface LeaseCall {
  readonly caller: Caller;
  readonly request: LeaseCallRequest;
  /** The header when the call arrived, which etcd uses in the reply to a keep-alive. */
  readonly header: ResponseHeader;
  /** When the member stops looking for the leader. */
  readonly deadline: Micros;
  stage: Stage;
}

/** Calls by number: `own` are answered by this member, `passed` by another one. */
export interface LeaseCalls {
  own: Map<number, LeaseCall>;
  passed: Map<number, LeaseCall>;
}

/** The event that a call waits for. */
export type Stage =
  /** Whether this member is still the leader, which a slow disk keeps it from knowing. */
  | { readonly at: "doubt"; readonly until: Micros }
  /** Until everything is applied that was committed when the call arrived, so that a new lease is found. */
  | { readonly at: "apply"; readonly index: LogIndex; readonly until: Micros }
  /** Until the expired lease is revoked, or the lead is lost. */
  | { readonly at: "revoke" }
  /** Until the checkpoint of the lease is reset. */
  | { readonly at: "checkpoint"; readonly request: number; readonly lease: Lease }
  /** Until a leader is found; the next attempt is at `next`. */
  | { readonly at: "leader"; readonly next: Micros }
  | { readonly at: "peer"; readonly peer: RaftId };
