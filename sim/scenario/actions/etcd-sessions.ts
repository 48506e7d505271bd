import type { NodeIndex } from "../../../core/kernel/index.js";
import type {
  ClientReply,
  ClientRequest,
  Member,
  StoreImage,
  V2Request,
} from "../../../core/models/etcd/index.js";
import {
  createSemaphoreRequest,
  getSemaphoreRequest,
  type LocksmithctlCommand,
  locksmithctl,
  readSemaphore,
} from "../../../core/models/update/index.js";
import type { Stage } from "../stage.js";
import * as clusters from "./clusters.js";

/** A series of requests to etcd: yields requests, receives replies, returns the result to print. */
export type Session = Generator<ClientRequest, string, ClientReply>;

/**
 * `etcdctl member add`. Calls `added` with the new list of members. "Already exists" counts as success,
 * because an earlier attempt may have been applied.
 */
export function* memberAdd(
  peerUrl: string,
  added: (members: readonly Member[]) => void,
  learner = false,
): Session {
  const reply = yield { op: "member-add", peerUrls: [peerUrl], learner };
  const error = "message" in reply ? reply.message : "no members in the answer";
  if (!reply.ok && !/exist/.test(error)) return error;
  const members = membersIn(reply.ok ? reply : yield { op: "member-list" });
  if (members === null) return error;
  added(members);
  return "added";
}

/** This name sorts after the drop-in that coreos-cloudinit writes for the `etcd2` section. */
const JOIN_DROP_IN = "/etc/systemd/system/etcd2.service.d/30-member-add.conf";

/** Boots a host as a new member of the cluster that has these members. */
export function joinAs(world: Stage, host: NodeIndex, members: readonly Member[]): void {
  const text = joinDropIn(world.name(host), clusters.peerUrl(world, host), members);
  world.deliver(host, { kind: "install-file", path: JOIN_DROP_IN, text }, -1);
  world.powerOn(host);
}

/** Returns the output of `etcdctl member add`: the variables with which the new member starts. */
export function joinFlags(
  name: string,
  peerUrl: string,
  members: readonly Member[],
): Record<string, string> {
  const cluster = members.flatMap((member) =>
    member.peerUrls.map((url) => `${url === peerUrl ? name : member.name}=${url}`),
  );
  return {
    ETCD_NAME: name,
    ETCD_DISCOVERY: "",
    ETCD_INITIAL_CLUSTER: cluster.join(","),
    ETCD_INITIAL_CLUSTER_STATE: "existing",
  };
}

function joinDropIn(name: string, peerUrl: string, members: readonly Member[]): string {
  const flags = Object.entries(joinFlags(name, peerUrl, members));
  return `[Service]\n${flags.map(([key, value]) => `Environment="${key}=${value}"\n`).join("")}`;
}

export function* memberRemove(peerUrl: string): Session {
  const members = membersIn(yield { op: "member-list" });
  if (members === null) return "no member list";
  const member = members.find((candidate) => candidate.peerUrls.includes(peerUrl));
  if (member === undefined) return "no such member";
  const reply = yield { op: "member-remove", member: member.id };
  return reply.ok ? "removed" : errorOf(reply);
}

/** Finds the ID of a member by its peer URL. */
export function* findMember(peerUrl: string): Session {
  const members = membersIn(yield { op: "member-list" });
  return members?.find(({ peerUrls }) => peerUrls.includes(peerUrl))?.id ?? "no such member";
}

/** `etcdctl defrag`. */
export function* defragmentSession(): Session {
  const reply = yield { op: "defragment" };
  return reply.ok ? "defragmented" : errorOf(reply);
}

/** `etcdctl compact` up to the present revision. */
export function* compactSession(): Session {
  const read = yield { op: "kv-range", key: "compact" };
  if (!read.ok || !("header" in read)) return "failed";
  const { revision } = read.header;
  const reply = yield { op: "kv-compact", revision };
  return reply.ok ? `compacted at ${revision}` : errorOf(reply);
}

/** `etcdctl alarm disarm`: deactivates each alarm of each member. */
export function* disarmSession(): Session {
  const list = yield { op: "alarm", action: "get", member: "", alarm: "none" };
  if (!list.ok || !("result" in list) || list.result.op !== "alarm") return errorOf(list);
  for (const alarm of list.result.alarms) {
    const reply = yield { op: "alarm", action: "deactivate", ...alarm };
    if (!reply.ok) return errorOf(reply);
  }
  return list.result.alarms.length === 0 ? "no alarm" : "disarmed";
}

/** `etcdctl downgrade enable`. */
export function* downgradeSession(version: string): Session {
  const reply = yield { op: "downgrade", action: "enable", version };
  return reply.ok ? "enabled" : `failed: ${errorOf(reply)}`;
}

/** `etcdctl snapshot save`. The member needs no quorum for it. */
export function* snapshotSession(save: (image: StoreImage) => void): Session {
  const reply = yield { op: "snapshot" };
  if (!reply.ok || !("result" in reply) || reply.result.op !== "snapshot") return errorOf(reply);
  save(reply.result.image);
  return `saved at revision ${reply.result.image.mvcc.revision}`;
}

const errorOf = (reply: ClientReply): string => ("message" in reply ? reply.message : "failed");

/** `etcdctl move-leader`. A member that is not the leader refuses, and the next one is tried. */
export function* moveLeaderSession(peerUrl: string): Session {
  const members = membersIn(yield { op: "member-list" });
  const member = members?.find((candidate) => candidate.peerUrls.includes(peerUrl));
  if (member === undefined) return "no such member";
  const reply = yield { op: "move-leader", to: member.id };
  return reply.ok ? "moved" : errorOf(reply);
}

/** Returns the list of members in a reply of the Cluster service, or null. */
function membersIn(reply: ClientReply): readonly Member[] | null {
  return reply.ok && "result" in reply && "members" in reply.result ? reply.result.members : null;
}

/** Removes a member by its ID. IDs are never reused, so "not found" means that it was removed before. */
export function* removeById(id: string): Session {
  const reply = yield { op: "member-remove", member: id };
  if (reply.ok) return "removed";
  const error = errorOf(reply);
  return /not found|permanently removed/.test(error) ? "removed" : error;
}

export function* promote(id: string): Session {
  const reply = yield { op: "member-promote", member: id };
  return reply.ok ? "promoted" : errorOf(reply);
}

export function* locksmithSession(command: LocksmithctlCommand, group = ""): Session {
  yield createSemaphoreRequest(group);
  const reply = yield getSemaphoreRequest(group);
  if (!isV2(reply)) return "not an answer of the keys API";
  const next = locksmithctl(command, group, reply);
  if (!next.ok) return next.error;
  const written = yield next.request;
  return written.ok ? "done" : "compare failed";
}

/** Performs writes of the v2 keys API in order, and stops at the first error. */
export function* keysSession(writes: readonly V2Request[]): Session {
  for (const write of writes) {
    const reply = yield write;
    if (!reply.ok) return errorOf(reply);
  }
  return "done";
}

type V2Reply = Extract<ClientReply, { readonly errorCode: number } | { readonly node: unknown }>;

function isV2(reply: ClientReply): reply is V2Reply {
  return "node" in reply || "errorCode" in reply;
}

/** Reads the holders of a group's reboot lock. */
export function* lockHolders(group: string, found: (holders: readonly string[]) => void): Session {
  const reply = yield getSemaphoreRequest(group);
  const read = isV2(reply) ? readSemaphore(reply) : null;
  if (read?.ok !== true) return "no reboot lock";
  found(read.semaphore.holders ?? []);
  return "done";
}

/** Whether an error is temporary: an unreachable member, no leader, too many requests. */
export function isTransient(reply: ClientReply): boolean {
  if (reply.ok) return false;
  if ("unreachable" in reply) return true;
  if ("errorCode" in reply) return reply.errorCode === 300 || reply.errorCode === 301;
  return /unhealthy cluster|no leader|not leader|timed out|not enough|in sync|for learner|stopped/.test(
    reply.message,
  );
}
