import type { NodeIndex } from "../kernel/index.js";
import { quorumOf } from "../rules/policy/index.js";
import { armTimer, type HostStep } from "./context.js";
import { nodeOfPeer } from "./etcd-peers.js";
import { packetBytes } from "./packet.js";
import type { HostState } from "./state.js";

/** Whether the host's etcd member runs and knows a leader. A host without a member is healthy. */
export function isHealthy(host: HostState): boolean {
  if (host.power !== "up") return false;
  const { etcd, member } = host;
  if (member === null) return true;
  return etcd?.serving === true && (member.run?.node.lead ?? 0) !== 0;
}

/**
 * Whether the running release has proved itself on this host: the host is healthy, and systemd has
 * not restarted its etcd since the boot. Without the second condition, a process that crashes every
 * few seconds would pass whenever it is checked between two crashes.
 */
export function isProven(host: HostState): boolean {
  if (!isHealthy(host)) return false;
  for (const { name, unit } of host.daemons.values()) {
    if (name === "etcd") return (host.systemd.units.get(unit)?.service?.restarts ?? 0) === 0;
  }
  return true;
}

/** Asks the other voting members whether they are healthy, before this host reboots. */
export function askQuorum(step: HostStep): void {
  const { host, out } = step;
  const { member } = host;
  const run = member?.run ?? null;
  if (run === null || host.etcd?.serving !== true) {
    step.inbox.push({ to: "locksmith", stimulus: { kind: "quorum-checked", ok: true } });
    return;
  }
  const voters = run.node.tracker.config.incoming;
  const call = host.nextCall++;
  host.probe = { call, voters: voters.length, healthy: [] };
  const packet = { kind: "health-request", call } as const;
  for (const voter of voters) {
    const node = nodeOfPeer(host, voter);
    if (node === null || node === host.config.index) continue;
    out.effects.push({ kind: "send", to: node, packet, bytes: packetBytes(packet) });
  }
  armTimer(step, "host", { kind: "arm-timer", timer: "probe", delay: PROBE_TIMEOUT });
}

export function probeAnswered(
  step: HostStep,
  from: NodeIndex,
  call: number,
  healthy: boolean,
): void {
  const { probe } = step.host;
  if (probe === null || probe.call !== call) return;
  if (healthy && !probe.healthy.includes(from)) probe.healthy.push(from);
  if (probe.healthy.length >= quorumOf(probe.voters)) concludeProbe(step);
}

/** Ends the probe and reports whether a quorum would remain without this host. */
export function concludeProbe(step: HostStep): void {
  const { probe } = step.host;
  if (probe === null) return;
  step.host.probe = null;
  armTimer(step, "host", { kind: "cancel-timer", timer: "probe" });
  const ok = probe.healthy.length >= quorumOf(probe.voters);
  step.inbox.push({ to: "locksmith", stimulus: { kind: "quorum-checked", ok } });
}

/** Time that a probe waits for replies, in µs. */
const PROBE_TIMEOUT = 1_000_000;
