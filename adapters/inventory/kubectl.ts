import { spawnSync } from "node:child_process";
import { closeSync, fstatSync, mkdtempSync, openSync, readSync, rmSync } from "node:fs";
import { tmpdir } from "node:os";
import { join } from "node:path";
import { isatty } from "node:tty";
import { deflateRawSync, inflateRawSync } from "node:zlib";
import type { Doubt } from "../../core/operate/capacity/index.js";
import { absenceOf, type Failure, isOfServer } from "./discovery.js";
import { AUTOSCALER_STATUS, LIVE_LISTING, NODE_DRAIN_POLICY } from "./kubernetes/index.js";
import type { InventoryFile } from "./read.js";

/** kubectl could not be run, or could not list a kind that is needed. */
export class KubectlError extends Error {}

interface Listing {
  readonly resource: string;
  /** What may be missing without it. Null if there is no plan without it. */
  readonly about: Doubt["about"] | null;
  /** A cluster without this custom resource doesn't have its controller either. */
  readonly isCustom?: true;
  /** It protects no data and no quorum, so a role need not allow it. Any failure but that refusal still keeps a node in service. */
  readonly isOptional?: true;
  /** Only objects of this name are listed, because the others may be large or secret. */
  readonly name?: string;
  /** Default: all. */
  readonly namespace?: string;
  /** In lower case. Default: the singular of the resource. */
  readonly kind?: string;
  /** Listed only if this one has been, because each listing is a process. */
  readonly followers?: readonly Listing[];
}

/** Pods and budgets come right after each other, so that they agree as far as possible. */
const LISTINGS: readonly Listing[] = [
  { resource: "nodes", about: null },
  { resource: "pods", about: "pods" },
  { resource: "poddisruptionbudgets.policy", about: "evictions" },
  { resource: "replicasets.apps", about: "evictions", isOptional: true },
  { resource: "deployments.apps", about: "evictions", isOptional: true },
  { resource: "statefulsets.apps", about: "evictions", isOptional: true },
  { resource: "replicationcontrollers", about: "evictions", isOptional: true },
  {
    resource: "validatingwebhookconfigurations.admissionregistration.k8s.io",
    about: "evictions",
    isOptional: true,
  },
  {
    resource: "mutatingwebhookconfigurations.admissionregistration.k8s.io",
    about: "evictions",
    isOptional: true,
  },
  { resource: "virtualmachineinstances.kubevirt.io", about: "evictions", isCustom: true },
  {
    resource: "replicas.longhorn.io",
    about: "evictions",
    isCustom: true,
    followers: [
      { resource: "volumes.longhorn.io", about: "evictions", isCustom: true },
      {
        resource: "settings.longhorn.io",
        about: "evictions",
        isCustom: true,
        name: NODE_DRAIN_POLICY,
      },
    ],
  },
  { resource: "services", about: "placement", isOptional: true },
  { resource: "resourcequotas", about: "placement", isOptional: true },
  { resource: "limitranges", about: "placement", isOptional: true },
  { resource: "persistentvolumeclaims", about: "placement" },
  { resource: "persistentvolumes", about: "placement" },
  { resource: "csinodes.storage.k8s.io", about: "placement", isOptional: true },
  { resource: "namespaces", about: "placement", isOptional: true },
  { resource: "priorityclasses.scheduling.k8s.io", about: "placement", isOptional: true },
  { resource: "nodepools.karpenter.sh", about: "placement", isCustom: true, isOptional: true },
  { resource: "configmaps", about: "placement", name: AUTOSCALER_STATUS, isOptional: true },
  { resource: "daemonsets.apps", about: "policy", isOptional: true },
  {
    resource: "machineconfigpools.machineconfiguration.openshift.io",
    about: "policy",
    isCustom: true,
  },
  { resource: "talosupgrades.tuppr.home-operations.com", about: "policy", isCustom: true },
  { resource: "kubernetesupgrades.tuppr.home-operations.com", about: "policy", isCustom: true },
  {
    resource: "plans.upgrade.cattle.io",
    about: "policy",
    isCustom: true,
    followers: [{ resource: "configmaps", about: "policy", name: "default-controller-env" }],
  },
];

/** Only plans read these. No decision of the driver or of a rehearsal depends on them. */
const METRICS: Listing = {
  resource: "pods.metrics.k8s.io",
  kind: "podmetrics",
  about: "placement",
  isCustom: true,
  followers: [
    { resource: "nodes.metrics.k8s.io", kind: "nodemetrics", about: "placement", isCustom: true },
  ],
};

/** The command that saves all that drains depend on. */
export const COLLECT_COMMAND =
  "kubectl get no,po,pdb,pv,pvc,ns,svc,rs,rc,deploy,sts,pc,quota,limits,csinodes,validatingwebhookconfigurations,mutatingwebhookconfigurations -A -o json";

/** For each listing. kubectl asks for 500 objects at a time, and each of these requests has the shorter limit. */
const TIMEOUT_MS = 30 * 60_000;
const REQUEST_TIMEOUT = "--request-timeout=2m";

/**
 * Runs `kubectl get` for each kind that plans need, and yields its output. A kind that cannot be listed yields a doubt.
 *
 * @param connection - more flags for kubectl, such as `--as=viewer`
 * @throws KubectlError
 */
export function* listCluster(
  context: string,
  program = "kubectl",
  connection: readonly string[] = [],
  listings: readonly Listing[] = [...LISTINGS, METRICS],
): Generator<InventoryFile | Doubt> {
  const flags = [`--context=${context}`, REQUEST_TIMEOUT, ...connection];
  const discovered = new Map<string, string | Failure>();
  function isAbsent({ isCustom, resource }: Listing, failure: Failure): boolean {
    if (!isCustom) return false;
    const asking = absenceOf(resource, failure);
    for (let step = asking.next(); ;) {
      if (step.done) return step.value;
      const reply = discovered.get(step.value) ?? run(program, [...rawWords(step.value), ...flags]);
      discovered.set(step.value, reply);
      step = asking.next(reply);
    }
  }
  function* list(listing: Listing): Generator<InventoryFile | Doubt> {
    const output = namelessFile();
    try {
      const reply = run(program, wordsOf(listing, flags), output);
      const failure = typeof reply === "string" ? flawOf(...endsOf(output)) : reply;
      if (failure === null) {
        yield fileOf(listing, partsOf(output));
        for (const follower of listing.followers ?? []) yield* list(follower);
      } else if (!isAbsent(listing, failure)) yield doubtOf(listing, failure);
    } finally {
      closeSync(output);
    }
  }
  for (const listing of listings) yield* list(listing);
}

/** Without these, a rehearsal would run other pods than the cluster has, or in other places. */
const NEEDED = /^(?:pod|deployments|statefulsets|daemonsets|services$|persistentvolume)/;

/** What a rehearsal reads in the namespaces whose pods run. It reads no Secret. */
const OF_NAMESPACES: readonly Listing[] = [
  { resource: "configmaps", about: null },
  ...`jobs.batch cronjobs.batch horizontalpodautoscalers.autoscaling ingresses.networking.k8s.io
    networkpolicies.networking.k8s.io serviceaccounts roles.rbac.authorization.k8s.io rolebindings.rbac.authorization.k8s.io`
    .split(/\s+/)
    .map((resource): Listing => ({ resource, about: "pods" })),
];

/**
 * Like {@link listCluster}, with all that the pods of these namespaces need to run.
 *
 * @throws KubectlError
 */
export function listForRehearsal(
  context: string,
  namespaces: readonly string[],
): Generator<InventoryFile | Doubt> {
  return listCluster(
    context,
    "kubectl",
    [],
    [
      ...LISTINGS.map((each) => (NEEDED.test(each.resource) ? { ...each, about: null } : each)),
      { resource: "storageclasses.storage.k8s.io", about: "placement" },
      { resource: "clusterroles.rbac.authorization.k8s.io", about: "pods" },
      { resource: "clusterrolebindings.rbac.authorization.k8s.io", about: "pods" },
      ...namespaces.flatMap((namespace) => OF_NAMESPACES.map((each) => ({ ...each, namespace }))),
    ],
  );
}

/**
 * Like {@link listCluster}, for one resource that a rehearsal can do without.
 *
 * @param namespace - default: all
 * @throws KubectlError
 */
export function listResource(
  context: string,
  resource: string,
  namespace?: string,
): Generator<InventoryFile | Doubt> {
  const listing: Listing = { resource, kind: resource, about: "pods" };
  return listCluster(context, "kubectl", [], [{ ...listing, ...(namespace && { namespace }) }]);
}

/** The namespace in which kubectl works by default. It reads only the kubeconfig. */
export function namespaceOf(context: string): string {
  const words = [
    "config",
    "view",
    "--minify",
    `--context=${context}`,
    "--output=jsonpath={..namespace}",
  ];
  return spawnSync("kubectl", words, { encoding: "utf8" }).stdout?.trim() || "default";
}

/** Each listing is a process, which counts against the memory of a pod. */
const LISTINGS_AT_ONCE = 3;

/**
 * Lists what drains depend on, in memory. Unlike `listCluster` it doesn't block, so a caller can renew its claims meanwhile.
 *
 * @param kubectl - returns the output, or rejects with kubectl's complaint
 * @param only - the resources to list, if not all
 * @returns the lists, and a doubt for each optional kind that the role may not list
 * @throws KubectlError for any other failure, because a missing list may hide a budget or a rebuild
 */
export async function listForDrains(
  kubectl: (words: readonly string[]) => Promise<string>,
  only?: readonly string[],
): Promise<(InventoryFile | Doubt)[]> {
  const discovered = new Map<string, Promise<string | Failure>>();
  async function isAbsent({ isCustom, resource }: Listing, failure: Failure): Promise<boolean> {
    if (!isCustom) return false;
    const asking = absenceOf(resource, failure);
    for (let step = asking.next(); ;) {
      if (step.done) return step.value;
      const reply =
        discovered.get(step.value) ?? kubectl(rawWords(step.value)).catch((error: Error) => error);
      discovered.set(step.value, reply);
      step = asking.next(await reply);
    }
  }
  const list = (listing: Listing): Promise<(InventoryFile | Doubt)[]> =>
    pagesOf(kubectl, listing).then(
      (pages) => {
        left.push(...(listing.followers ?? []));
        return [fileOf(listing, pages)];
      },
      async (failure: Error) => {
        if (await isAbsent(listing, failure)) return [];
        if (listing.isOptional && isForbidden(failure)) return [doubtOf(listing, failure)];
        throw new KubectlError(reasonOf(listing.resource, failure));
      },
    );
  const left = LISTINGS.filter(
    ({ about, isCustom, resource }) =>
      only?.includes(resource) ?? (about !== "policy" || !isCustom),
  );
  const found: (InventoryFile | Doubt)[] = [];
  while (left.length > 0) {
    found.push(...(await Promise.all(left.splice(0, LISTINGS_AT_ONCE).map(list))).flat());
  }
  return found;
}

/** Larger pages cost memory, and smaller ones more processes. */
const PAGE_OBJECTS = 250;

/** `--raw` costs a fiftieth of `--output=json`, which decodes every object. If a page fails, as with 410, the whole listing does. */
async function pagesOf(
  kubectl: (words: readonly string[]) => Promise<string>,
  listing: Listing,
): Promise<Iterable<Uint8Array>> {
  // Only kubectl's discovery knows the version of a custom resource. All others have v1.
  const whole = async (): Promise<Uint8Array[]> => {
    const text = await kubectl(wordsOf(listing));
    const flaw = flawOf(text.slice(0, END_BYTES), text.slice(-END_BYTES));
    if (flaw !== null) throw new KubectlError(flaw.message);
    return [Buffer.from(text)];
  };
  if (listing.isCustom) return whole();
  const [plural, ...group] = listing.resource.split(".");
  const path = `${group.length === 0 ? "/api" : `/apis/${group.join(".")}`}/v1/${plural}`;
  const query = new URLSearchParams({ limit: String(PAGE_OBJECTS) });
  if (listing.name !== undefined) query.set("fieldSelector", `metadata.name=${listing.name}`);
  const pages: Uint8Array[] = [];
  do {
    const page = await kubectl(rawWords(`${path}?${query}`)).catch((error: Error) => {
      if (pages.length > 0 || isOfServer(error)) throw error;
      return "";
    });
    const token = continueToken(page);
    // A wrapper around kubectl may not pass on --raw.
    if (token === null && pages.length === 0) return whole();
    if (token === null || token === query.get("continue")) throw new KubectlError(NO_LIST);
    // All pages are kept until the last listing ends, and they are very repetitive.
    pages.push(deflateRawSync(page, { level: 1 }));
    query.set("continue", token);
  } while (query.get("continue") !== "");
  return inflated(pages);
}

function* inflated(pages: readonly Uint8Array[]): Generator<Uint8Array> {
  for (const page of pages) yield inflateRawSync(page);
}

/** "" on the last page. Null if the text is no list of the API, such as a proxy's login page. */
function continueToken(page: string): string | null {
  // The API server writes the metadata first, so the items need not be parsed twice.
  const [head] = /^\{[^{]*"metadata":\{[^{}]*\},"items":/.exec(page) ?? [];
  try {
    const { items, metadata } = JSON.parse(head === undefined ? page : `${head}[]}`);
    return items === undefined || !metadata ? null : String(metadata.continue ?? "");
  } catch {
    return null;
  }
}

const NO_LIST = "it printed no whole list";

/** So much of each end of a list has all fields but the items. */
const END_BYTES = 4_096;

/**
 * What is wrong with the output of a kubectl that has succeeded; null if it begins and ends like a list without a further page.
 * The reader of the items finds any other damage.
 */
function flawOf(start: string, end: string): Failure | null {
  const [head] = /^\s*\{.*?"items"\s*:/s.exec(start) ?? [];
  const [tail] = /(?:\]|\bnull\b)[^\]]*\}\s*$/.exec(end) ?? [];
  const isWhole = head && tail && !/"continue"\s*:\s*"[^"]/.test(head + tail);
  return isWhole ? null : { message: NO_LIST };
}

function endsOf(descriptor: number): [start: string, end: string] {
  const read = (position: number): string => {
    const part = Buffer.alloc(END_BYTES);
    return part.toString("utf8", 0, readSync(descriptor, part, 0, END_BYTES, position));
  };
  return [read(0), read(Math.max(0, fstatSync(descriptor).size - END_BYTES))];
}

const rawWords = (path: string): string[] => ["get", `--raw=${path}`];

function wordsOf({ resource, name, namespace }: Listing, flags: readonly string[] = []): string[] {
  const only = name === undefined ? [] : [`--field-selector=metadata.name=${name}`];
  const scope = namespace === undefined ? "--all-namespaces" : `--namespace=${namespace}`;
  return ["get", resource, scope, "--output=json", ...flags, ...only];
}

function namesOf({ kind, resource }: Listing): { readonly plural: string; readonly kind: string } {
  if (kind !== undefined) return { plural: resource, kind };
  const [plural = ""] = resource.split(".");
  return { plural, kind: plural.replace(/(?<=ss)es$|s$/, "") };
}

function fileOf(listing: Listing, parts: Iterable<Uint8Array>): InventoryFile {
  const { plural, kind } = namesOf(listing);
  return { file: LIVE_LISTING + plural, kind, content: { parts } };
}

/** Whether the API server itself has answered with 403. A proxy on the way may use the same word. */
const isForbidden = ({ message, stderr = message }: Failure): boolean =>
  /^Error from server \(Forbidden\)/m.test(stderr);

const reasonOf = (name: string, failure: Failure): string =>
  isForbidden(failure)
    ? `kubectl may not list ${name}`
    : `kubectl could not list ${name} (${failure.message})`;

/** What a failed listing leaves open. @throws KubectlError if there is no plan without it */
function doubtOf(listing: Listing, failure: Failure): Doubt {
  const { about, isOptional } = listing;
  const { plural, kind } = namesOf(listing);
  if (about === null) throw new KubectlError(failure.message);
  const reason = reasonOf(plural, failure);
  return { about, kind, reason, ...(isOptional && isForbidden(failure) && { isOptional }) };
}

/** Returns its output, or "" if that goes to a file. It keeps the terminal's input, for plugins that log in. */
function run(
  program: string,
  args: readonly string[],
  output: number | "pipe" = "pipe",
): string | Failure {
  const { error, signal, status, stderr, stdout } = spawnSync(program, args, {
    stdio: [isatty(0) ? "inherit" : "ignore", output, "pipe"],
    encoding: "utf8",
    timeout: TIMEOUT_MS,
  });
  if (error !== undefined) {
    const isMissing = "code" in error && error.code === "ENOENT";
    throw new KubectlError(isMissing ? `no program ${program} on the PATH` : error.message);
  }
  if (status === 0) return stdout ?? "";
  const message = stderr.trim().split("\n").at(-1)?.slice(0, 300);
  return { message: message || `exit with ${signal ?? status}`, stderr };
}

/** The output may be too large for memory and has passwords, so it goes to a file that is deleted before it is written. */
function namelessFile(): number {
  const folder = mkdtempSync(join(tmpdir(), "orrery-"));
  try {
    return openSync(join(folder, "list"), "w+", 0o600);
  } finally {
    rmSync(folder, { recursive: true });
  }
}

function* partsOf(descriptor: number): Generator<Uint8Array> {
  for (let position = 0; ;) {
    const part = Buffer.allocUnsafe(1 << 20);
    const count = readSync(descriptor, part, 0, part.length, position);
    if (count === 0) return;
    position += count;
    yield part.subarray(0, count);
  }
}
