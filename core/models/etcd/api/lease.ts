import type { LeaseId } from "./v2.js";

/** Requests of etcd's Lease service. A stream of keep-alives is a series of single requests. */
export type LeaseRequest =
  /** `ttl` in seconds. If the id is absent or "", the member chooses one. */
  | { readonly op: "lease-grant"; readonly ttl: number; readonly id?: LeaseId }
  | { readonly op: "lease-revoke"; readonly id: LeaseId }
  | { readonly op: "lease-keep-alive"; readonly id: LeaseId }
  | { readonly op: "lease-time-to-live"; readonly id: LeaseId; readonly keys?: boolean }
  | { readonly op: "lease-list" };

/** Writes of the Lease service, as the log stores them. */
export type LeaseWrite =
  | { readonly op: "lease-grant"; readonly ttl: number; readonly id: LeaseId }
  | { readonly op: "lease-revoke"; readonly id: LeaseId }
  /** The seconds that leases have left, so that a new leader does not extend them to their full time. */
  | {
      readonly op: "lease-checkpoint";
      readonly checkpoints: readonly { readonly id: LeaseId; readonly remainingTtl: number }[];
    };

export type LeaseResult =
  | { readonly op: "lease-grant"; readonly id: LeaseId; readonly ttl: number }
  | { readonly op: "lease-revoke" }
  | { readonly op: "lease-checkpoint" }
  /** Seconds; 0 if the lease does not exist. */
  | { readonly op: "lease-keep-alive"; readonly id: LeaseId; readonly ttl: number }
  /** `ttl` is -1 if the lease does not exist. */
  | {
      readonly op: "lease-time-to-live";
      readonly id: LeaseId;
      readonly ttl: number;
      readonly grantedTtl: number;
      readonly keys: readonly string[];
    }
  | { readonly op: "lease-list"; readonly leases: readonly LeaseId[] };
