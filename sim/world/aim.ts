import type { HostState } from "../../core/host/index.js";
import type { NodeIndex } from "../../core/kernel/index.js";
import { pendingWrites } from "../../core/models/etcd/index.js";
import { type Aim, type Fault, faultRow, isAimed } from "../scenario/index.js";

/**
 * Returns the fault with the host, and the unit, that it affects if it begins now. Returns null if no host
 * matches its aim.
 *
 * @param spared - hosts to which a fault at a call does not move
 */
export function takeAim(
  fault: Fault,
  hosts: readonly HostState[],
  spared: readonly NodeIndex[] = [],
): Fault | null {
  const { aim } = fault;
  if (aim !== undefined) {
    const target = memberOf(hosts, aim);
    return target === null ? null : found(moved(fault, target, hosts.length), hosts);
  }
  if (!isAimed(fault) || !("host" in fault)) return fault;
  // Any host that fits, the drawn one first.
  for (let i = 0; i < hosts.length; i++) {
    const host = (fault.host + i) % hosts.length;
    const there =
      i > 0 && "visit" in fault && spared.includes(host) ? null : found({ ...fault, host }, hosts);
    if (there !== null) return there;
  }
  return null;
}

/** Returns the running member that matches, or null. */
function memberOf(hosts: readonly HostState[], aim: Aim): NodeIndex | null {
  let best: NodeIndex | null = null;
  let most = 0;
  for (const [node, host] of hosts.entries()) {
    const weight = host.power === "up" && host.etcd?.serving === true ? fitness(host, aim) : 0;
    if (weight > most) [best, most] = [node, weight];
  }
  return best;
}

/** How well a member matches; 0 if it does not. */
function fitness({ member }: HostState, aim: Aim): number {
  const raft = member?.run?.node;
  if (member === null || raft === undefined) return 0;
  switch (aim) {
    case "leader":
      // A leader that is cut off may not know of its successor, which has a later term.
      return raft.role === "leader" ? raft.term : 0;
    case "candidate":
      return raft.role === "candidate" || raft.role === "pre-candidate" ? raft.term + 1 : 0;
    case "writer":
      return pendingWrites(member.disk);
    case "follower":
      return raft.role === "follower" ? 1 : 0;
  }
}

/** Moves a fault to another host. A partition keeps its shape: the two hosts change places. */
function moved(fault: Fault, target: NodeIndex, hosts: number): Fault {
  if ("host" in fault) return { ...fault, host: target };
  if (!("from" in fault) || !faultRow(fault).aims) return fault;
  const { from, to } = fault;
  const inside = (side: readonly NodeIndex[]) => side.filter((node) => node < hosts);
  const [cut = []] = [inside(from), inside(to)].sort((a, b) => a.length - b.length);
  const [drawn] = cut;
  if (drawn === undefined || cut.includes(target)) return fault;
  const swap = (node: NodeIndex) => (node === drawn ? target : node === target ? drawn : node);
  return { ...fault, from: from.map(swap), to: to.map(swap) };
}

/** Completes a fault that searches with what it finds on its host. Returns null if it finds nothing. */
function found(fault: Fault, hosts: readonly HostState[]): Fault | null {
  const { searches, find } = faultRow(fault);
  if (searches?.(fault) !== true || !("host" in fault)) return fault;
  const host = hosts[fault.host];
  const values = host && find?.(fault, host);
  return values ? Object.assign({ ...fault }, values) : null;
}
