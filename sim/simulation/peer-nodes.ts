import { type EtcdProcess, type HostState, nodeOfPeer } from "../../core/host/index.js";
import type { NodeIndex } from "../../core/kernel/index.js";
import type { RaftId } from "../../core/models/raft/index.js";

/**
 * Remembers the results of `nodeOfPeer` for one host, which never change while its etcd process runs. Raft IDs have 52
 * bits, and V8 hashes such numbers more slowly than it looks through a short list.
 */
export class PeerNodes {
  #process: EtcdProcess | null = null;
  #ids: RaftId[] = [];
  #nodes: NodeIndex[] = [];

  /** The node of a peer, or null if the host has no address of it. */
  of(host: HostState, id: RaftId): NodeIndex | null {
    if (host.etcd === this.#process) {
      const ids = this.#ids;
      for (let i = 0; i < ids.length; i++) if (ids[i] === id) return this.#nodes[i] as NodeIndex;
    }
    return this.#learn(host, id);
  }

  #learn(host: HostState, id: RaftId): NodeIndex | null {
    if (host.etcd !== this.#process) {
      this.#process = host.etcd;
      this.#ids = [];
      this.#nodes = [];
    }
    const node = nodeOfPeer(host, id);
    if (node === null || host.etcd === null) return node;
    this.#ids.push(id);
    this.#nodes.push(node);
    return node;
  }
}
