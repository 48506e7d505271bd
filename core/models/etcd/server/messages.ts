import { alwaysByReference, type Bytes, type Micros, SECOND } from "../../../kernel/index.js";
import { confStateOf, entrySize, type RaftId, type Snapshot } from "../../raft/index.js";
import { imageOfStores, raftIdOf, type StoreImage } from "../storage/index.js";
import type { RaftMessage } from "./events.js";
import type { EtcdOut } from "./reply.js";
import type { Running } from "./state.js";

/** A snapshot that was not confirmed for this long counts as lost (rafthttp's snapResponseReadTimeout). */
const SNAPSHOT_TIMEOUT: Micros = 5 * SECOND;

/**
 * Sends raft's messages as etcd's raft.go does: none to removed members, only the last of several append
 * responses, and snapshots with the current stores.
 */
export function sendMessages(
  run: Running,
  messages: readonly RaftMessage[],
  now: Micros,
  out: EtcdOut,
): void {
  const { length } = messages;
  for (let i = 0; i < length; i++) {
    const message = messages[i];
    if (message === undefined) continue;
    if (run.removed.size > 0 && run.removed.has(message.to)) continue;
    if (message.type === "MsgAppResp" && supersededAfter(messages, i)) continue;
    if (message.type === "MsgSnap") sendSnapshot(run, message, now, out);
    else sendMessage(message, out);
    if (message.type === "MsgApp") countAppend(run, message.to);
  }
}

function countAppend(run: Running, to: RaftId): void {
  run.stats.appendsSent++;
  const peer = run.stats.peers.get(to);
  if (peer === undefined) run.stats.peers.set(to, { sent: 1, failed: 0 });
  else peer.sent++;
}

function supersededAfter(messages: readonly RaftMessage[], position: number): boolean {
  for (let i = position + 1; i < messages.length; i++) {
    if (messages[i]?.type === "MsgAppResp") return true;
  }
  return false;
}

function sendMessage(message: RaftMessage, out: EtcdOut): void {
  const sizeBytes = messageBytes(message);
  out.effects.push({ kind: "send", to: message.to, message, sizeBytes });
}

alwaysByReference({ kind: "send", to: 0, message: null, sizeBytes: 0 }, "to");

function sendSnapshot(run: Running, message: RaftMessage, now: Micros, out: EtcdOut): void {
  const snapshot = currentSnapshot(run);
  run.snapshotsSent.set(message.to, now + SNAPSHOT_TIMEOUT);
  sendMessage({ ...message, snapshot }, out);
}

/** A snapshot of the stores at the last applied index. */
export function currentSnapshot(run: Running): Snapshot<StoreImage> {
  const { index, term } = run.stores.applied;
  const confState = confStateOf(run.node.tracker.config);
  return { index, term, confState, data: imageOfStores(run.stores) };
}

/** Approximate length of a message on the wire. */
export function messageBytes(message: RaftMessage): Bytes {
  let bytes = 32;
  const { entries, snapshot } = message;
  for (let i = 0; i < entries.length; i++) {
    const entry = entries[i];
    if (entry !== undefined) bytes += entrySize(entry);
  }
  if (snapshot !== null) bytes += snapshot.data?.bytes ?? 64;
  return bytes;
}

/** Whether a message answers a vote request; the bug `voteNotPersisted` sends these too early. */
export function isVoteResponse(message: RaftMessage): boolean {
  return message.type === "MsgVoteResp" || message.type === "MsgPreVoteResp";
}

/** A connection without messages for this long is closed (rafthttp's ConnReadTimeout). */
export const SILENCE_MAX: Micros = 5 * SECOND;

/** How often a message is sent on an idle connection. */
const LINK_HEARTBEAT: Micros = Math.floor(SILENCE_MAX / 3);

/**
 * Keeps the connections between followers open. Raft does not use them, but followers too check whether they
 * are connected to a quorum.
 */
export function keepConnected(run: Running, now: Micros, out: EtcdOut): void {
  if (now < run.linkHeartbeatAt) return;
  run.linkHeartbeatAt = now + LINK_HEARTBEAT;
  const { lead, role } = run.node;
  if (role === "leader") return;
  const message = { type: "link-heartbeat" } as const;
  for (const id of run.stores.membership.members.keys()) {
    const to = raftIdOf(id);
    if (to === run.id || to === lead) continue;
    out.effects.push({ kind: "send", to, message, sizeBytes: 32 });
  }
}

/** Records that a peer has sent a message. */
export function recordContact(run: Running, from: RaftId, now: Micros): void {
  const connection = run.connections.get(from);
  if (connection === undefined || now - connection.lastMessageAt > SILENCE_MAX) {
    run.connections.set(from, { since: now, lastMessageAt: now });
  } else {
    connection.lastMessageAt = now;
  }
}

/** Since when a peer is connected without a break; null if it is not connected. */
export function activeSince(run: Running, id: RaftId, now: Micros): Micros | null {
  const connection = run.connections.get(id);
  if (connection === undefined || now - connection.lastMessageAt > SILENCE_MAX) return null;
  return connection.since;
}

/** How many members have been connected since before `since`, this one included. */
export function connectedSince(
  run: Running,
  ids: readonly RaftId[],
  since: Micros,
  now: Micros,
): number {
  let connected = 0;
  for (const id of ids) {
    if (id === run.id || (activeSince(run, id, now) ?? since) < since) connected++;
  }
  return connected;
}
