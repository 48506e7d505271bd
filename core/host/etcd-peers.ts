/**
 * Finds the hosts of a member's peers. `etcd.peers` remembers them for the life of the process, because every message of Raft
 * needs one. It keeps a peer that has left the member list, which must still learn of its removal.
 */

import type { NodeIndex } from "../kernel/index.js";
import type { DiscoveredPeer } from "../models/discovery/index.js";
import { type InitialMember, peerUrlsOf, raftIdOf } from "../models/etcd/index.js";
import { nodeAt } from "./etcd-image.js";
import type { HostState } from "./state.js";

/** Remembers where a removed member has called from. It is not in the member list, but must be told of its removal. */
export function noteRemovedPeer({ member, etcd }: HostState, node: NodeIndex, id: number): void {
  const removed = member?.run?.removed;
  if (removed !== undefined && removed.size > 0 && removed.has(id)) etcd?.peers.set(id, node);
}

/** The raft id of a host's member, also after its process has ended; 0 if it never ran. */
export function lastRaftId({ member }: HostState): number {
  const id = member?.disk.durable.identity?.memberId;
  return id === undefined ? 0 : raftIdOf(id);
}

/** Returns the node of a peer by its raft id, or null if this host has no address of it. */
export function nodeOfPeer(host: HostState, id: number): NodeIndex | null {
  const known = host.etcd?.peers.get(id);
  if (known !== undefined) return known;
  if (host.member === null) return null;
  const node = nodesOfUrls(host, peerUrlsOf(host.member).get(id) ?? [])[0] ?? null;
  if (node !== null) host.etcd?.peers.set(id, node);
  return node;
}

export function nodesOfUrls(host: HostState, urls: readonly string[]): NodeIndex[] {
  return urls.flatMap((url) => {
    const address = /^https?:\/\/([^:/]+)/.exec(url)?.[1] ?? "";
    const node = nodeAt(host.config, address);
    return node === undefined ? [] : [node];
  });
}

/** Returns this member's name and peer URLs from its environment. */
export function ownMember(host: HostState): InitialMember {
  const environment = host.etcd?.environment ?? {};
  const urls = environment.ETCD_INITIAL_ADVERTISE_PEER_URLS ?? "";
  return {
    name: environment.ETCD_NAME ?? host.config.name,
    peerUrls: urls === "" ? [`http://${host.config.address}:2380`] : urls.split(","),
  };
}

/** Parses `name=url,name=url`. Several URLs with one name belong to one member. */
export function parseInitialCluster(text: string): InitialMember[] {
  const peers = text.split(",").flatMap((pair) => {
    const at = pair.indexOf("=");
    return at <= 0 ? [] : [{ name: pair.slice(0, at).trim(), peerUrl: pair.slice(at + 1).trim() }];
  });
  return groupPeers(peers);
}

export function groupPeers(peers: readonly DiscoveredPeer[]): InitialMember[] {
  const urls = new Map<string, string[]>();
  for (const { name, peerUrl } of peers) urls.set(name, [...(urls.get(name) ?? []), peerUrl]);
  return [...urls].map(([name, peerUrls]) => ({ name, peerUrls }));
}
