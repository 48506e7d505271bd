import type { CheckDefinition } from "./check.js";

/** What the trials report. The names are here so that a command knows them without loading `core/checks/selfcheck/trials`. */
export const TRIAL_INVARIANTS = {
  "raft-trial": "Raft follows its rules also with tiny appends and in joint configurations",
  "etcd-trial": "etcd replies as its models say, also to users who come back after minutes",
  "fleet-trial": "fleet follows its rules in situations that no scenario describes",
} as const;

/** The checks of `core/checks/selfcheck/trials`, which run their trials when a run ends. */
export type Trials = Readonly<Record<"raft" | "etcd" | "fleet", CheckDefinition>>;

const RETIRED = "deprecated: a test of Orrery, which no run performs";

/** Names that scenarios and stored logs may contain, but that no run reports. */
export const RETIRED_INVARIANTS = {
  "balancer-trial": RETIRED,
  "bottlerocket-trial": RETIRED,
  "flannel-trial": RETIRED,
  "fleetlock-trial": RETIRED,
  "reboot-lock-trial": RETIRED,
  "rollout-trial": RETIRED,
  "systemd-trial": RETIRED,
  "update-trial": RETIRED,
  "zincati-trial": RETIRED,
} as const;
