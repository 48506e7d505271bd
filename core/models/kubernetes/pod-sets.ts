import type { AffinityTerm, Labels, Pod, PodQuery, PodSpec, Snapshot } from "./objects.js";
import { labelOf, selects } from "./selectors.js";

/** Which pods of a set count: all on nodes, those that aren't terminating, or those of them that are ready. */
type Counted = "placed" | "staying" | "healthy";

/** The pods that a rule or a budget is about, counted as they come and go. */
export class PodSet {
  /** Nodes without such a pod are absent. Empty for `healthy`, where only the total matters. */
  readonly byNode = new Map<number, number>();
  total = 0;
  /** Rises with each change. */
  version = 0;
  /** Pods of this set must stay out of the domains of these others. */
  readonly repelledBy: Repulsion[] = [];
  readonly #counted: Counted;

  constructor(counted: Counted) {
    this.#counted = counted;
  }

  count(pod: Pod, node: number, change: 1 | -1): void {
    if (!this.#counts(pod)) return;
    this.total += change;
    this.version++;
    if (this.#counted === "healthy") return;
    const pods = (this.byNode.get(node) ?? 0) + change;
    if (pods === 0) this.byNode.delete(node);
    else this.byNode.set(node, pods);
  }

  /** For a pod that has changed, but not moved. */
  recount(was: Pod, pod: Pod, node: number): void {
    const counted = this.#counts(was);
    if (counted !== this.#counts(pod)) this.count(counted ? was : pod, node, counted ? -1 : 1);
  }

  #counts({ isReady, isTerminating }: Pod): boolean {
    if (this.#counted === "placed") return true;
    return !isTerminating && (isReady || this.#counted === "staying");
  }
}

/** Pods that close their domains of a topology to others. */
export interface Repulsion {
  readonly pods: PodSet;
  readonly topologyKey: string;
}

interface Selected {
  readonly queries: readonly PodQuery[];
  readonly set: PodSet;
}

/** Makes one set for each query, and finds the sets of a pod without trying all of them. */
export class PodSets {
  readonly #sets = new Map<string, PodSet>();
  /** By namespace ("" for any), and by a label that all their pods have ("" for none). */
  readonly #index = new Map<string, Map<string, Selected[]>>();
  readonly #namespaces: ReadonlyMap<string, Labels>;

  constructor(namespaces: Snapshot["namespaces"]) {
    this.#namespaces = new Map(namespaces.map(({ labels, name }) => [name, labels]));
  }

  /** The pods that match all the queries. */
  selected(queries: readonly PodQuery[], counted: Counted): PodSet {
    const id = JSON.stringify(
      queries.map((each) => [each.selector, each.namespaces, each.namespaceSelector]),
    );
    return this.named(id, counted, (set) => this.#enter({ queries, set }));
  }

  /** A set whose pods know that they belong to it. */
  named(name: string, counted: Counted, whenNew?: (set: PodSet) => void): PodSet {
    const id = `${counted} ${name}`;
    let set = this.#sets.get(id);
    if (set === undefined) {
      set = new PodSet(counted);
      this.#sets.set(id, set);
      whenNew?.(set);
    }
    return set;
  }

  /** The pods that have this term of anti-affinity. */
  holding(term: AffinityTerm): PodSet {
    return this.named(`holding ${JSON.stringify(term)}`, "placed", (pods) => {
      this.selected([term], "placed").repelledBy.push({ pods, topologyKey: term.topologyKey });
    });
  }

  /** The sets of `selected` to which pods with this spec belong. */
  containing(spec: PodSpec): PodSet[] {
    const found = new Set<PodSet>();
    for (const namespace of [spec.namespace, ""]) {
      const byLabel = this.#index.get(namespace);
      if (byLabel === undefined) continue;
      const labels = Object.keys(spec.labels).map((key) => `${key}=${labelOf(spec.labels, key)}`);
      for (const label of ["", ...labels]) {
        for (const { queries, set } of byLabel.get(label) ?? []) {
          if (queries.every((query) => this.#matches(query, spec))) found.add(set);
        }
      }
    }
    return [...found];
  }

  #matches({ namespaces, namespaceSelector, selector }: PodQuery, spec: PodSpec): boolean {
    if (!selects(selector, spec.labels)) return false;
    if (namespaces.includes(spec.namespace)) return true;
    const name = { "kubernetes.io/metadata.name": spec.namespace };
    return selects(namespaceSelector, { ...this.#namespaces.get(spec.namespace), ...name });
  }

  #enter(selected: Selected): void {
    const [query] = selected.queries;
    if (query === undefined || query.selector === null) return;
    const needed = query.selector.findLast(({ operator }) => operator === "In");
    const labels = needed?.values.map((value) => `${needed.key}=${value}`) ?? [""];
    for (const namespace of query.namespaceSelector === null ? query.namespaces : [""]) {
      const byLabel = this.#index.get(namespace) ?? new Map<string, Selected[]>();
      this.#index.set(namespace, byLabel);
      for (const label of labels) {
        const list = byLabel.get(label) ?? [];
        byLabel.set(label, list);
        list.push(selected);
      }
    }
  }
}
