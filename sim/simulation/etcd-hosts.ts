import type { HostState } from "../../core/host/index.js";
import type { NodeIndex } from "../../core/kernel/index.js";

/** The hosts on which etcd has ever run. Questions about it follow most steps, and few of a thousand hosts can matter. */
export class EtcdHosts {
  /** In ascending order. Readers keep this array. */
  readonly nodes: NodeIndex[] = [];
  readonly #known = new Set<NodeIndex>();

  /** Call it after each step that may have started etcd. */
  note(node: NodeIndex, { etcd, member }: HostState): void {
    if ((etcd === null && member === null) || this.#known.has(node)) return;
    this.#known.add(node);
    this.nodes.splice(this.nodes.findLastIndex((other) => other < node) + 1, 0, node);
  }
}
