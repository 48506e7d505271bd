import type { NodeIndex } from "../../../core/kernel/index.js";
import { labelsOfPod, type WorkloadSpec } from "../../scenario/index.js";
import type { PodOfProcess } from "../runtime/index.js";

export const CLUSTER_DOMAIN = "svc.cluster.local";

/** a, b, …, z, aa, ab, … */
const lettersOf = (count: number): string =>
  (count < 26 ? "" : lettersOf(Math.floor(count / 26) - 1)) +
  String.fromCharCode(97 + (count % 26));

/** Only a StatefulSet gives a replacement the same name. The others get letters: `web-0a` is replaced by `web-0b`. */
export function podNameOf({ kind }: WorkloadSpec, slot: string, generation: number): string {
  return kind === "StatefulSet" || kind === "Pod" ? slot : slot + lettersOf(generation);
}

/** A pod during one boot of its node. The next boot gives it another address. */
export class Sandbox implements PodOfProcess {
  readonly namespace: string;
  readonly labels: Readonly<Record<string, string>>;
  readonly hostname: string;
  isOpen = true;
  isTerminating = false;

  /**
   * @param id - the number of its pod, which is that in the control plane's model if there is one
   * @param issued - what the real API has given to its pod
   */
  constructor(
    readonly id: number,
    readonly name: string,
    readonly workload: WorkloadSpec,
    readonly node: NodeIndex,
    readonly address: string,
    readonly issued?: { readonly uid: string; readonly token: string },
  ) {
    this.namespace = workload.namespace;
    this.labels = labelsOfPod(workload, name);
    this.hostname = workload.hostname ?? name;
  }

  get searchDomains(): string[] {
    return [`${this.namespace}.${CLUSTER_DOMAIN}`, CLUSTER_DOMAIN, "cluster.local"];
  }

  get hostsLines(): string[] {
    const { hostname, namespace, workload } = this;
    const whole =
      workload.subdomain && `${hostname}.${workload.subdomain}.${namespace}.${CLUSTER_DOMAIN} `;
    return [`${this.address} ${whole ?? ""}${hostname}`, ...workload.hostAliases];
  }
}

/** 0 if no container has a port of this name, and then nothing answers. */
export function portOf({ workload }: Sandbox, port: number | string): number {
  if (typeof port === "number") return port;
  return workload.containers.find(({ ports }) => Object.hasOwn(ports, port))?.ports[port] ?? 0;
}

/** A pod as an EndpointSlice lists it. */
export interface Endpoint {
  readonly sandbox: Sandbox;
  readonly isServing: boolean;
  readonly isTerminating: boolean;
  /** By their names in the Service, if it comes from the real API. */
  readonly ports?: Readonly<Record<string, number>>;
}
