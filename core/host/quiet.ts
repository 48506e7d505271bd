import type { Micros, Out } from "../kernel/index.js";
import {
  messageBytes,
  type RaftMessage,
  receiveQuietly,
  tickQuietly,
} from "../models/etcd/index.js";
import { peerPacket, refusesPeer } from "./etcd-listeners.js";
import { nodeOfPeer } from "./etcd-peers.js";
import type { HostEffect, HostFact, HostStimulus } from "./events.js";
import type { Packet } from "./packet.js";
import type { HostState } from "./state.js";

/**
 * Most events of a run are ticks of idle etcd members and heartbeats between them. These functions handle them with the
 * same result as the usual way through the machines of a host, in a fraction of the time. They return the messages to
 * other members. A tick also arms its timer again. Null, with the state unchanged, for all other events.
 *
 * @param wasQuiet - whether the host's last event was a quiet one too
 */
export function tickIfQuiet(
  { member, etcd, slept = 0 }: HostState,
  { owner, timer }: HostStimulus & { readonly kind: "timer" },
  now: Micros,
  wasQuiet = false,
): readonly RaftMessage[] | null {
  if (owner !== "etcd" || member === null || etcd === null || !etcd.serving) return null;
  return timer === member.run?.tickTimer.timer ? tickQuietly(member, now - slept, wasQuiet) : null;
}

/** The same for a message of another member. */
export function receiveIfQuiet(
  host: HostState,
  packet: Packet & { readonly kind: "peer" },
  now: Micros,
  wasQuiet = false,
): readonly RaftMessage[] | null {
  const { member, etcd, slept = 0 } = host;
  if (member === null || etcd === null || !etcd.serving || refusesPeer(host, packet)) return null;
  return receiveQuietly(member, packet.from, packet.message, now - slept, wasQuiet);
}

/** The same for any event. */
export function messagesIfQuiet(
  host: HostState,
  stimulus: HostStimulus,
  now: Micros,
): readonly RaftMessage[] | null {
  if (stimulus.kind === "timer") return tickIfQuiet(host, stimulus, now);
  if (stimulus.kind !== "packet" || stimulus.packet.kind !== "peer") return null;
  return receiveIfQuiet(host, stimulus.packet, now);
}

/** The same as a step: false, with the state unchanged, if the event is not quiet. */
export function stepQuietly(
  host: HostState,
  stimulus: HostStimulus,
  now: Micros,
  { effects }: Out<HostFact, HostEffect>,
): boolean {
  const messages = messagesIfQuiet(host, stimulus, now);
  if (messages === null) return false;
  if (stimulus.kind === "timer") {
    const { owner, timer } = stimulus;
    effects.push({ kind: "arm-timer", owner, timer, delay: tickOf(host) });
  }
  const from = host.member?.run?.id ?? 0;
  for (const message of messages) {
    const to = nodeOfPeer(host, message.to);
    if (to === null) continue;
    const packet = peerPacket(host, from, message);
    effects.push({ kind: "send", to, packet, bytes: messageBytes(message) });
  }
  return true;
}

/** The time between two ticks of a host's etcd member. */
export function tickOf({ member }: HostState): Micros {
  return member?.config.tick ?? 0;
}
