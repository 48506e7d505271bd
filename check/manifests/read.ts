import {
  controllersAmong,
  type FoundController,
  isController,
} from "../../adapters/inventory/index.js";
import type { Parsed } from "../../core/kernel/index.js";
import {
  type Family,
  Findings,
  familiesAmong,
  Images,
  Item,
  KINDS,
  mayMeanContainer,
  type Named,
  type Service,
  serviceOf,
  type Workload,
  withoutServedByApi,
  wordsIn,
  workloadOf,
} from "../../sim/manifests/index.js";
import {
  errorIn,
  findApiPrograms,
  nearest,
  type PluginSpec,
  type PodsSpec,
  type WorkloadSpec,
} from "../../sim/scenario/index.js";
import { apiObjectsOf, customAmong, ownedBy, servicesOfWebhooks } from "./api-objects.js";
import { OF_OPERATOR, UNLISTED } from "./cluster-operators.js";
import { backendsFor } from "./ingress.js";
import { type Placement, PODS_MAX, place } from "./placement.js";
import { mayGetPods, podsBehind, serversOf, servicesByRank } from "./services.js";
import { readSources, type Sources, skippedFolders } from "./sources.js";

/** How manifests are read. */
export interface ManifestOptions {
  /** By the name of an image, a workload or a container, a file of `docker save`. Default: ask the local Docker or Podman. */
  readonly images?: Readonly<Record<string, string>> | undefined;
  /** The workloads that are left out. */
  readonly without?: readonly string[] | undefined;
  /** The ports of Services to which the client connects. Default: one of the Service in front. */
  readonly ports?: readonly number[] | undefined;
  /** The Service that has them, if several do. */
  readonly service?: string | undefined;
  /** The client's write and read. An Ingress may say which Service gets them. */
  readonly requests?: readonly string[] | undefined;
  readonly headers?: readonly string[] | undefined;
  /** Only the workloads of these namespaces run. An object without a namespace belongs to the first. */
  readonly namespaces?: readonly string[] | undefined;
  /** `on`: the real API runs. `off`: it runs if a pod dials it. Default: `off`. */
  readonly api?: "on" | "off" | undefined;
}

export interface Manifests extends Omit<Placement, "workloads" | "arePlaced"> {
  readonly files: readonly string[];
  readonly pods: PodsSpec;
  readonly programs: readonly PluginSpec[];
  /** Those that drain and reboot nodes. A model stands for them, so their pods run no program. */
  readonly controllers: readonly FoundController[];
  /** As they were written: the workloads, in the order of `pods`, and all objects of the chosen namespaces. */
  readonly written: { readonly workloads: readonly Workload[]; readonly objects: readonly Named[] };
}

/** One of the two versions of an upgrade. Both have the same list of images. */
export interface Version {
  readonly event: "install" | "upgrade";
  readonly images: Images;
}

/** The kinds of Kubernetes itself. A custom resource may have the name of one, as Knative's Service has. */
const OWN_GROUP = /^(?:(?:apps|batch|policy|extensions|autoscaling|[\w.]+\.k8s\.io)\/)?v\d\w*$/;
const ROUTES = /^(?:Ingress|IngressRoute|HTTPRoute|Route|VirtualService)$/;

/** A workload whose kind is misspelt would only be untested. Short kinds are too much alike to guess. */
function kindMeantBy(given: string): string | undefined {
  const kinds = wordsIn(KINDS.served);
  if (kinds.includes(given)) return undefined;
  const plain = given.normalize("NFKC").toLowerCase();
  const near = nearest(
    plain,
    kinds.filter(({ length }) => length > 6).map((kind) => kind.toLowerCase()),
  );
  return kinds.find((kind) => kind.toLowerCase() === plain || kind.toLowerCase() === near);
}

/** An object replaces an earlier one of its name, as with `kubectl apply`. */
function namedAmong(
  items: readonly Item[],
  usualNamespace = "default",
  event = "install",
): Named[] {
  const named = new Map<string, Named>();
  for (const item of items) {
    if (item.get("kind").isMissing || item.get("apiVersion").isMissing) {
      item.refuse(
        "a document without apiVersion and kind",
        "an object of Kubernetes",
        "Name only the files with manifests.",
      );
      continue;
    }
    const hook = item.get("metadata", "annotations", "helm.sh/hook").text(event);
    // Helm's tests and its hooks for a deletion are not part of a running release.
    if (!hook.includes(event)) continue;
    const [given, version] = [item.get("kind").text(), item.get("apiVersion").text()];
    const meant = OWN_GROUP.test(version) ? kindMeantBy(given) : undefined;
    if (meant !== undefined)
      item
        .get("kind")
        .refuse(`the kind ${given}`, `one that ${version} has`, `Did you mean ${meant}?`);
    const isForeign = wordsIn(KINDS.served).includes(given) && !OWN_GROUP.test(version);
    const kind = isForeign ? `${given}.${version.replace(/\/.*/, "")}` : given;
    const name = String(item.get("metadata", "name").value ?? "");
    const written = item.get("metadata", "namespace");
    const namespace = (written.text("") && written.name()) || usualNamespace;
    // Each cluster has this Service, and the pods get it anyway.
    if (`${kind} ${namespace}/${name}` === "Service default/kubernetes") continue;
    named.set(`${kind} ${namespace}/${name}`, { item, kind, namespace, name });
  }
  return [...named.values()];
}

function workloadsAmong(
  all: readonly Named[],
  families: readonly Family[],
  images: Images,
): Workload[] {
  return families.map((family) => {
    const { namespace, name } = family.head;
    const near = all.filter((other) => other.namespace === namespace);
    const find = (wantedKind: string, wanted: string): Item | undefined =>
      near.find((other) => other.kind === wantedKind && other.name === wanted)?.item;
    const scaler = near.find(
      (other) =>
        other.kind === "HorizontalPodAutoscaler" &&
        other.item.get("spec", "scaleTargetRef", "name").value === name,
    );
    const minReplicas = scaler?.item.get("spec", "minReplicas").integer(1);
    return workloadOf(family, { namespace, find, images, minReplicas });
  });
}

/** A Service often lists a port for metrics first. */
function usualPortOf(service: Service | undefined): number[] {
  const ports = service?.spec.ports.filter(({ protocol }) => protocol === "TCP") ?? [];
  const usual = ports.find(({ name, port }) => name === "http" || port === 80) ?? ports[0];
  return usual === undefined ? [] : [usual.port];
}

/** The Services that get the client's first request through an Ingress, each with the port that it names. */
function behindIngress(
  services: readonly Service[],
  objects: readonly Named[],
  { requests = [], headers = [], service: name }: ManifestOptions,
): Map<Service, number | undefined> {
  const [first = new Map(), ...others] = (name === undefined ? requests : []).map((request) => {
    const backends = backendsFor(objects, request, headers);
    const entries = services.flatMap((each) => {
      const { name, namespace, ports } = each.spec;
      const to = backends.find((one) => one.service === name && one.namespace === namespace);
      const port = ports.find(
        (one) => one.port === to?.port || (one.name ?? "") === to?.port,
      )?.port;
      return to === undefined ? [] : [[each, port] as const];
    });
    return new Map(entries);
  });
  const [elsewhere] = others.flatMap((each) => [...each.keys()]).filter((each) => !first.has(each));
  if (first.size > 0)
    elsewhere?.object.gap(
      `an Ingress leads the read to ${elsewhere.spec.name}, but the client has sent all requests to ${[...first.keys()][0]?.spec.name}`,
    );
  return first;
}

/** The problem is a text if no Service fits. */
function serversFor(
  ranked: readonly Service[][],
  routed: ReadonlyMap<Service, number | undefined>,
  workloads: readonly WorkloadSpec[],
  { ports, service: name }: ManifestOptions,
): PodsSpec["servers"] | string {
  const tcpPorts = ({ spec }: Service): number[] =>
    spec.ports.flatMap(({ protocol, port }) => (protocol === "TCP" ? port : []));
  const named = [[...routed.keys()], ...ranked].map((rank) =>
    rank.filter(({ spec }) => spec.name === (name ?? spec.name)),
  );
  const [routedPort] = routed.values();
  const servers: PodsSpec["servers"] = [];
  for (const port of ports ?? (routedPort ? [routedPort] : usualPortOf(named.flat()[0]))) {
    const [first, second] =
      named
        .map((rank) => rank.filter((each) => tcpPorts(each).includes(port)))
        .find((rank) => rank.length > 0) ?? [];
    if (first === undefined)
      return `no Service${name ? ` ${name}` : ""} with pods and the port ${port}`;
    second?.object.warn(
      `a second Service with the port ${port}`,
      "one",
      `The client uses ${first.spec.name}. For this one, add --service ${second.spec.name}.`,
    );
    servers.push(...serversOf(first, port, workloads));
  }
  return servers.length > 0 ? servers : `no Service${name ? ` ${name}` : ""} with pods`;
}

function warnOfNoPods({ object, spec }: Service, workloads: readonly WorkloadSpec[]): void {
  if (Object.keys(spec.selector).length === 0 || podsBehind(spec, workloads).length > 0) return;
  const found = `a Service ${spec.name} that selects no pod`;
  object
    .get("spec", "selector")
    .warn(found, "the labels of a template", "It refuses each connection.");
}

export const INSTALL_API =
  "Put them on the PATH, or name their folder in ORRERY_KUBERNETES. This installs all: micromamba create -p ~/kubernetes -c conda-forge kubernetes-server kubernetes-client etcd && export ORRERY_KUBERNETES=~/kubernetes/bin";

function rebootsNodes({ item, kind }: Named): boolean {
  const pod = kind === "Pod" ? item : item.get("spec", "template");
  return pod
    .get("spec", "containers")
    .list()
    .some(({ value }) => isController(Object(value)));
}

/** The pods that are missing may be those of an operator that `--context` has not read. */
function adviceOnOperator(all: readonly Named[]): string | undefined {
  const unread = all.find(({ kind, item }) => kind === UNLISTED && item.get("isOperator").flag());
  return unread && `Orrery has not read ${unread.item.get("reason").text()}.`;
}

function adviceWithoutPods(all: readonly Named[], namespaces: readonly string[] = []): string {
  const others = all
    .filter(
      ({ kind, namespace }) =>
        /^(?:Deployment|StatefulSet)$/.test(kind) && !namespaces.includes(namespace),
    )
    .map(({ namespace }) => namespace);
  return namespaces.length > 0 && others.length > 0
    ? `Correct --namespace, perhaps to ${nearest(namespaces[0] ?? "", others) ?? others[0]}.`
    : "Add the manifests with a Deployment or a StatefulSet. For a custom resource, add those of its operator.";
}

/** The servers of a Service that an operator is yet to make, beside its custom resource. */
function awaitedServers(
  objects: readonly Named[],
  { service: host, ports = [] }: ManifestOptions,
): PodsSpec["servers"] {
  const [{ namespace } = { namespace: "default" }] = [...customAmong(objects).keys(), ...objects];
  const exists = objects.some(({ kind, name }) => kind === "Service" && name === host);
  return host === undefined || exists ? [] : ports.map((port) => ({ host, namespace, port }));
}

/** Names what the real API does not get. */
function noteUnserved(objects: readonly Named[], all: readonly Named[]): void {
  for (const { item, kind, name } of objects)
    if (kind !== UNLISTED) item.untested(`${kind} ${name}`);
  all
    .find(({ kind }) => kind === "Node")
    ?.item.untested(
      "where the pods run now, and the other pods of the nodes: the real scheduler began with empty nodes",
    );
}

export function readManifests(
  paths: readonly string[],
  options: ManifestOptions = {},
  version?: Version,
): Parsed<Manifests> {
  const sources = readSources(paths);
  if (!sources.ok) return sources;
  const read = manifestsIn(sources.value, paths, options, version);
  // What they lack may be what their operator makes.
  if (read.ok || options.api === "on" || version !== undefined) return read;
  const items = sources.value.objects.map((each) => new Item(each.value, [], each, new Findings()));
  const hasOperator = customAmong(namedAmong(items)).size > 0;
  return hasOperator ? manifestsIn(sources.value, paths, { ...options, api: "on" }) : read;
}

function manifestsIn(
  { files, objects, dotenv }: Sources,
  paths: readonly string[],
  options: ManifestOptions,
  version?: Version,
): Parsed<Manifests> {
  const findings = new Findings();
  for (const folder of skippedFolders(paths, files))
    findings.noteUntested(`the subfolder ${folder}`, "add it with --manifests");
  const refuse = (found: string, expected: string, advice: string): void => {
    findings.problems.push(errorIn(paths[0] ?? "", found, expected, advice, "E_PROGRAM"));
  };
  const failed = (): Parsed<never> => ({ ok: false, diagnostics: findings.problems });
  const { without = [], namespaces, api = "off" } = options;
  const items = objects.map((object) => new Item(object.value, [], object, findings));
  const all = namedAmong(items, namespaces?.[0], version?.event);
  const isChosen = ({ namespace }: Pick<Named, "namespace">): boolean =>
    namespaces?.includes(namespace) ?? true;
  const chosen = all.filter(isChosen);
  const names = all.map(({ name }) => name);
  for (const name of without.filter((each) => !names.includes(each) && !version))
    refuse(
      `nothing named ${name}`,
      "the name of a workload",
      `Correct --without${nearest(name, names) ? `, perhaps to ${nearest(name, names)}` : ""}.`,
    );
  const known = new Set([KINDS.served, KINDS.harmless].flatMap(wordsIn));
  const unlisted: string[] = [];
  const custom =
    api === "on"
      ? customAmong(
          all.filter((each) => isChosen(each) || each.kind === "CustomResourceDefinition"),
        )
      : undefined;
  const hasOperator = (custom?.size ?? 0) > 0;
  for (const { item, kind, name } of all.filter((each) => isChosen(each) || each.kind === UNLISTED))
    if (kind === UNLISTED) {
      const reason = item.get("reason").text(name);
      item.untested(reason);
      if (item.get("isOperator").isMissing) unlisted.push(reason);
    } else if (!known.has(kind) && api !== "on") item.untested(`${kind} ${name}`);
  const images = version?.images ?? new Images(options.images ?? {});
  // Their operator makes them again, so they are not untested.
  const owned = [...ownedBy([...(custom?.keys() ?? [])], chosen)];
  const remade = new Set(owned.filter(({ kind }) => kind === "Pod" || kind === "Job"));
  const runs = (head: Named): boolean =>
    isChosen(head) && !remade.has(head) && !without.includes(head.name) && !rebootsNodes(head);
  const families = familiesAmong(all, runs);
  const workloads = workloadsAmong(chosen, families, images);
  // An operator may make them. A pod waits until then, and says so if that never happens.
  if (hasOperator) findings.forgive(/^no (?:Secret|ConfigMap) /);
  const services = chosen
    .filter(({ kind }) => kind === "Service")
    .map(({ item, namespace }, i) => serviceOf(item, namespace, i));
  for (const { object, spec } of services)
    if (
      api === "on"
        ? object.get("spec", "type").value === "ExternalName"
        : Object.keys(spec.selector).length === 0
    )
      object.untested(`what is behind the Service ${spec.name}`);
  const count = workloads.reduce((sum, { replicas }) => sum + replicas, 0);
  if (findings.problems.length === 0 && (count === 0 || count > PODS_MAX))
    refuse(
      `${count} pods`,
      `1 to ${PODS_MAX}`,
      count > 0
        ? "Lower the replicas, or choose workloads with --namespace or --without."
        : (adviceOnOperator(all) ?? adviceWithoutPods(all, namespaces)),
    );
  // The image of a workload that is left out, or of one of Helm's tests, is no typing error. Nor is one that an operator may use.
  const written = JSON.stringify(objects.map(({ value }) => value));
  const isForOperators = api === "on" && !images.hasFound;
  const unused =
    count === 0 || version?.event === "install" || isForOperators ? [] : images.unusedNames;
  for (const name of unused.filter((each) => !written.includes(each) && !hasOperator))
    refuse(`no use for the image ${name}`, [...images.names].join(" or "), "Correct --image.");
  for (const name of unused.filter(
    (each) => !(hasOperator ? written.includes(each) : mayMeanContainer(each, objects)),
  ))
    findings.gaps.add(`no container is meant by --image ${name}, so that file was not tested`);
  if (findings.problems.length > 0) return failed();
  const placement = place({ workloads, all });
  if (placement === null) return failed();
  const routes = JSON.stringify(
    chosen.flatMap(({ kind, item }) => (ROUTES.test(kind) ? [item.get("spec").value] : [])),
  );
  const mayUseApi = api === "on" || all.some(({ kind }) => /RoleBinding$/.test(kind));
  const getsPods = (service: Service): boolean =>
    (mayUseApi && mayGetPods(service, placement.workloads)) ||
    service.spec.name === options.service;
  const isSame = (
    one: { name?: string; namespace?: string } | undefined,
    { spec }: Service,
  ): boolean => one?.name === spec.name && one.namespace === spec.namespace;
  const ofWebhooks = all.flatMap(servicesOfWebhooks);
  const hasOwnKinds = customAmong(all).size > 0;
  const offered = services.filter(
    (each) =>
      !hasOwnKinds ||
      each.spec.name === options.service ||
      (!ofWebhooks.some((one) => isSame(one, each)) &&
        each.object.get("metadata", "annotations", OF_OPERATOR).isMissing),
  );
  const ranked = servicesByRank(offered, placement.workloads, routes, getsPods);
  for (const service of services.filter((each) => without.length === 0 && !getsPods(each)))
    warnOfNoPods(service, placement.workloads);
  const routed = behindIngress(ranked.flat(), chosen, options);
  const awaited =
    api === "on"
      ? awaitedServers(
          all.filter((each) => isChosen(each) || each.kind === "CustomResourceDefinition"),
          options,
        )
      : [];
  const servers =
    awaited.length > 0 ? awaited : serversFor(ranked, routed, placement.workloads, options);
  if (typeof servers === "string") {
    const ports = ranked
      .flat()
      .flatMap(({ spec }) => spec.ports.map(({ port }) => `${spec.name}:${port}`));
    refuse(
      servers,
      ports.join(" or ") || "one whose selector matches the labels of a template",
      hasOperator
        ? "Name the Service that the operator makes, with --service NAME --ports PORT."
        : `--ports means the ports of Services, not those of containers. ${adviceOnOperator(all) ?? ""}`.trim(),
    );
  }
  const { found: programs = {}, missing = [] } = api === "on" ? findApiPrograms() : {};
  if (missing.length > 0)
    refuse(
      `pods that use the API of Kubernetes, and no ${missing.join(" or ")}`,
      "the programs of the real API",
      `${INSTALL_API}. Or leave out the workload that dials the API with --without NAME.`,
    );
  const isServed = (service: { name?: string; namespace?: string }): boolean =>
    services.some(
      (each) => isSame(service, each) && podsBehind(each.spec, placement.workloads).length > 0,
    );
  const real =
    api === "on" && apiObjectsOf({ all, workloads, nodes: placement.nodes, isChosen, isServed });
  const table = real && images.tableFor(items[0] as Item);
  if (real)
    noteUnserved(
      chosen.filter((each) => !known.has(each.kind) && !real.served.has(each)),
      all,
    );
  if (typeof servers === "string" || findings.problems.length > 0) return failed();
  const controllers = controllersAmong(all.map(({ item }) => item.value));
  const pods = {
    workloads: [...placement.workloads],
    services: services.map(({ spec }) => spec),
    servers,
    ...(placement.arePlaced && { arePlaced: true as const }),
    ...(real && table && { api: { programs, objects: real.objects, images: table } }),
    untested: real ? withoutServedByApi(findings.untested) : findings.untested,
    ...(unlisted.length > 0 && { unlisted }),
    ...(dotenv.length > 0 && {
      dotenv: dotenv.map((spec) => ({ ...spec, names: [...spec.names] })),
    }),
    ...(findings.gaps.size > 0 && { gaps: [...findings.gaps] }),
  };
  return {
    ok: true,
    value: {
      ...placement,
      files,
      pods,
      programs: images.programs,
      controllers,
      written: { workloads, objects: chosen },
    },
    warnings: findings.warnings,
  };
}
