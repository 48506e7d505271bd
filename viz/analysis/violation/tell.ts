import type { Timeline } from "../timeline/index.js";
import { lockHeldByTooMany, sharedSubnet, unitTwice } from "./copies.js";
import { twoLeaders } from "./elections.js";
import { lostEntry, replacedEntry } from "./entries.js";
import { otherViolation } from "./hosts.js";
import { impossibleReply } from "./replies.js";
import { type Violation, type ViolationStory, violationAt } from "./story.js";

/** Tells what broke and how it came about. Returns null if the records don't have the story. */
type Teller = (timeline: Timeline, violation: Violation) => ViolationStory | null;

/** Invariants with stories of their own. */
const TELLERS: Readonly<Record<string, Teller>> = {
  "raft-election-safety": twoLeaders,
  "raft-leader-completeness": lostEntry,
  "raft-state-machine-safety": replacedEntry,
  "etcd-linearizability": impossibleReply,
  "reboot-lock-bound": lockHeldByTooMany,
  "fleet-single-copy": unitTwice,
  "flannel-unique-subnet": sharedSubnet,
};

/**
 * Tells the story of a violated invariant: one sentence, and at most nine moments that led to it.
 *
 * @param index - of the record `invariant.violated` in the timeline; null is returned for any other record
 */
export function storyOfViolation(timeline: Timeline, index: number): ViolationStory | null {
  const violation = violationAt(timeline, index);
  if (violation === null) return null;
  return TELLERS[violation.invariant]?.(timeline, violation) ?? otherViolation(timeline, violation);
}
