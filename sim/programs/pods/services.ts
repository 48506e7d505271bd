/** What kube-proxy and CoreDNS make of Services. Each node learns of a change of the endpoints after its own delay. */
import { isIPv4 } from "node:net";
import {
  type Generator,
  type Micros,
  type NodeIndex,
  permutation,
  pick,
} from "../../../core/kernel/index.js";
import {
  API_ADDRESS,
  drawFrom,
  ENDPOINTS_DELAY,
  follows,
  type PodService,
  type PodsSpec,
  selectsPod,
} from "../../scenario/index.js";
import { type Address, type ClusterNetwork, LOOPBACK, type TcpError } from "../net/index.js";
import { kept, type Process, type ProgramRun } from "../runtime/index.js";
import type { Bridge } from "./api/index.js";
import type { Causes, Dial } from "./causes.js";
import { CLUSTER_DOMAIN, type Endpoint, portOf, Sandbox } from "./sandbox.js";

/** What one node knows, and when it will know the latest change. */
interface View {
  dueAt: Micros;
  endpoints: ReadonlyMap<PodService, readonly Endpoint[]>;
}

type Place = Omit<Address, "port">;

const API_NAME = `kubernetes.default.${CLUSTER_DOMAIN}`;
/** `10-244-1-2.default.pod.cluster.local`, or such a name below a Service. */
const DASHED = /^(\d+-\d+-\d+-\d+)\.(?:[^.]+\.pod|[^.]+\.[^.]+\.svc)\.cluster\.local$/;
const OF_SERVICE = /^(?:([^.]+)\.)?([^.]+)\.([^.]+)\.svc\.cluster\.local$/;

const placeOf = ({ node, address }: Sandbox): Place => ({ node, ip: address, inside: address });

export class Services implements ClusterNetwork {
  /** By address. None is used twice, which is milder than a real network. */
  readonly #sandboxes = new Map<string, Sandbox>();
  readonly #views = new Map<NodeIndex, View>();
  /** By client and Service, the pod that `sessionAffinity` keeps it with. */
  readonly #affinities = new Map<string, Sandbox>();
  readonly #dials = new WeakMap<Address, Dial>();
  readonly #random: Generator;
  #published = "";
  /** The pod to which the client last connected. */
  lastServer: Sandbox | undefined;
  /** Whether a pod has looked up a headless Service. */
  usesHeadless = false;

  constructor(
    private readonly run: ProgramRun,
    private readonly spec: PodsSpec,
    private readonly causes: Causes,
    private readonly api: Bridge | undefined,
  ) {
    this.#random = run.generator("proxies");
  }

  get servers(): PodsSpec["servers"] {
    return this.spec.servers;
  }

  newAddress(): string {
    const number = this.#sandboxes.size;
    return `10.244.${Math.floor(number / 250)}.${2 + (number % 250)}`;
  }

  add(sandbox: Sandbox): void {
    this.#sandboxes.set(sandbox.address, sandbox);
  }

  isGone(address: string): boolean {
    return this.#sandboxes.get(address)?.isOpen === false;
  }

  /** With the real API, programs decide with their labels and Endpoints which pods a Service has. */
  #endpointsOf(service: PodService, pods: readonly Endpoint[]): Endpoint[] {
    const { api } = this;
    if (api === undefined) return pods.filter(({ sandbox }) => selectsPod(service, sandbox));
    // Nothing takes such an address out when its pod is gone.
    const written = api.writtenFor(service).flatMap(({ ip, ports }) => {
      const sandbox = this.#sandboxes.get(ip);
      return sandbox ? { sandbox, ports, isServing: true, isTerminating: false } : [];
    });
    return [...pods.filter(({ sandbox }) => api.selects(service, sandbox)), ...written];
  }

  publish(pods: readonly Endpoint[]): void {
    const { run } = this;
    const endpoints = new Map(
      this.spec.services.map((each) => [each, this.#endpointsOf(each, pods)]),
    );
    const keyOf = (some: readonly Endpoint[]): string =>
      `${some.map((each) => [each.sandbox.address, each.isServing, each.isTerminating])}`;
    const key = [pods, ...(this.api ? endpoints.values() : [])].map(keyOf).join(" ");
    if (key === this.#published) return;
    this.#published = key;
    for (const { index } of run.simulation.scenario.hosts) {
      const view = kept(this.#views, index, (): View => ({ dueAt: 0, endpoints: new Map() }));
      const delay = drawFrom(this.#random, this.spec.endpointsDelay ?? ENDPOINTS_DELAY);
      view.dueAt = Math.max(view.dueAt, run.at + delay);
      run.schedule(view.dueAt, () => {
        view.endpoints = endpoints;
      });
    }
  }

  /** The resolver of a pod tries its search domains itself. The client has none, so its names are completed here. */
  find({ node, pod }: Process, given: string): Place[] | undefined {
    const name = pod || isIPv4(given) ? given : (this.#completed(given) ?? given);
    const sandbox = this.#sandboxes.get(DASHED.exec(name)?.[1]?.replaceAll("-", ".") ?? name);
    if (sandbox !== undefined) return [placeOf(sandbox)];
    if (name === API_NAME || name === API_ADDRESS) return [{ node, ip: API_ADDRESS }];
    const [, member, own] = OF_SERVICE.exec(name) ?? [];
    const service = this.#named(name) ?? this.spec.services.find(({ address }) => address === name);
    // A guess of the search list, or the short name of a member that is not ready, is no name outside of the simulation.
    if (service === undefined)
      return name.endsWith(".cluster.local") || this.#completed(name) ? [] : undefined;
    if (service.address !== undefined && member === undefined)
      return [{ node, ip: service.address }];
    this.usesHeadless ||= pod !== undefined;
    const found = this.#ready(node, service).filter(
      ({ hostname, workload }) =>
        member === undefined || (hostname === member && workload.subdomain === own),
    );
    // The client would be refused by an address that it has kept, and must not end the run.
    if (pod === undefined && found.length === 0) return [{ node, ip: LOOPBACK, inside: given }];
    // As CoreDNS's plugin `loadbalance` does.
    return permutation(this.#random, found.length).flatMap((i) =>
      found[i] ? placeOf(found[i]) : [],
    );
  }

  /** The Service of a whole name, which may be that of a member. */
  #named(name: string): PodService | undefined {
    const [, , own, namespace] = OF_SERVICE.exec(name) ?? [];
    return this.spec.services.find((each) => each.name === own && each.namespace === namespace);
  }

  /** The whole name for `web`, `db-0.db` or `web.shop.svc`; undefined if no Service has it. The client's namespaces come first. */
  #completed(name: string): string | undefined {
    const { servers, services } = this.spec;
    const domains = [...servers, ...services].map(
      ({ namespace }) => `${namespace}.${CLUSTER_DOMAIN}`,
    );
    return [...domains, CLUSTER_DOMAIN, "cluster.local"]
      .map((domain) => `${name}.${domain}`)
      .find((whole) => this.#named(whole) !== undefined);
  }

  #endpoints(node: NodeIndex, service: PodService): readonly Endpoint[] {
    return this.#views.get(node)?.endpoints.get(service) ?? [];
  }

  #ready(node: NodeIndex, service: PodService): Sandbox[] {
    return this.#endpoints(node, service)
      .filter(
        ({ isServing, isTerminating }) =>
          service.publishesNotReady || (isServing && !isTerminating),
      )
      .map(({ sandbox }) => sandbox);
  }

  /** `CategorizeEndpoints` of kube-proxy: without a ready endpoint, it takes those that terminate and still serve. */
  #choose({ node, pod, address }: Process, service: PodService): Sandbox | undefined {
    const isNear = (sandbox: Sandbox): boolean =>
      !(service.isLocal && pod) || sandbox.node === node;
    const ready = this.#ready(node, service).filter(isNear);
    const usable =
      ready.length > 0
        ? ready
        : this.#endpoints(node, service).flatMap(({ sandbox, isServing }) =>
            isServing && isNear(sandbox) ? sandbox : [],
          );
    if (usable.length === 0) return undefined;
    const key = `${address} ${service.address}`;
    const former = this.#affinities.get(key);
    const chosen = former && usable.includes(former) ? former : pick(this.#random, usable);
    if (service.hasAffinity) this.#affinities.set(key, chosen);
    return chosen;
  }

  route(process: Process, to: Address, protocol: "TCP" | "UDP"): Address {
    const { node, pod } = process;
    if (to.ip === LOOPBACK) {
      if (!(pod instanceof Sandbox)) return to;
      const own = { ...to, inside: pod.address };
      this.#dials.set(own, {
        at: this.run.at,
        process,
        service: undefined,
        sandbox: pod,
        port: to.port,
      });
      return own;
    }
    if (to.ip === API_ADDRESS && this.api) return { ...to, node: this.api.server.node };
    if (to.ip === API_ADDRESS) this.#giveUp(process);
    const service = this.spec.services.find(({ address }) => address === to.ip);
    const { name = "", target } =
      service?.ports.find((each) => each.port === to.port && each.protocol === protocol) ?? {};
    const sandbox = service ? target && this.#choose(process, service) : this.#sandboxes.get(to.ip);
    const written =
      service && this.#endpoints(node, service).find((each) => each.sandbox === sandbox)?.ports;
    // No port is open inside the address of a Service, so it refuses.
    const address = sandbox
      ? {
          ...placeOf(sandbox),
          port: written ? (written[name] ?? 0) : portOf(sandbox, target ?? to.port),
        }
      : { ...to, ...((service || to.ip === API_ADDRESS) && { node, inside: to.ip }) };
    const dial = {
      at: this.run.at,
      process,
      service,
      sandbox: sandbox || undefined,
      port: address.port,
      isListed: this.spec.services.some((each) =>
        this.#endpoints(node, each).some((endpoint) => endpoint.sandbox === sandbox),
      ),
    };
    if (pod === undefined && sandbox) this.lastServer = sandbox;
    this.#dials.set(address, dial);
    if (sandbox ? !sandbox.isOpen : service) this.causes.missed(dial, "unreachable");
    return address;
  }

  failed(remote: Address, error: TcpError): void {
    const dial = this.#dials.get(remote);
    if (dial?.sandbox?.isOpen)
      this.causes.missed(dial, error === "ECONNREFUSED" ? "refused" : "broken");
  }

  /** A program that needs the API would fail here for no fault of its own. The command then begins again with the real one. */
  #giveUp({ pod, node }: Process): void {
    const name = pod instanceof Sandbox ? pod.workload.name : "the client";
    const detail = `${name} connects to the API of Kubernetes, which is not simulated; leave it out with --without ${name}`;
    if (pod !== undefined && follows(this.run.simulation.scenario, "real-api"))
      this.run.record(this.run.simulation.name(node), "api.missed", { workload: name });
    this.run.violate("program-limit", detail, node);
  }
}
