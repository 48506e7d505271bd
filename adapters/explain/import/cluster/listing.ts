import { isIP } from "node:net";
import { groupBy } from "../../../../core/view/index.js";
import type { Listed, ListedNode, ListedPod } from "../containers/index.js";

const shortOf = (name: string): string => (isIP(name) ? name : name.replace(/\..*/, ""));

/** The nodes and pods of all files. Of an object that is listed twice, the later state counts. */
export class Listing {
  readonly nodes: readonly ListedNode[];
  readonly pods: readonly ListedPod[];
  readonly #podsByName: ReadonlyMap<string, readonly ListedPod[]>;
  /** Null for an address or short name that several nodes have. */
  readonly #nodesByAlias = new Map<string, string | null>();

  constructor(listed: readonly Listed[]) {
    const latest = new Map<string, Listed>();
    for (const one of listed) {
      const key = one.kind === "pod" ? `${one.namespace}/${one.name}` : one.name;
      if (one.updated >= (latest.get(key)?.updated ?? 0)) latest.set(key, one);
    }
    this.nodes = [...latest.values()].filter((one) => one.kind === "node");
    this.pods = [...latest.values()].filter((one) => one.kind === "pod");
    this.#podsByName = groupBy(this.pods, ({ name }) => name);
    const aliases = this.#nodesByAlias;
    const ofPods = this.pods.flatMap(({ node }) => (node ? { name: node, addresses: [] } : []));
    for (const { name, addresses } of [...this.nodes, ...ofPods]) {
      for (const alias of [name, shortOf(name), ...addresses].filter(Boolean))
        aliases.set(alias, aliases.has(alias) && aliases.get(alias) !== name ? null : name);
    }
    for (const { name } of this.nodes) aliases.set(name, name);
  }

  /** The node with this name, short name or address. */
  nodeOf(label: string): string | undefined {
    const name = label.toLowerCase();
    const short = shortOf(name);
    const aliases = this.#nodesByAlias;
    return aliases.get(name) ?? (aliases.get(short) === short ? short : undefined);
  }

  /** The last pod among some names, such as the parts of a path. If several namespaces have it, the names must include one. */
  podAmong(names: readonly string[]): ListedPod | undefined {
    const pods = names.map((name) => this.#podsByName.get(name)).findLast(Boolean) ?? [];
    return pods.length === 1 ? pods[0] : pods.find(({ namespace }) => names.includes(namespace));
  }
}
