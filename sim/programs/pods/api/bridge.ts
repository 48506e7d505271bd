/**
 * Joins the real API with the model, which stays the scheduler, the controllers and the kubelets. It writes the model's nodes, pods
 * and endpoints into the API, and follows the labels, selectors and Endpoints that programs write there.
 */
import { type LogRecord, MINUTE } from "../../../../core/kernel/index.js";
import type { Node } from "../../../../core/models/kubernetes/index.js";
import {
  API_HOST,
  type ApiSpec,
  type PodService,
  type PodsSpec,
  secretsOf,
  selectsPod,
  type WorkloadSpec,
} from "../../../scenario/index.js";
import type { ProgramRun } from "../../runtime/index.js";
import type { Endpoint, Sandbox } from "../sandbox.js";
import { noteOf, sentenceOf } from "./audit.js";
import { ApiClient, type ApiObject, type ApiRequest } from "./client.js";
import { ApiServer } from "./server.js";
import { endpointObjects, nodeObject, podObject, podStatus } from "./writes.js";

/** The server needs about 5 s. */
const START_MAX = 2 * MINUTE;
/** The path of a new custom resource is served a moment after its definition. */
const TRIES_MAX = 10;

type Labels = Readonly<Record<string, string>>;

/** A pod that the API has. */
interface Mirrored {
  readonly path: string;
  readonly name: string;
  uid?: string;
  labels: Labels;
  isTerminating: boolean;
}

/** What the rest of the cluster's model hears from the bridge. */
export interface BridgeListener {
  /** The API has started, or a program has changed the pods of a Service. */
  changed(): void;
  forbidden(workloads: readonly WorkloadSpec[], sentence: string): void;
}

const keyOf = ({ namespace, name }: { namespace: string; name: string }): string =>
  `${namespace}/${name}`;

export class Bridge {
  readonly server: ApiServer;
  /** Whether the API has the objects of the manifests, so that pods may start. */
  isReady = false;
  readonly #client: ApiClient;
  /** By the number of a pod in the model. */
  readonly #pods = new Map<number, Mirrored>();
  /** By path, the body that was last sent. */
  readonly #written = new Map<string, string>();
  /** By `namespace/name`, as programs have left them. */
  readonly #selectors = new Map<string, Labels>();
  readonly #subsets = new Map<string, ApiObject[]>();
  /** The last news of each Lease and Service, and each refusal that was told. */
  readonly #told = new Map<string, string>();
  #sandboxes: readonly Sandbox[] = [];

  constructor(
    private readonly run: ProgramRun,
    private readonly pods: PodsSpec,
    private readonly spec: ApiSpec,
    private readonly listener: BridgeListener,
  ) {
    this.server = new ApiServer(run, pods, spec, (line) => this.#audit(line));
    const client = new ApiClient(run.daemon(this.server.node));
    this.#client = client;
    client.watch("/api/v1/pods", (_, pod) => this.#followPod(pod));
    client.watch("/api/v1/services", (_, service) => this.#followService(service));
    client.watch("/api/v1/endpoints", (type, object) => this.#followEndpoints(type, object));
    client.watch("/apis/coordination.k8s.io/v1/leases", (_, lease) => this.#followLease(lease));
    this.#createObjects();
  }

  fact({ kind, host }: LogRecord): void {
    if (host !== API_HOST) return;
    if (kind === "host.down") this.#client.disconnect();
    if (kind !== "host.up") return;
    const { run, server } = this;
    let hasStarted = false;
    run.schedule(run.at, () => server.start());
    this.#client.connect(() => {
      hasStarted = true;
      run.record(API_HOST, "api.ready", {});
    });
    run.schedule(run.at + START_MAX, () => {
      if (!hasStarted && run.simulation.plan.faults.length === 0) server.fail("did not get ready");
    });
  }

  /** Sends a request that must succeed. After a restart of the server, it may have done so before. */
  #send({ onReply, ...request }: ApiRequest): void {
    let tries = 0;
    this.#client.send({
      ...request,
      onReply: (status, reply) => {
        const isDone =
          status < 300 || status === 409 || (status === 404 && request.method === "DELETE");
        if (isDone) return onReply?.(status, reply);
        if (status === 404 && ++tries < TRIES_MAX) return true;
        const why = secretsOf(this.run.simulation.scenario).mask(`${reply?.message ?? status}`);
        this.server.giveUp(`the real API refused an object at ${request.path}: ${why}`);
        return false;
      },
    });
  }

  #createObjects(): void {
    const { reveal } = secretsOf(this.run.simulation.scenario);
    const revealed = (values: unknown): object =>
      Object.fromEntries(
        Object.entries(Object(values)).map(([key, text]) => [key, reveal(`${text}`)]),
      );
    for (const { path, body } of this.spec.objects) {
      const values = body.kind === "Secret" && {
        data: revealed(body.data),
        stringData: revealed(body.stringData),
      };
      this.#send({ method: "POST", path, body: { ...body, ...values } });
    }
    const onReply = (): undefined => {
      this.isReady = true;
      this.listener.changed();
    };
    this.#send({ method: "GET", path: "/version", onReply });
  }

  /** Creates an object at its first call, and later sends it again only if it has changed. */
  #write(collection: string, name: string, body: object, change: readonly ApiRequest[]): void {
    const path = `${collection}/${name}`;
    const [known, text] = [this.#written.get(path), JSON.stringify(body)];
    this.#written.set(path, text);
    if (known === undefined) this.#send({ method: "POST", path: collection, body });
    if (known !== text) for (const request of change) this.#send(request);
  }

  /** Brings the API up to date with the model. */
  mirror(nodes: readonly Node[], pods: readonly Endpoint[]): void {
    const { hosts } = this.run.simulation.scenario;
    for (const node of nodes) {
      const body = nodeObject(node, hosts.find(({ name }) => name === node.name)?.address ?? "");
      const path = `/api/v1/nodes/${node.name}`;
      const change = [path, `${path}/status`].map(
        (each): ApiRequest => ({ method: "PATCH", path: each, body }),
      );
      this.#write("/api/v1/nodes", node.name, body, change);
    }
    this.#sandboxes = pods.map(({ sandbox }) => sandbox);
    for (const [id, { path }] of this.#pods) {
      if (this.#sandboxes.some((sandbox) => sandbox.id === id)) continue;
      this.#pods.delete(id);
      this.#written.delete(path);
      this.#send({ method: "DELETE", path: `${path}?gracePeriodSeconds=0` });
    }
    for (const pod of pods) this.#mirrorPod(pod);
    for (const service of this.pods.services) this.#mirrorEndpoints(service, pods);
  }

  #mirrorPod(endpoint: Endpoint): void {
    const { sandbox, isTerminating } = endpoint;
    const { id, name, namespace, workload, labels } = sandbox;
    const { name: nodeName = "", address = "" } =
      this.run.simulation.scenario.hosts[sandbox.node] ?? {};
    const collection = `/api/v1/namespaces/${namespace}/pods`;
    const path = `${collection}/${name}`;
    const pod = this.#pods.get(id) ?? { path, name, labels, isTerminating: false };
    if (!this.#pods.has(id)) {
      const body = podObject(sandbox, this.spec.specs[keyOf(workload)] ?? {}, nodeName);
      const onReply = (_: number, reply: ApiObject): undefined => {
        pod.uid = reply?.metadata?.uid;
      };
      this.#send({ method: "POST", path: collection, body, onReply });
      this.#pods.set(id, pod);
    }
    const body = podStatus(endpoint, address);
    if (this.#written.get(path) !== JSON.stringify(body))
      this.#send({ method: "PATCH", path: `${path}/status`, body });
    this.#written.set(path, JSON.stringify(body));
    // With a grace period, the API only sets `deletionTimestamp`.
    const grace = Math.max(1, workload.terminationGracePeriodSeconds);
    if (isTerminating && !pod.isTerminating)
      this.#send({ method: "DELETE", path: `${path}?gracePeriodSeconds=${grace}` });
    pod.isTerminating = isTerminating;
  }

  #mirrorEndpoints(service: PodService, pods: readonly Endpoint[]): void {
    if (Object.keys(this.#selectorOf(service)).length === 0) return;
    const { name, namespace } = service;
    const nodeNameOf = ({ node }: Sandbox): string => this.run.simulation.name(node);
    const own = pods.filter(({ sandbox }) => this.selects(service, sandbox));
    const { endpoints, slice } = endpointObjects(service, own, nodeNameOf);
    for (const [collection, body] of [
      [`/api/v1/namespaces/${namespace}/endpoints`, endpoints],
      [`/apis/discovery.k8s.io/v1/namespaces/${namespace}/endpointslices`, slice],
    ] as const)
      this.#write(collection, name, body, [
        { method: "PATCH", path: `${collection}/${name}`, body },
      ]);
  }

  #selectorOf(service: PodService): Labels {
    return this.#selectors.get(keyOf(service)) ?? service.selector;
  }

  /** Whether the present selector of a Service matches the present labels of a pod. */
  selects(service: PodService, { id, namespace, labels }: Sandbox): boolean {
    const pod = { namespace, labels: this.#pods.get(id)?.labels ?? labels };
    return selectsPod({ ...service, selector: this.#selectorOf(service) }, pod);
  }

  /** The addresses that a program has written for a Service without a selector, each with its ports by name. */
  writtenFor(
    service: PodService,
  ): { readonly ip: string; readonly ports: Record<string, number> }[] {
    if (Object.keys(this.#selectorOf(service)).length > 0) return [];
    return (this.#subsets.get(keyOf(service)) ?? []).flatMap(({ addresses = [], ports = [] }) => {
      const named = Object.fromEntries(ports.map(({ name = "", port }: ApiObject) => [name, port]));
      return addresses.map(({ ip }: ApiObject) => ({ ip, ports: named }));
    });
  }

  /** Records a fact, unless that was the last news of its subject. Silence is the first news of each. */
  #tell(
    subject: string,
    news: string,
    kind: string,
    data: Readonly<Record<string, string>>,
  ): boolean {
    if ((this.#told.get(subject) ?? "") === news) return false;
    this.#told.set(subject, news);
    this.run.record(API_HOST, kind, data);
    return true;
  }

  #followPod({ metadata: { uid, labels = {} } }: ApiObject): void {
    const pod = [...this.#pods.values()].find((each) => each.uid === uid);
    if (pod === undefined) return;
    const changed = Object.keys({ ...pod.labels, ...labels }).filter(
      (key) => pod.labels[key] !== labels[key],
    );
    pod.labels = labels;
    for (const label of changed)
      this.run.record(API_HOST, "api.label", { pod: pod.name, label, value: labels[label] ?? "" });
    if (changed.length > 0) this.listener.changed();
  }

  #followService({ metadata, spec: { selector = {} } }: ApiObject): void {
    this.#selectors.set(keyOf(metadata), selector);
    if (this.isReady) this.listener.changed();
  }

  #followEndpoints(type: string, { metadata, subsets = [] }: ApiObject): void {
    const service = this.pods.services.find((each) => keyOf(each) === keyOf(metadata));
    if (service === undefined) return;
    this.#subsets.set(keyOf(service), type === "DELETED" ? [] : subsets);
    const ips = this.writtenFor(service).map(({ ip }) => ip);
    const names = ips.map(
      (ip) => this.#sandboxes.find(({ address }) => address === ip)?.name ?? ip,
    );
    const data = { service: service.name, pods: names.join(", ") };
    if (this.#tell(`Service ${keyOf(service)}`, `${ips}`, "api.endpoints", data))
      this.listener.changed();
  }

  #followLease({ metadata, spec = {} }: ApiObject): void {
    // The server has one of its own.
    if (metadata.labels?.["apiserver.kubernetes.io/identity"] !== undefined) return;
    const holder = secretsOf(this.run.simulation.scenario).mask(spec.holderIdentity ?? "");
    this.#tell(`Lease ${keyOf(metadata)}`, holder, "api.lease", { lease: metadata.name, holder });
  }

  #audit(line: string): void {
    const noted = noteOf(line, this.pods.workloads);
    if (noted === undefined) return;
    const text = sentenceOf(noted);
    if (noted.kind === "needs-controller") this.server.giveUp(text);
    else if (this.#tell(text, text, "api.forbidden", { text }))
      this.listener.forbidden(noted.workloads, text);
  }
}
