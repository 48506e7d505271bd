import type { Rule, Why } from "./question.js";
import {
  APART_RULES,
  ENDED_RULES,
  QUORUM_RULES,
  WARNING_RULES,
  WRITES_RULES,
} from "./real-etcd/index.js";
import { byEndOfBoot, byUpdateAgent } from "./real-host-boots.js";
import { byDependency, byFailureOfUnit } from "./real-host-units.js";
import { byFailedAttempt } from "./real-host-updates.js";
import { bySign } from "./signs.js";

/** How a question is answered. */
interface Answers {
  /** The first rule that answers decides. Rules for specific evidence come before general ones. */
  readonly rules: readonly Rule[];
  /** What is not known if no rule answers, and which log would tell. */
  readonly missing: (hosts: string, name: string) => string;
}

export const QUESTIONS: Readonly<Record<Why, Answers>> = {
  down: {
    rules: [byEndOfBoot],
    missing: (hosts) =>
      `why ${hosts} went down: see the end of \`journalctl -b -1\`, or the console`,
  },
  ended: {
    rules: [...ENDED_RULES],
    missing: (hosts) => `why etcd did not run on ${hosts}: see the journal there, without -u`,
  },
  apart: {
    rules: [...APART_RULES],
    missing: (hosts) =>
      `what kept ${hosts} from answering: see the logs of etcd and the kernel there`,
  },
  quorum: {
    rules: [...QUORUM_RULES],
    missing: () => "why the quorum was lost: see the logs of all members",
  },
  leader: {
    rules: [...QUORUM_RULES],
    missing: () => "why the leader was lost: see the log of the member that led before",
  },
  writes: {
    rules: [...WRITES_RULES],
    missing: (hosts) => `why requests to ${hosts} failed: see the log of etcd's leader`,
  },
  unit: {
    rules: [byDependency, byFailureOfUnit],
    missing: (hosts, unit) => `why ${unit} did not run: see \`journalctl -u ${unit}\` on ${hosts}`,
  },
  waits: {
    rules: [byFailedAttempt],
    missing: (hosts) => `what holds up the update of ${hosts}: see the log of the update agent`,
  },
  requests: {
    rules: [],
    missing: () => "why the requests failed: see the log of the load balancer",
  },
  lease: {
    rules: [],
    missing: () => "why the lease was not renewed: see the log of its client",
  },
  error: {
    rules: [...WARNING_RULES, bySign, byUpdateAgent],
    missing: (hosts) => `what led to it: see the journal of ${hosts} before that time`,
  },
};
