import type { Micros, TimerEffect, TimerFired } from "../../kernel/index.js";
import type { V2Request, V2Response } from "../etcd/index.js";

/**
 * A request to the discovery service. Keys are as on the wire: `/<token>`, `/<token>/<member id>`,
 * `/<token>/_config/size`. `new` is `/new?size=N` with the text of the parameter, or null without it.
 */
export type DiscoveryRequest =
  | { readonly op: "new"; readonly size: string | null }
  | Extract<V2Request, { readonly op: "get" | "put" | "delete" | "watch" }>;

/**
 * A reply: the URL of a new token, a response of the service's store, an HTTP error without a body, or
 * nothing.
 */
export type DiscoveryReply =
  | { readonly ok: true; readonly token: string }
  | V2Response
  | { readonly ok: false; readonly status: number; readonly body: string }
  | { readonly ok: false; readonly unreachable: "timeout" | "refused" | "closed" };

/**
 * Asks the world to send `request` to the service at `endpoint`. The world answers with one
 * `DiscoveryReplied` of the same id.
 */
export interface DiscoveryCall {
  readonly kind: "discovery-call";
  readonly id: number;
  /** `scheme://host[:port]`, from the token's URL. */
  readonly endpoint: string;
  readonly request: DiscoveryRequest;
  /** The client's timeout, on its own clock; null for a watch. */
  readonly timeout: Micros | null;
}

export interface DiscoveryReplied {
  readonly kind: "discovery-reply";
  readonly id: number;
  readonly reply: DiscoveryReply;
}

/** One member of a discovered cluster. */
export interface DiscoveredPeer {
  readonly name: string;
  readonly peerUrl: string;
}

/** Why a member could not join, named after etcd's errors. */
export type DiscoveryError =
  | "invalid-url"
  | "bad-size-key"
  | "token-not-found"
  | "duplicate-id"
  | "duplicate-name"
  | "full-cluster"
  | "too-many-retries"
  | "bad-discovery-endpoint"
  | "registration-failed";

export interface DiscoveryClientConfig {
  /** The URL of the token, as in `ETCD_DISCOVERY`. */
  readonly url: string;
  /** The member's id in hex, under which it registers. */
  readonly memberId: string;
  readonly name: string;
  /** The member's peer URLs, which it registers with its name. At least one. */
  readonly peerUrls: readonly string[];
  /** For a proxy: reads the members but does not register. */
  readonly observer?: boolean;
}

export type DiscoveryStimulus = { readonly kind: "start" } | DiscoveryReplied | TimerFired;

export type DiscoveryEffect =
  | DiscoveryCall
  | TimerEffect
  /** The members in the order of their registration; last effect of a successful discovery. */
  | { readonly kind: "joined"; readonly initialCluster: readonly DiscoveredPeer[] }
  /**
   * Last effect of a failed discovery. After `full-cluster` the member does what `discovery-fallback` says.
   */
  | { readonly kind: "failed"; readonly error: DiscoveryError; readonly detail: string };

export type DiscoveryFact =
  | { readonly kind: "discovery.size-found"; readonly size: number }
  | { readonly kind: "discovery.registered"; readonly memberId: string }
  | {
      readonly kind: "discovery.waiting";
      /** Number of missing members. */
      readonly missing: number;
    }
  | { readonly kind: "discovery.peer-found"; readonly key: string; readonly value: string }
  | { readonly kind: "discovery.retrying"; readonly attempt: number; readonly delay: Micros }
  | { readonly kind: "discovery.joined"; readonly initialCluster: readonly DiscoveredPeer[] }
  | { readonly kind: "discovery.failed"; readonly error: DiscoveryError; readonly detail: string };

/** A request to the service's store. */
export type RegistryKeysRequest = Extract<
  V2Request,
  { readonly op: "get" | "put" | "delete" | "watch" }
>;

/**
 * A request to the service. `id` is unique among the unanswered ones. `health` creates a token and removes
 * it, and is answered with an empty token.
 */
export interface RegistryRequest {
  readonly kind: "registry-request";
  readonly id: number;
  readonly request: DiscoveryRequest | { readonly op: "health" };
}

/** The client of request `id` has disconnected; its watch ends. */
export interface RegistryHangup {
  readonly kind: "registry-hangup";
  readonly id: number;
}

export type RegistryStimulus = RegistryRequest | RegistryHangup;

/** The reply to request `id`; one of several for a streaming watch. */
export interface RegistryResponse {
  readonly kind: "registry-response";
  readonly id: number;
  readonly reply: DiscoveryReply;
}

export interface RegistryConfig {
  /** Start of the URLs of tokens, such as `https://discovery.etcd.io`. */
  readonly host: string;
  /** Seed for drawing tokens. */
  readonly seed: number;
}

export type RegistryFact =
  | { readonly kind: "discovery.token-created"; readonly token: string; readonly size: number }
  | {
      readonly kind: "discovery.member-registered";
      readonly token: string;
      readonly member: string;
    }
  | { readonly kind: "discovery.member-removed"; readonly token: string; readonly member: string };
