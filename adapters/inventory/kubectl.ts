import { spawnSync } from "node:child_process";
import { closeSync, mkdtempSync, openSync, readSync, rmSync } from "node:fs";
import { tmpdir } from "node:os";
import { join } from "node:path";
import { isatty } from "node:tty";
import { deflateRawSync, inflateRawSync } from "node:zlib";
import type { Doubt } from "../../core/operate/capacity/index.js";
import { AUTOSCALER_STATUS, LIVE_LISTING, NODE_DRAIN_POLICY } from "./kubernetes/index.js";
import type { InventoryFile } from "./read.js";

/** kubectl could not be run, or could not list the nodes. The message is its own. */
export class KubectlError extends Error {}

interface Listing {
  readonly resource: string;
  /** What may be missing without it. Null if there is no plan without it. */
  readonly about: Doubt["about"] | null;
  /** A cluster without this custom resource doesn't have its controller either. */
  readonly isCustom?: true;
  /** Only objects of this name are listed, because the others may be large or secret. */
  readonly name?: string;
  /** Default: all. */
  readonly namespace?: string;
  /** In lower case. Default: the singular of the resource. */
  readonly kind?: string;
  /** Listed only if this one has been, because each listing is a process. */
  readonly followers?: readonly Listing[];
}

const BUDGETS = "poddisruptionbudgets.policy";
const REPLICAS = "replicas.longhorn.io";

/** Pods and budgets come right after each other, so that they agree as far as possible. */
const LISTINGS: readonly Listing[] = [
  { resource: "nodes", about: null },
  { resource: "pods", about: "pods" },
  { resource: BUDGETS, about: "evictions" },
  { resource: "replicasets.apps", about: "evictions" },
  { resource: "deployments.apps", about: "evictions" },
  { resource: "statefulsets.apps", about: "evictions" },
  { resource: "replicationcontrollers", about: "evictions" },
  { resource: "validatingwebhookconfigurations.admissionregistration.k8s.io", about: "evictions" },
  { resource: "mutatingwebhookconfigurations.admissionregistration.k8s.io", about: "evictions" },
  { resource: "virtualmachineinstances.kubevirt.io", about: "evictions", isCustom: true },
  {
    resource: REPLICAS,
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
  { resource: "services", about: "placement" },
  { resource: "resourcequotas", about: "placement" },
  { resource: "limitranges", about: "placement" },
  { resource: "persistentvolumeclaims", about: "placement" },
  { resource: "persistentvolumes", about: "placement" },
  { resource: "csinodes.storage.k8s.io", about: "placement" },
  { resource: "namespaces", about: "placement" },
  { resource: "priorityclasses.scheduling.k8s.io", about: "placement" },
  { resource: "nodepools.karpenter.sh", about: "placement", isCustom: true },
  { resource: "configmaps", about: "placement", name: AUTOSCALER_STATUS },
  { resource: "daemonsets.apps", about: "policy" },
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
  function* list(listing: Listing): Generator<InventoryFile | Doubt> {
    const flags = [`--context=${context}`, REQUEST_TIMEOUT, ...connection];
    const output = namelessFile();
    try {
      const failure = run(program, wordsOf(listing, flags), output);
      if (failure === null) {
        yield fileOf(listing, partsOf(output));
        for (const follower of listing.followers ?? []) yield* list(follower);
      } else yield* doubtsOf(listing, failure);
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
 * @param only - the resources to list, if not all. Each is needed, unless it is forbidden
 * @throws KubectlError
 */
export async function listForDrains(
  kubectl: (words: readonly string[]) => Promise<string>,
  only?: readonly string[],
): Promise<(InventoryFile | Doubt)[]> {
  const list = (listing: Listing): Promise<(InventoryFile | Doubt)[]> =>
    pagesOf(kubectl, listing).then(
      (pages) => {
        left.push(...(listing.followers ?? []));
        return [fileOf(listing, pages)];
      },
      (error: Error) => {
        const { message } = error;
        // One lost request must not hide the budget or the rebuild that holds a cordon, or make a workload look deleted.
        const isNeeded =
          only !== undefined ||
          listing.about === "pods" ||
          listing.resource === BUDGETS ||
          (listing.resource === REPLICAS && isOfServer(error) && !/not ?found/i.test(message));
        if (isNeeded && !/forbidden/i.test(message)) throw new KubectlError(message);
        return doubtsOf(listing, message);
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

/** How kubectl begins a line with the API server's refusal, and one that says that there was no answer. */
export const REFUSED_BY_SERVER = /^(?:Error from server|The .* is invalid)/m;
export const UNANSWERED = /^(?:Unable to connect|The connection to|kubectl got no answer)/m;

/** Whether the API server has refused a request or has not answered, so that other words for it would fail too. */
export const isOfServer = ({ message, stderr = message }: Error & { stderr?: string }): boolean =>
  REFUSED_BY_SERVER.test(stderr) || UNANSWERED.test(stderr);

/** Larger pages cost memory, and smaller ones more processes. */
const PAGE_OBJECTS = 250;

/** `--raw` costs a fiftieth of `--output=json`, which decodes every object. If a page fails, as with 410, the whole listing does. */
async function pagesOf(
  kubectl: (words: readonly string[]) => Promise<string>,
  listing: Listing,
): Promise<Iterable<Uint8Array>> {
  // Only kubectl's discovery knows the version of a custom resource. All others have v1.
  const whole = async (): Promise<Uint8Array[]> => [Buffer.from(await kubectl(wordsOf(listing)))];
  if (listing.isCustom) return whole();
  const [plural, ...group] = listing.resource.split(".");
  const path = `${group.length === 0 ? "/api" : `/apis/${group.join(".")}`}/v1/${plural}`;
  const query = new URLSearchParams({ limit: String(PAGE_OBJECTS) });
  if (listing.name !== undefined) query.set("fieldSelector", `metadata.name=${listing.name}`);
  const pages: Uint8Array[] = [];
  do {
    const page = await kubectl(["get", `--raw=${path}?${query}`]).catch((error: Error) => {
      if (pages.length > 0 || isOfServer(error)) throw error;
      return "";
    });
    const token = continueToken(page);
    // A wrapper around kubectl may not pass on --raw.
    if (token === null && pages.length === 0) return whole();
    if (token === null || token === query.get("continue"))
      throw new KubectlError(`kubectl get ${plural} printed no list of them`);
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

/** What a failed listing leaves open. @throws KubectlError if there is no plan without it */
function doubtsOf(listing: Listing, failure: string): Doubt[] {
  const { about, isCustom } = listing;
  const { plural, kind } = namesOf(listing);
  if (about === null) throw new KubectlError(failure);
  if (/forbidden/i.test(failure))
    return [{ about, kind, reason: `kubectl may not list ${plural}` }];
  if (isCustom && /doesn't have a resource type/.test(failure)) return [];
  return [{ about, kind, reason: `kubectl could not list ${plural} (${failure})` }];
}

/** Returns the last line of its complaint, or null if it succeeds. It keeps the terminal's input, for plugins that log in. */
function run(program: string, args: readonly string[], output: number): string | null {
  const { error, signal, status, stderr } = spawnSync(program, args, {
    stdio: [isatty(0) ? "inherit" : "ignore", output, "pipe"],
    encoding: "utf8",
    timeout: TIMEOUT_MS,
  });
  if (error !== undefined) {
    const isMissing = "code" in error && error.code === "ENOENT";
    throw new KubectlError(isMissing ? `no program ${program} on the PATH` : error.message);
  }
  if (status === 0) return null;
  return stderr.trim().split("\n").at(-1)?.slice(0, 300) || `exit with ${signal ?? status}`;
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
  for (let position = 0; ; ) {
    const part = Buffer.allocUnsafe(1 << 20);
    const count = readSync(descriptor, part, 0, part.length, position);
    if (count === 0) return;
    position += count;
    yield part.subarray(0, count);
  }
}
