import { interned, remembered, sha1Hex } from "../../../kernel/index.js";
import { quorumOf } from "../../../rules/policy/index.js";
import type { RaftId } from "../../raft/index.js";
import type { Member } from "../api/index.js";
import { type V3Failure, v3Failure } from "../api/index.js";
import { hexBytes, utf8Bytes } from "./proto-bytes.js";

/** The members of the cluster; replicated. Source: etcd 3.4 etcdserver/api/membership. */
export interface Membership {
  members: Map<string, Member>;
  /** Ids of removed members, which can never return. */
  removed: Set<string>;
}

/** The members in a snapshot. */
export interface MembershipImage {
  readonly members: readonly Member[];
  readonly removed: readonly string[];
}

const MEMBER_NOT_FOUND = v3Failure("NotFound", "etcdserver: member not found");

/** etcd's errors about membership. */
export const MEMBERSHIP_ERROR = {
  badUrls: v3Failure("InvalidArgument", "etcdserver: given member URLs are invalid"),
  idRemoved: MEMBER_NOT_FOUND,
  idNotFound: MEMBER_NOT_FOUND,
  idExists: v3Failure("FailedPrecondition", "etcdserver: member ID already exist"),
  peerUrlExists: v3Failure("FailedPrecondition", "etcdserver: Peer URLs already exists"),
  notLearner: v3Failure("FailedPrecondition", "etcdserver: can only promote a learner member"),
  learnerNotReady: v3Failure(
    "FailedPrecondition",
    "etcdserver: can only promote a learner member which is in sync with leader",
  ),
  tooManyLearners: v3Failure(
    "FailedPrecondition",
    "etcdserver: too many learner members in cluster",
  ),
  unhealthy: v3Failure("Unavailable", "etcdserver: unhealthy cluster"),
  /** The server returns the client-side form of this error, which gRPC sends with code Unknown. */
  notEnoughStarted: v3Failure(
    "Unknown",
    "etcdserver: re-configuration failed due to not enough started members",
  ),
} as const satisfies Record<string, V3Failure>;

/** --max-learners, unless it is set. Before etcd 3.6 it cannot be. */
const LEARNERS_MAX = 1;

/**
 * A member's id: the first 8 bytes of SHA-1 over its sorted peer URLs and the cluster token or, for a member
 * that is added at runtime, over the URLs and the time in unix seconds.
 */
export function memberIdOf(
  peerUrls: readonly string[],
  token: string,
  unixSeconds: number | null,
): string {
  const text = peerUrls.toSorted().join("") + token + (unixSeconds === null ? "" : unixSeconds);
  return interned(sha1Hex(utf8Bytes(text)).slice(0, 16));
}

/** A cluster's id: the first 8 bytes of SHA-1 over the ids of its initial members, ascending. */
export function clusterIdOf(memberIds: readonly string[]): string {
  const bytes = memberIds.toSorted().map(hexBytes).join("");
  return interned(sha1Hex(bytes).slice(0, 16));
}

/**
 * A member's raft id: the upper 52 bits of its id. It fits into a number and keeps the order of the ids. Two
 * members clash only if these 52 bits are equal.
 */
export function raftIdOf(memberId: string): RaftId {
  return knownRaftIdOf(memberId);
}

const knownRaftIdOf = remembered(
  (memberId: string): RaftId => Number.parseInt(memberId.slice(0, 13), 16),
  10_000,
);

/** The member with this raft id, or null. */
export function memberByRaftId(membership: Membership, id: RaftId): Member | null {
  for (const member of membership.members.values()) {
    if (raftIdOf(member.id) === id) return member;
  }
  return null;
}

/** All members, ordered by id. */
export function listMembers(membership: Membership): Member[] {
  return [...membership.members.values()].sort((l, r) => (l.id < r.id ? -1 : 1));
}

export function imageOfMembership(membership: Membership): MembershipImage {
  const members = listMembers(membership).map((member) => ({ ...member }));
  return { members, removed: [...membership.removed].sort() };
}

export function membershipOf(image: MembershipImage): Membership {
  return {
    members: new Map(image.members.map((member) => [member.id, member])),
    removed: new Set(image.removed),
  };
}

/** A membership change in a conf change. */
export type MemberChange =
  | { readonly change: "add"; readonly member: Member }
  | { readonly change: "promote"; readonly id: string }
  | { readonly change: "remove"; readonly id: string }
  | {
      readonly change: "update";
      readonly id: string;
      readonly peerUrls: readonly string[];
      /** Absent if it does not change. */
      readonly learner?: boolean;
    };

/** The error for a committed change that is no longer valid; null if it can be applied. */
export function refusalOf(
  membership: Membership,
  change: MemberChange,
  learnersMax = LEARNERS_MAX,
): V3Failure | null {
  const id = change.change === "add" ? change.member.id : change.id;
  if (membership.removed.has(id)) return MEMBERSHIP_ERROR.idRemoved;
  const existing = membership.members.get(id);
  if (change.change === "add") {
    if (existing !== undefined) return MEMBERSHIP_ERROR.idExists;
    if (urlTaken(membership, change.member.peerUrls, "")) return MEMBERSHIP_ERROR.peerUrlExists;
    const learners = listMembers(membership).filter((member) => member.learner).length;
    if (change.member.learner && learners >= learnersMax) return MEMBERSHIP_ERROR.tooManyLearners;
    return null;
  }
  if (existing === undefined) return MEMBERSHIP_ERROR.idNotFound;
  if (change.change === "promote" && !existing.learner) return MEMBERSHIP_ERROR.notLearner;
  if (change.change === "update" && urlTaken(membership, change.peerUrls, id)) {
    return MEMBERSHIP_ERROR.peerUrlExists;
  }
  return null;
}

function urlTaken(membership: Membership, urls: readonly string[], except: string): boolean {
  for (const member of membership.members.values()) {
    if (member.id !== except && member.peerUrls.some((url) => urls.includes(url))) return true;
  }
  return false;
}

/**
 * Applies a valid change. Returns the number of writes that etcd makes to its v2 store, which count for
 * X-Etcd-Index.
 */
export function applyMemberChange(membership: Membership, change: MemberChange): number {
  const { members } = membership;
  switch (change.change) {
    case "add":
      members.set(change.member.id, change.member);
      return 1;
    case "remove":
      members.delete(change.id);
      membership.removed.add(change.id);
      return 2;
    case "promote": {
      const member = members.get(change.id);
      if (member !== undefined) members.set(change.id, { ...member, learner: false });
      return 1;
    }
    case "update": {
      const member = members.get(change.id);
      const { peerUrls, learner = member?.learner ?? false } = change;
      if (member !== undefined) members.set(change.id, { ...member, peerUrls, learner });
      return 1;
    }
  }
}

/** Stores the name and client URLs that a member publishes when it starts; false if the member is unknown. */
export function publishAttributes(
  membership: Membership,
  id: string,
  name: string,
  clientUrls: readonly string[],
  version?: string,
): boolean {
  const member = membership.members.get(id);
  if (member === undefined) return false;
  const known = version === undefined ? {} : { version };
  membership.members.set(id, { ...member, name, clientUrls, ...known });
  return true;
}

/**
 * Strict reconfiguration: whether enough voters have started to add one more. Growing from one member to two
 * is always allowed.
 */
export function mayAddVoter(membership: Membership): boolean {
  const voters = listMembers(membership).filter((member) => !member.learner);
  const started = voters.filter((member) => member.name !== "").length;
  if (started === 1 && voters.length === 1) return true;
  return started >= quorumOf(voters.length + 1);
}

/** Strict reconfiguration: whether enough voters have started to promote a learner that has started. */
export function mayPromote(membership: Membership): boolean {
  const voters = listMembers(membership).filter((member) => !member.learner);
  const started = voters.filter((member) => member.name !== "").length;
  return started + 1 >= quorumOf(voters.length + 1);
}

/** Strict reconfiguration: whether enough voters have started to remove this one. */
export function mayRemoveVoter(membership: Membership, id: string): boolean {
  const rest = listMembers(membership).filter((member) => !member.learner && member.id !== id);
  const started = rest.filter((member) => member.name !== "").length;
  return rest.length > 0 && started >= quorumOf(rest.length);
}
