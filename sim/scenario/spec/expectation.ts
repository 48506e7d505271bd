import type { Micros, NodeIndex } from "../../../core/kernel/index.js";
import type { Span } from "../values/span.js";

/** When an expectation must be true. Times are in µs from the start of the run. */
export type Moment =
  /** True at some time up to `time`. */
  | { readonly kind: "by"; readonly time: Micros }
  /** True at `time`. */
  | { readonly kind: "at"; readonly time: Micros }
  /** True when the run ends. */
  | { readonly kind: "end" }
  /** True throughout the interval. */
  | { readonly kind: "throughout"; readonly from: Micros; readonly until: Micros }
  /** True at some time in the interval. */
  | { readonly kind: "sometime"; readonly from: Micros; readonly until: Micros };

/** An expectation, with its time. Counts are ranges that include both ends. */
export type Expectation = ExpectationKind & {
  readonly when: Moment;
  /** Line in the scenario file, from 1; 0 if it is unknown. */
  readonly line: number;
};

/** What an expectation checks. */
export type ExpectationKind =
  /** Number of etcd members that lead a quorum of their voters. */
  | { readonly kind: "leaders"; readonly count: Span }
  /** The member of this host leads a quorum, and no other member does. */
  | { readonly kind: "leads"; readonly host: NodeIndex }
  /** Number of active units; a unit that is active on two hosts counts twice. `all`: one on every host that exists. */
  | {
      readonly kind: "unit-active";
      readonly unit: string;
      readonly count: Span | "all";
      /** Count on these hosts only; null for all. */
      readonly on: readonly NodeIndex[] | null;
    }
  /** Largest number of hosts on which one and the same unit of the glob is active. */
  | { readonly kind: "unit-copies"; readonly unit: string; readonly count: Span }
  /** Number of hosts on which any unit of the glob is active. */
  | { readonly kind: "unit-spread"; readonly unit: string; readonly count: Span }
  /**
   * What such units (glob) go through on each of these hosts, in order; null for all hosts. `states`: the sub
   * states that they enter, such as `running` or `failed timeout`. `jobs`: the jobs that end, such as `start`
   * or `start dependency`.
   */
  | {
      readonly kind: "unit-steps";
      readonly unit: string;
      readonly what: "states" | "jobs";
      readonly steps: readonly string[];
      readonly on: readonly NodeIndex[] | null;
    }
  /** Number of running containers by name, and of pods by image (glob), on these hosts; null for all. */
  | {
      readonly kind: "containers";
      readonly containers: string;
      readonly count: Span;
      readonly on: readonly NodeIndex[] | null;
    }
  /** Number of keys (glob) in the v2 store of the most advanced member, with such a value (glob; null for any). */
  | {
      readonly kind: "keys";
      readonly keys: string;
      readonly holding: string | null;
      readonly count: Span;
    }
  /** Number of hosts that run this release. `all`: every host that exists. */
  | { readonly kind: "hosts-on"; readonly version: string; readonly count: Span | "all" }
  /** Number of hosts that have booted before and are not running. */
  | { readonly kind: "hosts-down"; readonly count: Span }
  /** Number of voting members of the etcd cluster. */
  | { readonly kind: "members"; readonly count: Span }
  /** Number of hosts that hold the reboot lock. */
  | { readonly kind: "lock-holders"; readonly count: Span }
  /** Whether a quorum of the etcd members is running and connected. */
  | { readonly kind: "quorum"; readonly is: "held" | "lost" }
  | { readonly kind: "invariant"; readonly name: string; readonly is: "held" | "violated" }
  | MeasureKind;

/** A quantity that is measured over an interval. */
export type MeasureKind =
  /** Growth of the highest Raft term. */
  | { readonly kind: "terms"; readonly value: Span }
  /** Share of the time with a leader, in parts per million. */
  | { readonly kind: "led"; readonly value: Span }
  /** Longest time without a successful write of the probe, in µs. */
  | { readonly kind: "outage"; readonly value: Span }
  /** Failed requests of users. */
  | { readonly kind: "errors"; readonly value: Span }
  /** Requests that etcd members received over the network, including watches. */
  | { readonly kind: "requests"; readonly value: Span }
  /** Facts of this kind; with `of`, only those about such units (glob). */
  | {
      readonly kind: "facts";
      readonly fact: string;
      readonly of: string | null;
      readonly value: Span;
    };
