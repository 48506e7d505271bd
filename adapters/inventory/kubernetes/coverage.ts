import type { Doubt, Inventory } from "../../../core/operate/capacity/index.js";
import { DUMP_LACKS_BUDGETS, DUMP_LACKS_PODS, UNLISTED_BUDGETS } from "../dumps.js";
import type { Field } from "../field.js";
import type { Problems } from "../problems.js";

/** Only `kubectl cluster-info dump` prints lists of all these kinds into one file. */
const OF_DUMP = ["node", "event", "replicationcontroller", "pod"];
/** Unasked, it dumps kube-system and the current namespace. */
const NAMESPACES_OF_PLAIN_DUMP = 2;

const BUDGETS = "poddisruptionbudget";

/** Without these, no drain is sure to end. A pod that needs any other kind, such as a volume, has a doubt of its own. */
const ESSENTIAL = new Set(["node", "pod", BUDGETS]);

/** No pod shows that a webhook covers it. */
const WEBHOOKS = "validatingwebhookconfiguration";
const NO_WEBHOOKS: Doubt = {
  about: "evictions",
  reason: "the input lists no admission webhooks, which can refuse evictions",
  kind: WEBHOOKS,
};

/** What decides whether a replacement is created, with the kinds that show it. */
const OF_ADMISSION: readonly (readonly [words: string, ...kinds: string[]])[] = [
  ["templates", "replicaset", "statefulset"],
  ["Pod Security labels", "namespace"],
  ["quotas", "resourcequota"],
  ["limit ranges", "limitrange"],
  ["priority classes", "priorityclass"],
];

/**
 * Knows which kinds the input has whole. Only a list shows that: a chart's one budget says nothing about the other budgets of a
 * cluster. All kinds are in lower case.
 */
export class Coverage {
  /** For each file that is no part of a dump's folder, the kinds in its lists, with the number of typed lists. */
  readonly #files = new Map<Problems, Map<string, number>>();
  /** Kinds whose last list says that another page follows. */
  readonly #cut = new Set<string>();

  /** Kinds of which the input has an object or an empty list. */
  readonly seen = new Set<string>();

  /** The files with a pod, and those with a budget, that is in no list. */
  readonly #withLonePods = new Set<Problems>();
  readonly #withLoneBudgets = new Set<Problems>();
  /** Kinds that a dump has a file for, or a live cluster has listed. */
  readonly dumped = new Set<string>();

  /** Adds an object that is in neither a list nor a dump. */
  addLone(kind: string, file: Problems): void {
    if (kind === "pod") this.#withLonePods.add(file);
    else if (kind === BUDGETS) this.#withLoneBudgets.add(file);
  }

  /** A file of single objects describes a cluster if it has pods too. Otherwise its budgets are additions. */
  #showsBudgets(): boolean {
    const hasPods = (file: Problems): boolean =>
      this.#withLonePods.has(file) || this.#files.get(file)?.has("pod") === true;
    return (
      this.dumped.has(BUDGETS) ||
      this.#files.values().some((kinds) => kinds.has(BUDGETS)) ||
      this.#withLoneBudgets.values().some(hasPods)
    );
  }

  addItem(kind: string, file: Problems): void {
    const kinds = this.#files.get(file) ?? new Map<string, number>();
    if (!kinds.has(kind)) this.#files.set(file, kinds.set(kind, 0));
  }

  /** @param kind - of its items; "" for a plain `List` */
  addList(kind: string, list: Field, file: Problems): void {
    if (kind === "") {
      // kubectl prints the same empty List for every kind.
      const isEmpty = !this.#files.has(file);
      if (isEmpty && /(?:pdb|budget)[^/\\]*$/i.test(file.file)) this.addItem(BUDGETS, file);
      return;
    }
    const kinds = this.#files.get(file) ?? new Map<string, number>();
    this.#files.set(file, kinds.set(kind, (kinds.get(kind) ?? 0) + 1));
    if (list.get("metadata", "continue").text() === "") this.#cut.delete(kind);
    else this.#cut.add(kind);
  }

  /**
   * What the input lacks, given what its sources are known to lack.
   *
   * @param ofWebhooks - missing kinds that its webhooks refer to
   */
  gaps(
    known: readonly Doubt[],
    ofWebhooks: readonly string[],
  ): Pick<Inventory, "doubts" | "unchecked"> {
    const all = this.#open(known);
    const isSaid = (kind: string): boolean =>
      this.seen.has(kind) || all.some((each) => each.kind === kind);
    if (this.seen.has("pod")) {
      if (!this.#showsBudgets() && !all.some(({ kind }) => kind === BUDGETS))
        all.push(UNLISTED_BUDGETS);
      if (!isSaid(WEBHOOKS)) all.push(NO_WEBHOOKS);
      const missing = OF_ADMISSION.filter(([, ...kinds]) => !kinds.some(isSaid));
      const words = missing
        .map(([each]) => each)
        .join(", ")
        .replace(/, (?!.*,)/, " or ");
      const reason = `the input lists no ${words}, which can keep replacements from being created`;
      const kind = missing[0]?.[1];
      if (kind !== undefined) all.push({ about: "placement", reason, kind });
      for (const kind of ofWebhooks) {
        const reason = `the input lists no ${kind}s, which show whether a replacement waits for a webhook`;
        all.push({ about: "placement", reason, kind });
      }
    }
    const doubts = all.filter(
      ({ about, kind }) => about === "policy" || kind === undefined || ESSENTIAL.has(kind),
    );
    const unchecked = all.filter((each) => !doubts.includes(each));
    return { ...(doubts.length > 0 && { doubts }), ...(unchecked.length > 0 && { unchecked }) };
  }

  /** The doubts that no list has ended, and those that the lists raise themselves. */
  #open(known: readonly Doubt[]): Doubt[] {
    const doubts = new Set(known);
    const supplied = new Set<string>();
    for (const kinds of this.#files.values()) {
      const isDump = OF_DUMP.every((kind) => (kinds.get(kind) ?? 0) > 0);
      const isPartial = isDump && (kinds.get("pod") ?? 0) <= NAMESPACES_OF_PLAIN_DUMP;
      if (isPartial) doubts.add(DUMP_LACKS_PODS);
      if (isDump) doubts.add(DUMP_LACKS_BUDGETS);
      for (const kind of kinds.keys()) if (!isPartial || kind !== "pod") supplied.add(kind);
    }
    return [
      ...[...doubts].filter(({ kind }) => kind === undefined || !supplied.has(kind)),
      ...[...this.#cut].map(
        (kind): Doubt => ({
          about: kind === BUDGETS ? "evictions" : "pods",
          reason: `the last pages of the ${kind} list are missing`,
          kind,
        }),
      ),
    ];
  }
}
