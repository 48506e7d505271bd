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
  API_HOST,
  drawFrom,
  ENDPOINTS_DELAY,
  type PodService,
  type PodsSpec,
} from "../../scenario/index.js";
import { type Address, type ClusterNetwork, LOOPBACK, type TcpError } from "../net/index.js";
import type { Process, ProgramRun } from "../runtime/index.js";
import type { Causes, Dial } from "./causes.js";
import { CLUSTER_DOMAIN, type Endpoint, portOf, Sandbox } from "./sandbox.js";

/** What one node knows, and when it will know the latest change. */
interface View {
  dueAt: Micros;
  /** By `namespace/name` of a Service. */
  endpoints: ReadonlyMap<string, readonly Endpoint[]>;
}

type Place = Omit<Address, "port">;

const API_NAME = `kubernetes.default.${CLUSTER_DOMAIN}`;
/** `10-244-1-2.default.pod.cluster.local`, or such a name below a Service. */
const DASHED = /^(\d+-\d+-\d+-\d+)\.(?:[^.]+\.pod|[^.]+\.[^.]+\.svc)\.cluster\.local$/;
const OF_SERVICE = /^(?:([^.]+)\.)?([^.]+)\.([^.]+)\.svc\.cluster\.local$/;

const titleOf = ({ namespace, name }: PodService): string => `${namespace}/${name}`;

const placeOf = ({ node, address }: Sandbox): Place => ({ node, ip: address, inside: address });

export class Services implements ClusterNetwork {
  /** By address. None is used twice, which is milder than a real network. */
  readonly #sandboxes = new Map<string, Sandbox>();
  readonly #views = new Map<NodeIndex, View>();
  /** By client and Service, the pod that `sessionAffinity` keeps it with. */
  readonly #affinities = new Map<string, Sandbox>();
  readonly #dials = new WeakMap<Address, Dial>();
  readonly #random: Generator;
  /** The host of the real API, if that runs. */
  readonly #api: NodeIndex | undefined;
  /** The Services that exist. With the real API they come and go. */
  all: readonly PodService[];
  /** The pod to which the client last connected. */
  lastServer: Sandbox | undefined;
  /** Whether a pod has looked up a headless Service. */
  usesHeadless = false;

  constructor(
    private readonly run: ProgramRun,
    private readonly spec: PodsSpec,
    private readonly causes: Causes,
  ) {
    this.#random = run.generator("proxies");
    this.#api = spec.api && run.simulation.nodeNamed(API_HOST);
    this.all = spec.api ? [] : spec.services;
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

  at(address: string): Sandbox | undefined {
    return this.#sandboxes.get(address);
  }

  /** Lets some nodes learn of the endpoints of all Services. */
  publish(nodes: readonly NodeIndex[], endpointsOf: (service: PodService) => Endpoint[]): void {
    const { run } = this;
    const endpoints = new Map(this.all.map((each) => [titleOf(each), endpointsOf(each)]));
    for (const node of nodes) {
      const view = this.#views.getOrInsertComputed(
        node,
        (): View => ({ dueAt: 0, endpoints: new Map() }),
      );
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
    const service = this.#named(name) ?? this.all.find(({ address }) => address === name);
    // An operator has yet to make the client's Service, or has deleted it.
    if (service === undefined && !pod && this.servers.some(({ host }) => host === given))
      return [{ node, ip: LOOPBACK, inside: given }];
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
    return this.all.find((each) => each.name === own && each.namespace === namespace);
  }

  /** The whole name for `web`, `db-0.db` or `web.shop.svc`; undefined if no Service has it. The client's namespaces come first. */
  #completed(name: string): string | undefined {
    const domains = [...this.servers, ...this.all].map(
      ({ namespace }) => `${namespace}.${CLUSTER_DOMAIN}`,
    );
    return [...domains, CLUSTER_DOMAIN, "cluster.local"]
      .map((domain) => `${name}.${domain}`)
      .find((whole) => this.#named(whole) !== undefined);
  }

  #endpoints(node: NodeIndex, service: PodService): readonly Endpoint[] {
    return this.#views.get(node)?.endpoints.get(titleOf(service)) ?? [];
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
    if (to.ip === API_ADDRESS && this.#api !== undefined) return { ...to, node: this.#api };
    if (to.ip === API_ADDRESS) this.#giveUp(process);
    const service = this.all.find(({ address }) => address === to.ip);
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
    // The API server calls a webhook. It reports a failure itself, and is not the client.
    if (node === this.#api) return address;
    const dial = {
      at: this.run.at,
      process,
      service,
      sandbox: sandbox || undefined,
      port: address.port,
      isListed: this.all.some((each) =>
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
    if (pod !== undefined)
      this.run.record(this.run.simulation.name(node), "api.missed", { workload: name });
    this.run.violate("program-limit", detail, node);
  }
}
