import type { Node, NodeTerms } from "./objects.js";
import { nodeLabelOf, selectsNode } from "./selectors.js";

/** The values of one label. */
interface Domains {
  /** For each node, the number of its value; -1 without the label. */
  readonly of: Int32Array;
  readonly nodes: ReadonlyMap<string, readonly number[]>;
}

/** Looks up nodes by their labels, which don't change. */
export class Topology {
  readonly #nodes: readonly Node[];
  readonly #domains = new Map<string, Domains>();
  readonly #selected = new Map<string, Int32Array>();

  constructor(nodes: readonly Node[]) {
    this.#nodes = nodes;
  }

  /** For each node, the number of its domain; -1 if it lacks the label. */
  domains(key: string): Int32Array {
    return this.#byLabel(key).of;
  }

  /** The nodes that match, in ascending order. */
  selected(all: readonly NodeTerms[]): Int32Array {
    const id = all.length === 0 ? "" : JSON.stringify(all);
    let nodes = this.#selected.get(id);
    if (nodes === undefined) {
      const matching = this.#narrowest(all).filter((i) => selectsNode(all, this.#nodes[i] as Node));
      nodes = Int32Array.from(new Set(matching)).sort();
      this.#selected.set(id, nodes);
    }
    return nodes;
  }

  /** Each local volume has a rule of its own, and trying all nodes for each would take quadratic time. */
  #narrowest(all: readonly NodeTerms[]): readonly number[] {
    let fewest: readonly number[] | null = null;
    for (const [term = [], ...others] of all) {
      for (const { key, operator, values } of others.length === 0 ? term : []) {
        if (operator !== "In") continue;
        const nodes = values.flatMap((value) => this.#byLabel(key).nodes.get(value) ?? []);
        if (fewest === null || nodes.length < fewest.length) fewest = nodes;
      }
    }
    return fewest ?? [...this.#nodes.keys()];
  }

  #byLabel(key: string): Domains {
    const known = this.#domains.get(key);
    if (known !== undefined) return known;
    const nodes = new Map<string, number[]>();
    const of = Int32Array.from(this.#nodes, (node, i) => {
      const value = nodeLabelOf(node, key);
      if (value === null) return -1;
      const same = nodes.get(value) ?? [];
      nodes.set(value, same);
      same.push(i);
      return same[0] as number;
    });
    this.#domains.set(key, { of, nodes });
    return { of, nodes };
  }
}
