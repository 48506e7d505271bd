import type { Micros } from "../kernel/index.js";
import { etcd, type PeerMessage } from "../models/etcd/index.js";
import type { RaftId } from "../models/raft/index.js";
import { MemberOutput } from "./member-output.js";
import type { HostState } from "./state.js";

/**
 * Delivers a message of another member to the host's member alone. Replication mostly involves no other machine, so a
 * world saves time if it carries out a plain output itself. It must pass any other output to `completeStep`.
 */
export function receiveAlone(
  { member, etcd: process, slept = 0 }: HostState,
  from: RaftId,
  message: PeerMessage,
  now: Micros,
): MemberOutput {
  const output = new MemberOutput();
  if (member === null || process === null || !process.serving) return output;
  etcd.step(member, { kind: "peer-message", from, message }, now - slept, output);
  return output;
}

/** The same for a finished sync of the disk. */
export function syncAlone(
  { member, etcd: process, slept = 0 }: HostState,
  token: number,
  now: Micros,
): MemberOutput {
  const output = new MemberOutput();
  if (member === null || process === null || !process.serving) return output;
  etcd.step(member, { kind: "disk-synced", token }, now - slept, output);
  return output;
}
