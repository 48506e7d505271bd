import { spawnSync } from "node:child_process";
import { deflateRawSync, inflateRawSync } from "node:zlib";
import type { Doubt } from "../../core/operate/capacity/index.js";
import { type Kubectl, KubectlFailure } from "../clients/kubernetes/index.js";
import { AUTOSCALER_STATUS, LIVE_LISTING, NODE_DRAIN_POLICY } from "./kubernetes/index.js";
import type { InventoryFile } from "./read.js";

interface Listing {
  readonly resource: string;
  /** What may be missing without it. Null if there is no plan without it. */
  readonly about: Doubt["about"] | null;
  /** It protects no data and no quorum, so a role need not allow it. Any failure but that refusal still keeps a node in service. */
  readonly isOptional?: true;
  /** Only objects of this name are listed, because the others may be large or secret. */
  readonly name?: string;
  /** Default: all. */
  readonly namespace?: string | undefined;
  /** In lower case. Default: the singular of the resource. */
  readonly kind?: string;
  /** Listed only if this one has been. */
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
  { resource: "virtualmachineinstances.kubevirt.io", about: "evictions" },
  {
    resource: "replicas.longhorn.io",
    about: "evictions",
    followers: [
      { resource: "volumes.longhorn.io", about: "evictions" },
      {
        resource: "settings.longhorn.io",
        about: "evictions",
        name: NODE_DRAIN_POLICY,
      },
    ],
  },
  { resource: "cephclusters.ceph.rook.io", about: "evictions" },
  { resource: "services", about: "placement", isOptional: true },
  { resource: "resourcequotas", about: "placement", isOptional: true },
  { resource: "limitranges", about: "placement", isOptional: true },
  { resource: "persistentvolumeclaims", about: "placement" },
  { resource: "persistentvolumes", about: "placement" },
  { resource: "csinodes.storage.k8s.io", about: "placement", isOptional: true },
  { resource: "namespaces", about: "placement", isOptional: true },
  { resource: "priorityclasses.scheduling.k8s.io", about: "placement", isOptional: true },
  { resource: "nodepools.karpenter.sh", about: "placement", isOptional: true },
  { resource: "configmaps", about: "placement", name: AUTOSCALER_STATUS, isOptional: true },
  { resource: "daemonsets.apps", about: "policy", isOptional: true },
];

/** No single drain depends on these. */
const CONTROLLERS: readonly Listing[] = [
  {
    resource: "machineconfigpools.machineconfiguration.openshift.io",
    about: "policy",
  },
  { resource: "talosupgrades.tuppr.home-operations.com", about: "policy" },
  { resource: "kubernetesupgrades.tuppr.home-operations.com", about: "policy" },
  {
    resource: "plans.upgrade.cattle.io",
    about: "policy",
    followers: [{ resource: "configmaps", about: "policy", name: "default-controller-env" }],
  },
];

/** Only plans read these. No decision of the driver or of a rehearsal depends on them. */
const METRICS: Listing = {
  resource: "pods.metrics.k8s.io",
  kind: "podmetrics",
  about: "placement",
  followers: [{ resource: "nodes.metrics.k8s.io", kind: "nodemetrics", about: "placement" }],
};

/** They show whether a pod would start again. Secrets are never listed. */
const OF_STARTS: readonly Listing[] = [
  "configmaps",
  "serviceaccounts",
  "horizontalpodautoscalers.autoscaling",
].map((resource) => ({ resource, about: "placement", isOptional: true }));

/** The command that saves all that drains depend on. */
export const COLLECT_COMMAND =
  "kubectl get no,po,pdb,pv,pvc,ns,svc,rs,rc,deploy,sts,pc,quota,limits,cm,sa,hpa,csinodes,validatingwebhookconfigurations,mutatingwebhookconfigurations -A -o json";

/** The list of each kind that the cluster has, or a doubt in its place. The parts of a list are its pages. */
export type Listings = readonly (InventoryFile | Doubt)[];

/**
 * Lists each kind that plans need.
 *
 * @param isForGate - a gate asks every few seconds, and ConfigMaps are too large for that
 * @throws KubectlFailure if there is no plan without a kind that fails
 */
export const listCluster = (kubectl: Kubectl, isForGate = false): Promise<Listings> =>
  listAll(
    kubectl,
    [...LISTINGS, ...CONTROLLERS, METRICS, ...(isForGate ? [] : OF_STARTS)],
    doubtOf,
  );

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
 * @throws KubectlFailure
 */
export function listForRehearsal(
  kubectl: Kubectl,
  namespaces: readonly string[],
): Promise<Listings> {
  const listings: readonly Listing[] = [
    ...LISTINGS.map((each) => (NEEDED.test(each.resource) ? { ...each, about: null } : each)),
    ...CONTROLLERS,
    { resource: "storageclasses.storage.k8s.io", about: "placement" },
    { resource: "clusterroles.rbac.authorization.k8s.io", about: "pods" },
    { resource: "clusterrolebindings.rbac.authorization.k8s.io", about: "pods" },
    ...namespaces.flatMap((namespace) => OF_NAMESPACES.map((each) => ({ ...each, namespace }))),
  ];
  return listAll(kubectl, listings, doubtOf);
}

/** Like {@link listCluster}, for one resource that a rehearsal can do without. @param namespace - default: all */
export const listResource = (
  kubectl: Kubectl,
  resource: string,
  namespace?: string,
): Promise<Listings> =>
  listAll(kubectl, [{ resource, kind: resource, about: "pods", namespace }], doubtOf);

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

/**
 * Lists what drains depend on. The only doubts are those about optional kinds that the role may not list.
 *
 * @param only - the resources to list, if not all
 * @throws KubectlFailure for any other failure, because a missing list may hide a budget or a rebuild
 */
export function listForDrains(kubectl: Kubectl, only?: readonly string[]): Promise<Listings> {
  const listings = LISTINGS.filter(({ resource }) => only?.includes(resource) ?? true);
  return listAll(kubectl, listings, (listing, failure) => {
    if (listing.isOptional && isForbidden(failure)) return doubtOf(listing, failure);
    throw new KubectlFailure(reasonOf(listing.resource, failure));
  });
}

const LISTINGS_AT_ONCE = 3;

async function listAll(
  kubectl: Kubectl,
  listings: readonly Listing[],
  onFailure: (listing: Listing, failure: KubectlFailure) => Doubt,
): Promise<Listings> {
  const left = [...listings];
  const found: (InventoryFile | Doubt)[] = [];
  while (left.length > 0) {
    const batch = left.splice(0, LISTINGS_AT_ONCE);
    const replies = await Promise.all(batch.map((listing) => list(kubectl, listing)));
    for (const [listing, reply] of replies) {
      if (reply instanceof KubectlFailure) found.push(onFailure(listing, reply));
      else if (reply.length > 0) {
        found.push(fileOf(listing, inflated(reply)));
        left.unshift(...(listing.followers ?? []));
      }
    }
  }
  return found;
}

/** The pages are compressed, because all are kept until the last listing ends, and they are very repetitive. */
async function list(
  kubectl: Kubectl,
  listing: Listing,
): Promise<[Listing, Uint8Array[] | KubectlFailure]> {
  const { resource, namespace, name } = listing;
  const fieldSelector = name && `metadata.name=${name}`;
  const pages: Uint8Array[] = [];
  try {
    for await (const { text } of kubectl.pages({ resource, namespace, fieldSelector }))
      pages.push(deflateRawSync(text, { level: 1 }));
    return [listing, pages];
  } catch (error) {
    if (error instanceof KubectlFailure) return [listing, error];
    throw error;
  }
}

function* inflated(pages: readonly Uint8Array[]): Generator<Uint8Array> {
  for (const page of pages) yield inflateRawSync(page);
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

const isForbidden = ({ status }: KubectlFailure): boolean => status?.code === 403;

const reasonOf = (name: string, failure: KubectlFailure): string =>
  isForbidden(failure)
    ? `kubectl may not list ${name}`
    : `kubectl could not list ${name} (${failure.message})`;

/** What a failed listing leaves open. @throws KubectlFailure if there is no plan without it */
function doubtOf(listing: Listing, failure: KubectlFailure): Doubt {
  const { about, isOptional } = listing;
  const { plural, kind } = namesOf(listing);
  if (about === null) throw failure;
  const reason = reasonOf(plural, failure);
  return { about, kind, reason, ...(isOptional && isForbidden(failure) && { isOptional }) };
}
