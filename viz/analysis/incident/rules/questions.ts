import { quoteWord } from "../../../../core/models/shell/index.js";
import { notStartedAtBoot } from "../problems/containers.js";
import { leaseExpired } from "../problems/leases.js";
import { byEndOfLife } from "../problems/nodes.js";
import { byRebootLoop } from "../problems/reboot-loops.js";
import { byEndOfRollout, byFailedRelease } from "../problems/rollouts.js";
import { overQuota } from "../problems/writes.js";
import {
  APART_RULES,
  ENDED_RULES,
  QUORUM_RULES,
  UNIT_RULES,
  WARNING_RULES,
  WRITES_RULES,
} from "../real/etcd/index.js";
import { unseen } from "../real/fleet.js";
import { byEndOfBoot, byUpdateAgent } from "../real/host-boots.js";
import { byDependency, byFailureOfUnit } from "../real/host-units.js";
import { byFailedAttempt } from "../real/host-updates.js";
import { isImported } from "../real/imported.js";
import { byListedState } from "../real/listed.js";
import { byComplaint } from "../real/unexplained.js";
import { kernelNotTried } from "./checkpoints.js";
import { byOwnCause } from "./own-causes.js";
import type { Rule, Why } from "./question.js";
import { bySign } from "./signs.js";
import { shutdownHeld } from "./troubles.js";
import { APART, stalled } from "./why-apart.js";
import { DOWN } from "./why-down.js";
import { podsLost } from "./why-drain.js";
import { ENDED } from "./why-ended.js";
import { FLEET_UNIT, movedWhileRunning } from "./why-fleet.js";
import { byRecovery } from "./why-operated.js";
import { LEADER, QUORUM, rebootedTogether, UNSERVED } from "./why-quorum.js";
import { REQUESTS } from "./why-requests.js";
import { notRestarted, UNIT } from "./why-unit.js";
import { ofHost, WAITS } from "./why-waits.js";

/** How a question is answered. */
interface Answers {
  /** The first rule that answers decides. Rules for specific evidence come before general ones. */
  readonly rules: readonly Rule[];
  /** What is not known if no rule answers, and which log would tell. Absent if the question only adds to an answer. */
  readonly missing?: (hosts: string, name: string) => string;
}

/** These rules rely on facts that real logs lack, such as faults, or conclude from the absence of a fact. */
function ofRuns(rules: readonly Rule[]): Rule[] {
  return rules.map(
    (rule) => (timeline, question) => (isImported(timeline) ? null : rule(timeline, question)),
  );
}

export const QUESTIONS: Readonly<Record<Why, Answers>> = {
  down: {
    rules: [byRebootLoop, byEndOfBoot, ...ofRuns([shutdownHeld, ...DOWN])],
    missing: (hosts) =>
      `why ${hosts} went down: see the end of \`journalctl -b -1\`, or the console`,
  },
  ended: {
    rules: [...ENDED_RULES, ...ofRuns(ENDED)],
    missing: (hosts) => `why etcd did not run on ${hosts}: see the journal there, without -u`,
  },
  apart: {
    rules: [...APART_RULES, ...ofRuns(APART)],
    missing: (hosts) =>
      `what kept ${hosts} from answering: see the logs of etcd and the kernel there`,
  },
  quorum: {
    rules: [...QUORUM_RULES, ...ofRuns(QUORUM)],
    missing: () => "why the quorum was lost: see the logs of all members",
  },
  leader: {
    rules: [...QUORUM_RULES, ...ofRuns(LEADER)],
    missing: () => "why the leader was lost: see the log of the member that led before",
  },
  writes: {
    rules: [...WRITES_RULES, ...ofRuns([overQuota, ...UNSERVED])],
    missing: (hosts) => `why requests to ${hosts} failed: see the log of etcd's leader`,
  },
  unit: {
    rules: [
      byOwnCause,
      byDependency,
      ...UNIT_RULES,
      byFailureOfUnit,
      ...ofRuns([unseen, ...FLEET_UNIT, ...UNIT, byFailedRelease]),
    ],
    missing: (hosts, unit) =>
      `why ${unit} did not run: see \`journalctl -u ${quoteWord(unit)}\` on ${hosts}`,
  },
  waits: {
    rules: [byFailedAttempt, ...ofRuns(WAITS)],
    missing: (hosts) => `what holds up the update of ${hosts}: see the log of the update agent`,
  },
  workload: {
    rules: [podsLost],
    missing: (_, name) => `why ${name} lost its pods: see \`kubectl get events\``,
  },
  node: { rules: [byEndOfLife] },
  stays: { rules: ofRuns([notRestarted]) },
  container: { rules: [notStartedAtBoot] },
  together: { rules: ofRuns([rebootedTogether]) },
  stalled: { rules: [stalled] },
  copies: {
    rules: [movedWhileRunning],
    missing: (_, unit) => `why fleet moved ${unit}: see the log of the leading fleetd`,
  },
  rollout: { rules: [byEndOfRollout] },
  requests: {
    rules: [...REQUESTS],
    missing: () => "why the requests failed: see the log of the load balancer",
  },
  lease: {
    rules: [leaseExpired],
    missing: () => "why the lease was not renewed: see the log of its client",
  },
  error: {
    rules: [
      byListedState,
      byComplaint,
      byRecovery,
      ...WARNING_RULES,
      bySign,
      byUpdateAgent,
      ...ofRuns([kernelNotTried, ofHost]),
    ],
    missing: (hosts) => `what led to it: see the journal of ${hosts} before that time`,
  },
};
