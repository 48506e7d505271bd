import type { ClientReply, ClientRequest, WatchMessage } from "../../../models/etcd/index.js";

/**
 * What explorers request and what they receive. Unlike the requests of other clients, these may be any of etcd's.
 * `call` is unique for each client.
 */
export type ExplorerFact =
  | {
      readonly kind: "explorer.asked";
      readonly client: string;
      readonly call: number;
      readonly member: string;
      readonly request: ClientRequest;
      /** What the client sends on a stream that it opens. */
      readonly messages?: readonly WatchMessage[];
      /** The user that the client is logged in as. */
      readonly user?: string;
    }
  /** A reply. A stream has several. */
  | {
      readonly kind: "explorer.told";
      readonly client: string;
      readonly call: number;
      readonly reply: ClientReply;
    }
  /** The client no longer waits. `left`: it has ended a watch. */
  | {
      readonly kind: "explorer.hung-up";
      readonly client: string;
      readonly call: number;
      readonly why: "timeout" | "left";
    };
