import type { Micros, NodeIndex, TimerEffect, TimerFired } from "../../kernel/index.js";
import type { ClientReply, ClientRequest, WatchMessage } from "../../models/etcd/index.js";

/** A member that clients can use. */
export interface Endpoint {
  readonly node: NodeIndex;
  readonly name: string;
}

/** Inputs of a client. */
export type WorkloadStimulus =
  /** Starts making requests. */
  | { readonly kind: "start" }
  /** Makes no more requests. The one in progress may still be answered. */
  | { readonly kind: "stop" }
  | TimerFired
  /** The reply to `choose`: for each bound a number below it. */
  | { readonly kind: "chosen"; readonly id: number; readonly values: readonly number[] }
  | { readonly kind: "reply"; readonly call: number; readonly reply: ClientReply };

/** Requests of a client to its world. `call` is the client's own number, and is returned with the reply. */
export type WorkloadEffect =
  | TimerEffect
  /** Asks for a number from 0 below each bound, to decide what the client does next. */
  | { readonly kind: "choose"; readonly id: number; readonly bounds: readonly number[] }
  | {
      readonly kind: "request";
      readonly to: NodeIndex;
      readonly call: number;
      readonly request: ClientRequest;
      /** Of a client that has logged in. */
      readonly token?: string;
      /** The client prefers an error to a member without a leader. */
      readonly requireLeader?: true;
    }
  /** Sends a message on the stream that a call opened. It arrives after the call. */
  | {
      readonly kind: "message";
      readonly to: NodeIndex;
      readonly call: number;
      readonly message: WatchMessage;
    }
  /** Stops reading the stream that a call opened, or reads it again. */
  | {
      readonly kind: "flow";
      readonly to: NodeIndex;
      readonly call: number;
      readonly blocked: boolean;
    }
  | { readonly kind: "hang-up"; readonly to: NodeIndex; readonly call: number };

/** A closed range of durations in µs. */
export type Range = readonly [Micros, Micros];

/** The duration that a number below `widthOf` selects. */
export function within([low]: Range, choice: number): Micros {
  return low + choice;
}

/** The number of durations in a range. */
export function widthOf([low, high]: Range): number {
  return high - low + 1;
}
