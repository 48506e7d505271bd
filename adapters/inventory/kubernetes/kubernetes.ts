import type {
  Doubt,
  Inventory,
  Manifest,
  StartRisk,
} from "../../../core/operate/capacity/index.js";
import { namesText } from "../../../core/view/index.js";
import { type Field, isObject } from "../field.js";
import { LeftOut } from "../left-out.js";
import { type Problems, quoted, START } from "../problems.js";
import { PODS_MAX, type Rows } from "../rows.js";
import { nodeAccess } from "./access.js";
import { gpuOf, sizesOf } from "./amounts.js";
import { Coverage } from "./coverage.js";
import { type DescribedNode, describeNodes, PAUSE_ANNOTATIONS } from "./hosts.js";
import { fullName, namespaceOf } from "./names.js";
import { podRows } from "./pods.js";
import { CHANGED_KINDS, type Change, SnapshotReader, UnreadFields } from "./snapshot/index.js";
import { StartRisks } from "./starts/index.js";

/** Whether a document is an object of Kubernetes, or a list of them. */
export function isKubernetes({ value }: Field): boolean {
  return (
    isObject(value) &&
    (Object.hasOwn(value, "apiVersion") ||
      typeof value.kind === "string" ||
      Array.isArray(value.items))
  );
}

const kindOf = (object: Field): string => object.get("kind").text().trim().toLowerCase();

/** The items of a list; null for any other object. Older support bundles have bare arrays. */
function itemsOf(document: Field): Field[] | null {
  if (Array.isArray(document.value)) return document.items();
  const { value } = document.get("items");
  // Go writes an empty list as null.
  return value === undefined ? null : document.get("items").items();
}

/** The items of a typed list, such as a `NodeList`, have no kind of their own. */
const itemKind = (list: string): string => list.toLowerCase().replace(/list$/, "");

/** Whether it was written to be applied. `kubectl create --dry-run` adds a status with nothing but zeros. */
const isManifest = (object: Field): boolean =>
  object.get("metadata", "uid").isMissing &&
  object
    .get("status")
    .entries()
    .every(([, { value }]) => value === 0);

/** How the name of a list begins if it comes from a cluster, and not from a file. */
export const LIVE_LISTING = "kubectl get ";

/** Its kind is no real one, because a list of the ConfigMaps of another namespace must not end it. */
export const NO_CONFIG_MAPS: Doubt = {
  about: "placement",
  reason: "the input doesn't list the ConfigMaps that pods need to start",
  kind: "configmaps of pods",
};

/** So many pods or workloads that are left out are named. */
const NAMES_SHOWN = 5;

/** Keeps only what plans need of each object. Later files are changes to the cluster. */
export class KubernetesReader {
  readonly #snapshot = new SnapshotReader();
  readonly #leftOut = new LeftOut();
  readonly #nodes: (Pick<DescribedNode, "access" | "image" | "isPaused" | "spot"> & {
    readonly sized: string[] | null;
  })[] = [];
  /** The file of each object, by its kind and name. */
  readonly #files = new Map<string, Problems>();
  /** Of manifests that name none. */
  #namespace = "default";
  readonly #nodeNumbers = new Map<string, number>();
  readonly #coverage = new Coverage();
  readonly #starts = new StartRisks();
  #startRisks: readonly StartRisk[] = [];
  readonly #unread = new UnreadFields();
  readonly #changes = new Map<string, Change>();
  /** Changes that were saved from a cluster, with their files. Beside running pods, such an object is part of a newer dump. */
  readonly #saved = new Map<string, Problems>();
  readonly #filesWithPods = new Set<Problems>();
  /** The last file with pods that have a node. */
  #fileOfPods: Problems | null = null;
  /** Why the snapshot may not be the cluster that was asked about. */
  readonly #doubts: Doubt[] = [];
  #pods = 0;
  #isUsed = false;
  readonly #other: (kind: string, object: Field) => boolean;
  readonly #only: ((kind: string, object: Field) => boolean) | undefined;

  /**
   * @param other - sees each object too, and returns whether it has a use for it
   * @param only - chooses the objects to read, if not all
   */
  constructor(
    other: (kind: string, object: Field) => boolean,
    only?: (kind: string, object: Field) => boolean,
  ) {
    this.#other = other;
    this.#only = only;
  }

  /** Whether a document was added. */
  get isUsed(): boolean {
    return this.#isUsed;
  }

  /**
   * Adds an object or a list.
   *
   * @param dumped - the kind that the file has in a dump, in lower case; otherwise ""
   * @param file - the same for all documents of one file
   * @param list - the kind of the list, if the document is an item of one
   */
  add(document: Field, dumped: string, file: Problems, list = ""): void {
    this.#isUsed = true;
    if (document.isMissing) return;
    const named = Array.isArray(document.value) ? "" : kindOf(document);
    this.#coverage.seen.add(itemKind(named) || dumped);
    this.#coverage.dumped.add(dumped);
    if (file.file.startsWith(LIVE_LISTING)) this.#snapshot.liveKinds.add(dumped);
    const items = itemsOf(document);
    if (items !== null) {
      for (const item of items) this.add(item, dumped, file, named || "list");
      if (dumped === "") this.#coverage.addList(itemKind(named), document, file);
      return;
    }
    const own = named || itemKind(list) || dumped;
    // Longhorn and OpenShift have a `Node` of their own.
    const [, group] = /^(.*)\//.exec(document.get("apiVersion").text()) ?? [];
    const kind = group !== undefined && (own === "node" || own === "pod") ? `${own}.${group}` : own;
    if (this.#only?.(kind, document) === false) return;
    const isAlone = list === "" && dumped === "";
    if (isAlone) this.#coverage.addLone(kind, file);
    else if (dumped === "") this.#coverage.addItem(kind, file);
    this.#addObject(kind, document, file, isAlone);
  }

  /** What the objects lack, given what their sources are known to lack, and what their pods lack. Call it after `finish`. */
  gaps(known: readonly Doubt[]): Pick<Inventory, "doubts" | "unchecked" | "startRisks"> {
    const unread = this.#unread.doubts().map((reason): Doubt => ({ about: "placement", reason }));
    const all = [...known, ...this.#doubts, ...unread];
    return {
      ...this.#coverage.gaps(all, this.#snapshot.missingForWebhooks()),
      ...(this.#startRisks.length > 0 && { startRisks: this.#startRisks }),
    };
  }

  /** @param isAlone - whether it is in neither a list nor a dump */
  #addObject(kind: string, object: Field, file: Problems, isAlone: boolean): void {
    const isTwin = this.#isTwin(kind, object, file);
    this.#unread.add(kind, object);
    const isLater = isAlone && this.#fileOfPods !== null && this.#fileOfPods !== file;
    if (kind === "poddisruptionbudget" || CHANGED_KINDS.has(kind)) {
      const key = `${kind} ${namespaceOf(object)}/${object.get("metadata", "name").text()}`;
      // A budget that is saved in a file of its own brings its status and its owner.
      const mayBeEdited = isTwin || (isLater && kind !== "poddisruptionbudget");
      this.#changes.delete(key);
      this.#saved.delete(key);
      if (mayBeEdited || (isLater && isManifest(object))) {
        if (!isManifest(object)) this.#saved.set(key, file);
        this.#changes.set(key, [kind, object]);
        this.#unread.addTemplate(object);
        // A saved object that is unchanged must not hide what its pods show.
        if (isManifest(object) || !isTwin) this.#starts.addChange(kind, object);
        if (kind === "daemonset") this.#snapshot.add(kind, object, true);
        this.#other(kind, object);
        return;
      }
    } else if (kind === "pod") {
      if (!object.get("spec", "nodeName").isMissing) {
        this.#fileOfPods = file;
        this.#filesWithPods.add(file);
      }
      // Applying a manifest moves no pod. `helm template` also prints the pods of tests, which no release runs.
      else if (isManifest(object) && (isTwin || isHook(object))) return;
    } else if (kind === "node") {
      this.#addNode(object, isTwin);
      return;
    } else if (isLater && isManifest(object) && hasPods(object)) {
      const title = `${object.get("kind").text()} ${fullName(object)}`;
      if (kind === "job" || kind === "cronjob") this.#leftOut.add("manifests of Jobs and CronJobs");
      else {
        const reason = `the pods of ${title} are not planned; describe them as a Deployment`;
        this.#doubts.push({ about: "pods", reason });
      }
      return;
    }
    if (kind === "pod" && !isTwin && ++this.#pods > PODS_MAX) {
      const advice = "Read a part of the cluster.";
      file.refuse(START, "E_FILE_TOO_LARGE", "more pods", `at most ${PODS_MAX}`, advice);
      return;
    }
    const uses = [
      this.#snapshot.add(kind, object, isAlone),
      this.#starts.add(kind, object, file, isAlone),
      this.#other(kind, object),
    ];
    if (!isTwin && !uses.includes(true)) this.#leftOut.add(`objects of the kind ${quoted(kind)}`);
  }

  #addNode(object: Field, isTwin: boolean): void {
    const name = fullName(object);
    const number = (isTwin ? this.#nodeNumbers.get(name) : undefined) ?? this.#nodes.length;
    this.#nodeNumbers.set(name, number);
    if (isTwin) this.#snapshot.changeNode(number, object);
    else this.#snapshot.add("node", object);
    const allocatable = object.get("status", "allocatable");
    if (isTwin && allocatable.isMissing) return;
    this.#other("node", object);
    this.#nodes[number] = {
      image: object.get("status", "nodeInfo", "osImage").text(),
      isPaused: PAUSE_ANNOTATIONS.some(
        (key) => object.get("metadata", "annotations", key).text() === "true",
      ),
      sized: allocatable.isMissing ? null : allocatable.entries().map(([name]) => name),
      spot: object.spot,
      access: nodeAccess(object),
    };
  }

  /**
   * Whether an earlier file has the object. A list that one file has twice was saved by mistake. Such twins among nodes are
   * refused with those of other formats.
   */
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
    return first !== undefined && first !== file;
  }

  /** @param namespace - of manifests that name none */
  finish(problems: Problems, namespace?: string): Rows {
    this.#files.clear();
    this.#namespace = namespace ?? "default";
    for (const [key, file] of this.#saved) {
      const change = this.#changes.get(key);
      if (change === undefined || !this.#filesWithPods.has(file)) continue;
      this.#snapshot.add(...change);
      this.#changes.delete(key);
    }
    const { doubts, remarks } = this.#snapshot.apply([...this.#changes.values()], namespace);
    const { idle, unlisted } = this.#snapshot.withoutPods();
    const lack = `the input lacks the running pods of ${namesText(unlisted, NAMES_SHOWN)}; list the pods of all namespaces, with -A`;
    for (const reason of unlisted.length === 0 ? doubts : [...doubts, lack])
      this.#doubts.push({ about: "pods", reason });
    const { cluster, homeless, snapshot: kubernetes } = this.#snapshot.finish();
    if (homeless.length > 0) {
      const reason = `the change leaves no place for ${namesText(homeless)}; see orrery plan capacity`;
      this.#doubts.push({ about: "evictions", reason });
    }
    const { lacksConfigMaps, risks } = this.#starts.finish(cluster);
    this.#startRisks = risks;
    if (lacksConfigMaps) this.#doubts.push(NO_CONFIG_MAPS);
    const gpu = gpuOf(kubernetes.nodes);
    const { budgets, labelKeys, pods } = podRows(kubernetes, cluster, gpu);
    const nodes = kubernetes.nodes.map((node, i): DescribedNode => {
      const {
        access,
        image = "",
        isPaused = false,
        sized = null,
        spot = START,
      } = this.#nodes[i] ?? {};
      const stated = sized?.map((name) => [name, node.allocatable[name] ?? 0] as const);
      const sizes = stated === undefined ? null : sizesOf(Object.fromEntries(stated), gpu);
      return { node, access, image, isPaused, sizes, spot };
    });
    return {
      hosts: describeNodes(nodes, labelKeys),
      pods,
      budgets,
      kubernetes,
      leftOut: [
        ...this.#leftOut.lines(),
        ...(nodes.length === 0 ? [] : this.#strays(problems)),
        ...(idle.length === 0
          ? []
          : [`workloads that have no pods yet: ${namesText(idle, NAMES_SHOWN)}`]),
      ],
      ...(remarks.length > 0 && { changes: remarks }),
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
    const names = strays.map(({ name }) => name);
    return [`pods of nodes that aren't listed: ${namesText(names, NAMES_SHOWN)}`];
  }

  /** Reads the one pod or workload among the documents of a manifest, as it would be created in this cluster. */
  manifest(documents: readonly Field[], problems: Problems): Manifest | null {
    const found = documents
      .filter(isKubernetes)
      .flatMap((document) => itemsOf(document) ?? document)
      .filter(hasPods);
    const [object] = found;
    if (object === undefined || found.length > 1) {
      const what = found.length === 0 ? "no pod" : `${found.length} pods or workloads`;
      const expected = "one Pod, or one workload with a template, such as a Deployment";
      const advice = "Save it in a file of its own.";
      problems.refuse(found[1]?.spot ?? START, "E_INVENTORY_VALUE", what, expected, advice);
      return null;
    }
    if (kindOf(object) === "pod") this.#unread.add("pod", object);
    else this.#unread.addTemplate(object);
    const name = object.get("metadata", "name").text() || problems.file;
    return { name, ...this.#snapshot.manifestOf(object, namespaceOf(object) || this.#namespace) };
  }
}

const isHook = (pod: Field): boolean =>
  !pod.get("metadata", "annotations", "helm.sh/hook").isMissing;

/** Where a Pod, a workload and a CronJob have their containers. */
const TEMPLATES = ["spec", "spec template spec", "spec jobTemplate spec template spec"];

const hasPods = ({ value }: Field): boolean => TEMPLATES.some((path) => hasContainers(value, path));

function hasContainers(object: unknown, path: string): boolean {
  const at = (value: unknown, key: string): unknown => (isObject(value) ? value[key] : undefined);
  return Array.isArray([...path.split(" "), "containers"].reduce(at, object));
}
