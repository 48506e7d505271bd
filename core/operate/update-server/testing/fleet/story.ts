import * as fc from "fast-check";
import { HOUR, MINUTE, type Micros } from "../../../../kernel/index.js";
import type { NebraskaPolicy } from "../../../../models/update/index.js";
import type { Arch } from "../../index.js";

export const OLD = "1.0.0";
export const NEW = "2.0.0";

/** Hosts check for a while before the release is published. */
export const PUBLISHED_AT: Micros = 2 * HOUR;

/** Of each reboot group. */
export const SLOTS = 2;

/** A late defect shows so long after the first check with the release. */
export const LATE: Micros = 5 * MINUTE;

/** `dies` and `returns` are late: the host has reported the release, and then falls silent, or boots its old slot. */
export type Defect = "download" | "rollback" | "no-boot" | "dies" | "returns";

export interface GroupStory {
  readonly arch: Arch;
  readonly hosts: number;
  readonly policy: Partial<NebraskaPolicy>;
}

/**
 * - `reapply`: a tool writes all groups and channels as it has them in its configuration
 * - `toggle`: it switches the updates of all groups off, and on again
 * - `recreate`: it deletes the last group, and adds it again
 * - `pause`: an operator pauses the release for an hour
 * - `outage`: the service is down for two hours
 * - `site-outage`, `network-outage`: every second host, or every host, is cut off for four hours
 * - `upgrade`: it is killed, and a version with other rules takes over its log
 */
export type Incident =
  | "reapply"
  | "toggle"
  | "recreate"
  | "pause"
  | "abort"
  | "probe"
  | "outage"
  | "site-outage"
  | "network-outage"
  | "upgrade";

/** The hosts are nodes of Kubernetes, which the service watches. It drains those with Zincati, which asks for its reboots. */
export interface ClusterStory {
  /** For three hours, a budget allows no eviction, the API doesn't answer, no node is ready, or no agent for logs is. */
  readonly troubles: readonly (readonly [
    at: Micros,
    "budget" | "api-outage" | "cluster-outage" | "logs-outage",
  ])[];
  /** The share of the requests to Kubernetes, and of their replies, at which the service is killed. */
  readonly killed: number;
  /** An operator has cordoned the first node. */
  readonly hasCordon: boolean;
  /** The last node is not ready until six hours after the publication. */
  readonly hasUnready?: boolean;
  /** With the release, a node is ready at once, within the service's timeout, after that, or never. Its host reports anyway. */
  readonly kubelet?: "quick" | "slow" | "late" | "broken";
  /** The node itself is ready at once, and `kubelet` applies to its network agent. */
  readonly hitsAgent?: boolean;
  /** The first node's agent for logs has never worked. */
  readonly hasBrokenPod?: boolean;
}

/** A fleet that gets the release `NEW`, and what happens meanwhile. */
export interface Story {
  readonly seed: number;
  readonly client: "update_engine" | "zincati";
  readonly groups: readonly GroupStory[];
  /** Shares are in ppm. */
  readonly defect: { readonly kind: Defect; readonly share: number } | null;
  /** Of requests, and of replies. */
  readonly lost: number;
  /** Of the hosts, in each hour. A new host has the old release. */
  readonly replaced: number;
  /** Of the downloads, after which the client has forgotten them. */
  readonly restarted: number;
  readonly incidents: readonly (readonly [at: Micros, Incident])[];
  readonly cluster?: ClusterStory | null;
}

export const ALL = 1_000_000;

const policy = fc.record(
  {
    safeMode: fc.boolean(),
    maxUpdatesPerPeriod: fc.constantFrom(1, 2, 4, 999_999),
    halt: fc.constantFrom({}, { failures: 1 }, { failures: 3 }, { rate: ALL / 2 }, { silent: 2 }),
    stage: fc.integer({ min: 1, max: 2 }),
    soak: fc.constantFrom(2 * HOUR, 4 * HOUR),
    keepsPlaces: fc.boolean(),
    slowStart: fc.boolean(),
    waves: fc.constant([
      { at: 0, share: ALL / 4 },
      { at: HOUR, share: ALL },
    ]),
  },
  { requiredKeys: [] },
);

const group = fc.record({
  arch: fc.constantFrom("amd64", "aarch64"),
  // In the large ones, a release that kills some hosts must be noticed.
  hosts: fc.oneof(
    { arbitrary: fc.integer({ min: 0, max: 9 }), weight: 4 },
    { arbitrary: fc.integer({ min: 3, max: 30 }), weight: 2 },
    fc.constant(40),
  ),
  policy: fc.oneof(fc.constant({}), policy, policy),
});

const defect = fc.record({
  kind: fc.constantFrom("download", "rollback", "no-boot", "dies", "returns"),
  share: fc.constantFrom(ALL, ALL, ALL * 0.3),
});

const incident = fc.tuple(
  fc.integer({ min: 0, max: 600 }).map((minutes) => minutes * MINUTE),
  fc.constantFrom(
    "reapply",
    "toggle",
    "recreate",
    "pause",
    "abort",
    "probe",
    "outage",
    "site-outage",
    "network-outage",
    "upgrade",
  ),
);

const cluster = fc.record({
  troubles: fc.array(
    fc.tuple(
      fc.integer({ min: 0, max: 240 }).map((minutes) => minutes * MINUTE),
      fc.constantFrom("budget", "api-outage", "cluster-outage", "logs-outage"),
    ),
    { maxLength: 3 },
  ),
  killed: fc.constantFrom(0, ALL / 10),
  hasCordon: fc.boolean(),
  hasUnready: fc.boolean(),
  kubelet: fc.constantFrom("quick", "slow", "late", "broken"),
  hitsAgent: fc.boolean(),
  hasBrokenPod: fc.boolean(),
});

export const stories: fc.Arbitrary<Story> = fc.record({
  seed: fc.nat(),
  client: fc.constantFrom("update_engine", "zincati"),
  groups: fc.array(group, { minLength: 1, maxLength: 3 }),
  defect: fc.oneof(fc.constant(null), defect),
  lost: fc.constantFrom(0, 0, ALL / 10),
  replaced: fc.constantFrom(0, 0, ALL / 20),
  restarted: fc.constantFrom(0, 0, ALL / 4),
  incidents: fc.array(incident, { maxLength: 4 }),
  cluster: fc.oneof(fc.constant(null), cluster, cluster),
});
