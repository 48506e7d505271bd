import type { RaftId } from "../../raft/index.js";
import type { Member } from "../api/index.js";
import { listMembers, memberByRaftId, raftIdOf } from "../storage/index.js";
import type { EtcdRole } from "./events.js";
import type { EtcdState, Running } from "./state.js";

export function roleOf(run: Running): EtcdRole {
  return run.node.isLearner && run.node.role === "follower" ? "learner" : run.node.role;
}

/** The members that a running member knows, by id; empty while it is down. */
export function membersOf(state: EtcdState): readonly Member[] {
  return state.run === null ? [] : listMembers(state.run.stores.membership);
}

/** Name of a member, or its id until it has published a name; "" for id 0. */
export function nameOf(run: Running, id: RaftId): string {
  if (id === 0) return "";
  const member = memberByRaftId(run.stores.membership, id);
  if (member === null) return id.toString(16);
  return member.name === "" ? member.id : member.name;
}

/**
 * Peer URLs by raft id of every member this member sends to, which a world needs to deliver `send`. A joining
 * member knows them from its configuration until it has caught up.
 */
export function peerUrlsOf(state: EtcdState): ReadonlyMap<RaftId, readonly string[]> {
  const urls = new Map<RaftId, readonly string[]>();
  for (const member of state.config.existing?.members ?? []) {
    urls.set(raftIdOf(member.id), member.peerUrls);
  }
  for (const member of membersOf(state)) urls.set(raftIdOf(member.id), member.peerUrls);
  return urls;
}
