import type { Manifest } from "../../../core/capacity/index.js";
import { type Field, isObject } from "../field.js";
import { LeftOut } from "../left-out.js";
import { type Problems, quoted, START } from "../problems.js";
import { PODS_MAX, type Rows } from "../rows.js";
import { gpuOf, sizesOf } from "./amounts.js";
import { type DescribedNode, describeNodes, PAUSE_ANNOTATIONS } from "./hosts.js";
import { fullName, namespaceOf } from "./names.js";
import { podRows } from "./pods.js";
import { SnapshotReader } from "./snapshot/index.js";

/** Whether a document is an object of Kubernetes, or a list of them. */
export function isKubernetes({ value }: Field): boolean {
  return isObject(value) && (Object.hasOwn(value, "apiVersion") || Array.isArray(value.items));
}

const kindOf = (object: Field): string => object.get("kind").text().trim().toLowerCase();

/** The objects of a document, each with its kind. Those in a `NodeList` of the API have none of their own. */
function objectsOf(document: Field, absent: string): (readonly [kind: string, object: Field])[] {
  if (document.isMissing) return [];
  const isArray = Array.isArray(document.value);
  const kind = (isArray ? "" : kindOf(document)) || absent;
  const items = isArray ? document : document.get("items");
  if (items.isMissing && !kind.endsWith("list")) return [[kind, document]];
  return items.items().map((object) => [kindOf(object) || kind.replace(/list$/, ""), object]);
}

/** So many pods of missing nodes are named. */
const STRAYS_SHOWN = 5;

/** Keeps only what plans need of each object. Of an object that is in several files, the first counts. */
export class KubernetesReader {
  readonly #snapshot = new SnapshotReader();
  readonly #leftOut = new LeftOut();
  readonly #nodes: (Pick<DescribedNode, "image" | "isPaused" | "spot"> & {
    readonly sized: string[] | null;
  })[] = [];
  /** The file of each object, by its kind and name. */
  readonly #files = new Map<string, Problems>();
  /** Namespaces in which admission may change or refuse a new pod, with the kind that does so. */
  readonly #admissions = new Map<string, string>();
  #pods = 0;
  #isUsed = false;
  readonly #other: (kind: string, object: Field) => boolean;

  /** @param other - sees each object too, and returns whether it has a use for it */
  constructor(other: (kind: string, object: Field) => boolean) {
    this.#other = other;
  }

  /** Whether a document was added. */
  get isUsed(): boolean {
    return this.#isUsed;
  }

  /**
   * Adds an object or a list.
   *
   * @param kind - of objects that name none, or of their list
   * @param file - the same for all documents of one file
   */
  add(document: Field, kind: string, file: Problems): void {
    this.#isUsed = true;
    for (const [own, object] of objectsOf(document, kind.toLowerCase())) {
      // Longhorn and OpenShift have a `Node` of their own.
      const [, group] = /^(.*)\//.exec(object.get("apiVersion").text()) ?? [];
      const isOther = group !== undefined && (own === "node" || own === "pod");
      this.#addObject(isOther ? `${own}.${group}` : own, object, file);
    }
  }

  #addObject(kind: string, object: Field, file: Problems): void {
    if (this.#isTwin(kind, object, file)) return;
    if (kind === "pod" && ++this.#pods > PODS_MAX) {
      const advice = "Read a part of the cluster.";
      file.refuse(START, "E_FILE_TOO_LARGE", "more pods", `at most ${PODS_MAX}`, advice);
      return;
    }
    const uses = [this.#snapshot.add(kind, object), this.#other(kind, object)];
    if (!uses.includes(true)) this.#leftOut.add(`objects of the kind ${quoted(kind)}`);
    if (kind === "resourcequota" || kind === "limitrange") {
      this.#admissions.set(namespaceOf(object) || "default", object.get("kind").text() || kind);
    }
    if (kind !== "node") return;
    const allocatable = object.get("status", "allocatable");
    this.#nodes.push({
      image: object.get("status", "nodeInfo", "osImage").text(),
      isPaused: PAUSE_ANNOTATIONS.some(
        (key) => object.get("metadata", "annotations", key).text() === "true",
      ),
      sized: allocatable.isMissing ? null : allocatable.entries().map(([name]) => name),
      spot: object.spot,
    });
  }

  /** A list that one file has twice was saved by mistake. Twins among nodes are refused with those of other formats. */
  #isTwin(kind: string, object: Field, file: Problems): boolean {
    const isCounted = kind === "pod" || kind === "poddisruptionbudget";
    if (!isCounted && kind !== "node" && object.get("metadata", "name").isMissing) return false;
    const name = fullName(object);
    const first = this.#files.get(`${kind} ${name}`);
    if (first === undefined) this.#files.set(`${kind} ${name}`, file);
    else if (first === file && isCounted) {
      const [found, expected] = [`a second ${quoted(name)}`, "one object of each kind and name"];
      file.refuse(object.spot, "E_INVENTORY_DUPLICATE", found, expected, "Remove one of them.");
    }
    return first !== undefined && (first !== file || kind !== "node");
  }

  finish(problems: Problems): Rows {
    this.#files.clear();
    const { cluster, snapshot: kubernetes } = this.#snapshot.finish();
    const gpu = gpuOf(kubernetes.nodes);
    const { budgets, labelKeys, pods } = podRows(kubernetes, cluster, gpu);
    const nodes = kubernetes.nodes.map((node, i): DescribedNode => {
      const { image = "", isPaused = false, sized = null, spot = START } = this.#nodes[i] ?? {};
      const stated = sized?.map((name) => [name, node.allocatable[name] ?? 0] as const);
      const sizes = stated === undefined ? null : sizesOf(Object.fromEntries(stated), gpu);
      return { node, image, isPaused, sizes, spot };
    });
    return {
      hosts: describeNodes(nodes, labelKeys),
      pods,
      budgets,
      kubernetes,
      leftOut: [...this.#leftOut.lines(), ...(nodes.length === 0 ? [] : this.#strays(problems))],
      ...(gpu === null ? {} : { gpu }),
    };
  }

  /** kubectl lists one kind after the other, and pods outlive their node for a while. */
  #strays(problems: Problems): string[] {
    const strays = this.#snapshot.strays();
    const [first] = strays;
    if (first === undefined) return [];
    const others = strays.length > 1 ? `, and ${strays.length - 1} more such pods` : "";
    const found = `the pod ${quoted(first.name)} on the unknown host ${quoted(first.node)}${others}`;
    const advice = "Such pods are left out. If the node still exists, add it.";
    problems.warn(START, "E_INVENTORY_REFERENCE", found, "a host of the inventory", advice);
    const names = strays.slice(0, STRAYS_SHOWN).map(({ name }) => name);
    if (strays.length > STRAYS_SHOWN) names.push(`${strays.length - STRAYS_SHOWN} more`);
    return [`pods of nodes that aren't listed: ${names.join(", ")}`];
  }

  /** Reads the one pod or workload among the documents of a manifest, as it would be created in this cluster. */
  manifest(documents: readonly Field[], problems: Problems): Manifest | null {
    const found = documents
      .filter(isKubernetes)
      .flatMap((document) => objectsOf(document, ""))
      .filter(([, object]) => TEMPLATES.some((path) => hasContainers(object.value, path)));
    const [, object] = found[0] ?? [];
    if (object === undefined || found.length > 1) {
      const what = found.length === 0 ? "no pod" : `${found.length} pods or workloads`;
      const expected = "one Pod, or one workload with a template, such as a Deployment";
      const advice = "Save it in a file of its own.";
      problems.refuse(found[1]?.[1].spot ?? START, "E_INVENTORY_VALUE", what, expected, advice);
      return null;
    }
    const spec = this.#snapshot.specOf(object);
    const admission = this.#admissions.get(spec.namespace);
    const doubts = [
      ...spec.doubts,
      ...(object.get("spec", "volumeClaimTemplates").isMissing ? [] : ["it needs a new volume"]),
      ...(admission === undefined ? [] : [`its namespace has a ${admission}`]),
    ];
    const name = object.get("metadata", "name").text() || problems.file;
    return { name, spec: { ...spec, doubts } };
  }
}

/** Where a Pod, a workload and a CronJob have their containers. */
const TEMPLATES = ["spec", "spec template spec", "spec jobTemplate spec template spec"];

function hasContainers(object: unknown, path: string): boolean {
  const at = (value: unknown, key: string): unknown => (isObject(value) ? value[key] : undefined);
  return Array.isArray([...path.split(" "), "containers"].reduce(at, object));
}
