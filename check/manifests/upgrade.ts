/** Reads two versions of manifests, and finds what `kubectl apply` or `helm upgrade` would change. */

import { isDeepStrictEqual } from "node:util";
import type { Parsed } from "../../core/kernel/index.js";
import {
  NODE_NAME,
  type Pod,
  pendingPod,
  type Strategy,
} from "../../core/models/kubernetes/index.js";
import type { Item, Named } from "../../sim/manifests/index.js";
import { addressOfService, Images, KINDS, wordsIn } from "../../sim/manifests/index.js";
import {
  failedIn,
  findApiPrograms,
  type NextPods,
  type PodService,
  secretsOf,
  templateNameOf,
  valuesOfSecret,
  type WorkloadSpec,
  withNextSecrets,
} from "../../sim/scenario/index.js";
import { warningsOnWithout } from "../compose/index.js";
import { answerTo, isLive, isMadeAnew, keeps } from "./immutable.js";
import { INSTALL_API, type ManifestOptions, type Manifests, readManifests } from "./read.js";

const HOOKS = [
  ["before", /pre-upgrade|PreSync/],
  ["after", /post-upgrade|PostSync/],
] as const;

/** A workload with the object that it was read from. */
interface Read {
  readonly spec: WorkloadSpec;
  readonly object: Item;
  /** Its pods' template with all variables and files, without the places of their lines. */
  readonly settings: string;
}

/** `OnDelete` counts as a rolling update, in which the operator deletes each pod. */
function strategyOf(kind: WorkloadSpec["kind"], spec: Item): Strategy {
  if (kind === "StatefulSet" || kind === "DaemonSet") {
    const partition = Number(spec.get("updateStrategy", "rollingUpdate", "partition").value) || 0;
    const isOrdered =
      kind === "StatefulSet" && spec.get("podManagementPolicy").value !== "Parallel";
    return { kind: "OneByOne", partition, isOrdered };
  }
  if (kind !== "Deployment" || spec.get("strategy", "type").value === "Recreate")
    return { kind: "Recreate" };
  const limitOf = (key: string): number | string => {
    const given = String(spec.get("strategy", "rollingUpdate", key).value);
    return /^\d+$/.test(given) ? Number(given) : /^\d+%$/.test(given) ? given : "25%";
  };
  return {
    kind: "RollingUpdate",
    maxSurge: limitOf("maxSurge"),
    maxUnavailable: limitOf("maxUnavailable"),
  };
}

function workloadsIn({ pods, written }: Manifests): Read[] {
  const secrets = secretsOf({ pods });
  const withValues = (key: string, value: unknown): unknown =>
    key === "place" || key === "pods"
      ? undefined
      : typeof value === "string"
        ? secrets.reveal(value)
        : value;
  return pods.workloads.map((spec, i) => {
    const object = written.workloads[i]?.object as Item;
    const strategy = strategyOf(spec.kind, object.get("spec"));
    return { spec: { ...spec, strategy }, object, settings: JSON.stringify(spec, withValues) };
  });
}

function hookOf({ spec, object }: Read): NextPods["workloads"][number]["hook"] {
  const annotations = object.get("metadata", "annotations");
  const text = `${annotations.get("helm.sh/hook").value} ${annotations.get("argocd.argoproj.io/hook").value}`;
  return spec.kind === "Job" ? HOOKS.find(([, sign]) => sign.test(text))?.[0] : undefined;
}

/** The workload in the first version. A Job that is deleted after it has run is made anew. */
function formerOf(read: Read, all: readonly Read[]): Read | undefined {
  const { kind, namespace, name } = read.spec;
  const former = all.find(
    ({ spec }) => spec.kind === kind && spec.namespace === namespace && spec.name === name,
  );
  const isGone =
    hookOf(read) !== undefined ||
    former?.object.get("spec", "ttlSecondsAfterFinished").isMissing === false;
  return isGone ? undefined : former;
}

function changeOf(read: Read, former: Read | undefined): NextPods["workloads"][number]["change"] {
  if (former === undefined) return "template";
  const keys = read.spec.kind === "Pod" ? ["containers", "volumes"] : ["template"];
  if (!keys.every((key) => keeps(former.object, read.object, `spec.${key}`))) return "template";
  if (read.spec.kind === "Job") return undefined;
  if (former.settings !== read.settings) return "settings";
  return former.spec.pods.length === read.spec.pods.length ? undefined : "replicas";
}

const isSameObject = (one: Named, other: Named): boolean =>
  one.kind === other.kind && one.namespace === other.namespace && one.name === other.name;

/** What a controller has made, as in a dump, is never applied. */
const appliedIn = ({ written }: Manifests, without: readonly string[]): Named[] =>
  written.objects.filter(
    ({ item, name }) =>
      !without.includes(name) && item.get("metadata", "ownerReferences").isMissing,
  );

/** The kinds whose changes a run follows, or that cannot matter to it. */
const FOLLOWED = new Set([KINDS.served, KINDS.harmless].flatMap(wordsIn));

/** What a real upgrade does, and no drill. */
function gapsBetween(before: readonly Named[], after: readonly Named[]): string[] {
  const gaps: string[] = [];
  for (const next of after) {
    const { kind, name, item } = next;
    const former = before.find((each) => isSameObject(each, next));
    if (!FOLLOWED.has(kind) && !(former && keeps(former.item, item, "spec")))
      gaps.push(
        `the ${former ? "change of" : "new"} ${kind} ${name} is not simulated (${item.place})`,
      );
    if (kind === "Deployment" && item.get("spec", "paused").value === true)
      gaps.push(
        `the Deployment ${name} is paused, but the drills replace its pods (${item.place})`,
      );
  }
  for (const former of before) {
    const { kind, name, item } = former;
    const isRemoved = !isMadeAnew(item, item) && !after.some((each) => isSameObject(each, former));
    // A dump also has the claims that a StatefulSet has made.
    const isOwnClaim = kind === "PersistentVolumeClaim" && !isLive(item);
    if (isRemoved && (!FOLLOWED.has(kind) || kind === "Service" || isOwnClaim))
      gaps.push(`the next version has no ${kind} ${name}, and its removal is not simulated`);
  }
  return gaps;
}

/** What the API refuses, and what the drills cannot show. */
function limitsOf(
  old: Manifests,
  next: Manifests,
  { without = [] }: ManifestOptions,
): Pick<NextPods, "refusals" | "gaps"> {
  const [before, after] = [appliedIn(old, without), appliedIn(next, without)];
  const answers = after.flatMap((object) => {
    const former = before.find((each) => isSameObject(each, object));
    return former === undefined ? [] : answerTo(former, object, [...after, ...before]);
  });
  const applied = new Set(
    [old, next]
      .flatMap(({ pods }) => pods.api?.objects ?? [])
      .map(({ body }) => `${body.kind} ${Object(body.metadata).name}`),
  );
  const [was, is] = [before, after].map((all) =>
    all.filter(({ kind, name }) => !applied.has(`${kind} ${name}`)),
  );
  const gaps = [...answers.flatMap(({ doubts }) => doubts), ...gapsBetween(was ?? [], is ?? [])];
  return {
    refusals: answers.flatMap(({ refusals }) => refusals),
    ...(gaps.length > 0 && { gaps }),
  };
}

/** Each entry ends with its place, which differs between the versions. */
function untestedIn(old: Manifests, next: Manifests): string[] {
  const subjectOf = (entry: string): string => entry.replace(/ \([^(]*\)$/, "");
  const known = old.pods.untested.map(subjectOf);
  return [
    ...old.pods.untested,
    ...next.pods.untested.filter((each) => !known.includes(subjectOf(each))),
  ];
}

function changedSecrets(old: Manifests, next: Manifests): string[] {
  const [before = [], after = []] = [old, next].map(({ written }) =>
    written.objects.map(({ item, name }) => ({ name, values: valuesOfSecret(item.value) })),
  );
  const earlier = before.flatMap(({ values }) => values);
  return after
    .filter(({ values }) =>
      values.some(({ name, text }) =>
        earlier.some((each) => each.name === name && each.text !== text),
      ),
    )
    .map(({ name }) => name);
}

/** A local disk stays where the first version has made it, and the pod of a DaemonSet belongs to its node. */
function templatesOf(old: Manifests, { pods, snapshot }: Manifests): Pod[] {
  return pods.workloads.flatMap(({ kind, namespace, pods: names }) =>
    snapshot.pods
      .filter(({ name }) => names.some((each) => name === `${namespace}/${each}`))
      .map(({ name, spec, node }): Pod => {
        const { volumes } = old.snapshot.pods.find((pod) => pod.name === name)?.spec ?? spec;
        const own = {
          key: NODE_NAME,
          operator: "In",
          values: [snapshot.nodes[node ?? -1]?.name ?? ""],
        } as const;
        const nodeAffinity = kind === "DaemonSet" ? [[[own]]] : spec.nodeAffinity;
        return {
          ...pendingPod(templateNameOf(name), { ...spec, volumes, nodeAffinity }),
          phase: "Gone",
        };
      }),
  );
}

const isSameService = (one: PodService, other: PodService): boolean =>
  one.name === other.name && one.namespace === other.namespace;

/** Names the first change that the model cannot follow. */
function unsimulated(
  old: Manifests,
  next: Manifests,
  removed: readonly Read[],
): string | undefined {
  const changed = next.pods.services.find((service) => {
    const former = old.pods.services.find((each) => isSameService(each, service));
    const plain = ({ address, ...rest }: PodService): object => ({ ...rest, isHeadless: !address });
    return former !== undefined && !isDeepStrictEqual(plain(former), plain(service));
  });
  if (changed !== undefined) return `a change of the Service ${changed.name}`;
  const [first] = removed;
  return first && `no ${first.spec.kind} ${first.spec.name}, which the first version has`;
}

export function readManifestVersions(
  paths: readonly string[],
  options: ManifestOptions,
  {
    upgradeTo,
    rollback = true,
  }: { readonly upgradeTo?: string | undefined; readonly rollback?: boolean | undefined },
): Parsed<Manifests> {
  if (upgradeTo === undefined) return readManifests(paths, options);
  const images = new Images(options.images ?? {});
  const first = readManifests(paths, options, { event: "install", images });
  if (!first.ok) return first;
  // The next version takes the place of the first path. Further ones, such as a file of Secrets, belong to both.
  const second = readManifests([upgradeTo, ...paths.slice(1)], options, {
    event: "upgrade",
    images,
  });
  if (!second.ok) return second;
  const [old, next] = [first.value, second.value];
  const [before, after] = [workloadsIn(old), workloadsIn(next)];
  const removed = before.filter((read) => read.spec.kind !== "Job" && !formerOf(read, after));
  const obstacle = old.pods.api ? undefined : unsimulated(old, next, removed);
  if (obstacle !== undefined) {
    const { missing } = findApiPrograms();
    if (missing.length === 0)
      return readManifestVersions(paths, { ...options, api: "on" }, { upgradeTo, rollback });
    const real = ` The real control plane can follow it, but this machine has no ${missing.join(" or ")}. ${INSTALL_API}`;
    const advice = `Give both versions the same object, or leave the workload out with --without NAME.${real}`;
    return failedIn(
      upgradeTo,
      obstacle,
      "an upgrade that Orrery can simulate",
      advice,
      "E_PROGRAM",
    );
  }
  const changed = after.map((read) => ({
    ...read.spec,
    change: changeOf(read, formerOf(read, before)),
    hook: hookOf(read),
  }));
  const [[workloads, objects], dotenv] = withNextSecrets(
    [changed, next.pods.api?.objects ?? []] as const,
    next.pods.dotenv ?? [],
  );
  const added = next.pods.services
    .filter((service) => !old.pods.services.some((each) => isSameService(each, service)))
    .map((service, i) => ({
      ...service,
      address: service.address && addressOfService(old.pods.services.length + i),
    }));
  const gaps = [...new Set([old, next].flatMap(({ pods }) => pods.gaps ?? []))];
  const pods = {
    ...old.pods,
    ...(gaps.length > 0 && { gaps }),
    ...(old.pods.api && { api: { ...old.pods.api, next: objects } }),
    workloads: before.map(({ spec }) => spec),
    services: [...old.pods.services, ...added],
    untested: untestedIn(old, next),
    dotenv: [
      ...(old.pods.dotenv ?? []),
      ...dotenv.map((spec) => ({ ...spec, names: [...spec.names] })),
    ],
    next: {
      workloads,
      ...limitsOf(old, next, options),
      secrets: changedSecrets(old, next),
      hasNodes: old.written.objects.some(({ kind }) => kind === "Node"),
      rollback,
    },
  };
  const names = [old, next].flatMap(({ written }) => written.objects.map(({ name }) => name));
  const warnings = [
    ...first.warnings,
    ...second.warnings,
    ...warningsOnWithout(options.without, names, upgradeTo),
  ];
  const snapshot = { ...old.snapshot, pods: [...old.snapshot.pods, ...templatesOf(old, next)] };
  return {
    ok: true,
    value: { ...old, files: [...old.files, ...next.files], pods, snapshot },
    warnings,
  };
}
