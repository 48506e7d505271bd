import type { Revision, V3Response, WatchMessage, WatchResponse } from "../../models/etcd/index.js";
import type { StoreRequest } from "./request.js";

/** A client's request for a watch. */
export type WatchRequest = Omit<
  Extract<WatchMessage, { readonly type: "create" }>,
  "type" | "watchId" | "fragment" | "progressNotify"
>;

/** A response of a watch, with the revision of its header. */
export interface ReceivedWatchResponse
  extends Pick<WatchResponse, "created" | "canceled" | "compactRevision" | "fragment" | "events"> {
  readonly revision: Revision;
}

/** Why the outcome of a request is unknown. */
export type Unknown = "timeout" | "connection closed" | "connection refused" | "unavailable";

/**
 * Actions and observations of clients, from which histories are made. `client` is an identity with one
 * request at a time; after a request with an unknown outcome the client continues under a new identity.
 * `call` and `watch` are numbers that are unique for each client name.
 */
export type WorkloadFact =
  | {
      readonly kind: "client.invoked";
      readonly client: string;
      readonly call: number;
      readonly member: string;
      readonly request: StoreRequest;
    }
  | {
      readonly kind: "client.returned";
      readonly client: string;
      readonly call: number;
      readonly response: V3Response;
    }
  /** No response, or one that leaves the effect of the request open. */
  | {
      readonly kind: "client.unknown";
      readonly client: string;
      readonly call: number;
      readonly why: Unknown;
      /** etcd's error text; "" without a response. */
      readonly message: string;
    }
  | {
      readonly kind: "client.watching";
      readonly client: string;
      readonly watch: number;
      readonly member: string;
      readonly request: WatchRequest;
    }
  | {
      readonly kind: "client.watch-told";
      readonly client: string;
      readonly watch: number;
      readonly told: ReceivedWatchResponse;
    }
  | {
      readonly kind: "client.watch-ended";
      readonly client: string;
      readonly watch: number;
      readonly why: Unknown | "canceled" | "left";
    };

const KINDS: ReadonlySet<string> = new Set<WorkloadFact["kind"]>([
  "client.invoked",
  "client.returned",
  "client.unknown",
  "client.watching",
  "client.watch-told",
  "client.watch-ended",
]);

/** Whether facts of this kind belong to histories. */
export function isWorkloadFact(kind: string): boolean {
  return KINDS.has(kind);
}
