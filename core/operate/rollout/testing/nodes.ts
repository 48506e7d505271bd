import { createGenerator, type Micros, SECOND } from "../../../kernel/index.js";
import {
  Cluster,
  ControlPlane,
  PLAIN_SPEC,
  type Pod,
  pendingPod,
  selectorOf,
} from "../../../models/kubernetes/index.js";
import type { DrainPolicy } from "../config.js";
import type { NodeEffect, RolloutStimulus } from "../events.js";
import { answerFromModel, unansweredNode } from "../node-model.js";
import type { Resident } from "../residents.js";
import { withResidents } from "./residents.js";

/** A cluster whose nodes have the names of the hosts, each with a ready pod `web/HOST` that has no place elsewhere. */
export function planeOf(
  hosts: readonly string[],
  { kept = "", bare = "" }: { readonly kept?: string; readonly bare?: string } = {},
): ControlPlane {
  const pods = hosts.map((host, node): Pod => {
    const spec = { ...PLAIN_SPEC, labels: { host }, nodeAffinity: [[selectorOf({ host })]] };
    const pod = pendingPod(`web/${host}`, spec, host === bare ? null : 0);
    return { ...pod, node, phase: "Running", isReady: true };
  });
  const node = { taints: [], allocatable: { pods: 10 }, isCordoned: false, isReady: true };
  const cluster = new Cluster({
    nodes: hosts.map((name) => ({ ...node, name, labels: { host: name } })),
    pods,
    owners: [
      {
        kind: "ReplicaSet",
        name: "web",
        scale: { name: "web", replicas: hosts.length },
        isOrdered: false,
      },
    ],
    budgets: [
      {
        name: "b",
        namespace: PLAIN_SPEC.namespace,
        selector: selectorOf({ host: kept }),
        limit: { kind: "minAvailable", value: 1, isPercent: false },
        alwaysEvictsUnready: false,
        expectedPods: null,
        doubt: null,
      },
    ],
    namespaces: [],
  });
  const takes = (): Micros => SECOND;
  const random = createGenerator(1, "scheduler");
  return new ControlPlane(cluster, {
    choice: "emptiest",
    random,
    startTime: takes,
    stopTime: takes,
  });
}

/** The model of Kubernetes as the API of scripted hosts, with a record of what was done to it. */
export class TestNodes {
  /** "" while the API answers. */
  error = "";
  /** "" while it also lists all that a forecast needs. */
  forecastError = "";
  plane: ControlPlane;
  /** Hosts that are no nodes. */
  readonly others = new Set<string>();
  /** The boot that each kubelet has last reported. */
  readonly boots = new Map<string, string>();
  readonly residents = new Map<string, readonly Resident[]>();
  /** Every change, as `h1 cordon`. */
  readonly writes: string[] = [];
  /** Hosts that rebooted while their node had a pod, or could get one. */
  readonly undrained: string[] = [];
  readonly #hosts: readonly string[];

  constructor(hosts: readonly string[]) {
    this.#hosts = hosts;
    this.plane = planeOf(hosts);
  }

  get cordoned(): string[] {
    return this.#hosts.filter((_, node) => this.plane.cluster.node(node).isCordoned);
  }

  /** Lets the budget spare the pod of a host. */
  relieve(kept: string): void {
    const { spec } = this.plane.cluster.pod(this.#hosts.indexOf(kept));
    const spare = pendingPod("web/spare", spec, 0);
    this.plane.create({ ...spare, node: 0, phase: "Running", isReady: true });
  }

  rebooted(host: string): void {
    const hasPods = this.plane.cluster.podsOn(this.#hosts.indexOf(host)).length > 0;
    if (hasPods || !this.cordoned.includes(host)) this.undrained.push(host);
  }

  perform(effect: NodeEffect, policy: DrainPolicy, now: Micros): RolloutStimulus {
    const { host, request } = effect;
    if (this.error !== "" || this.others.has(host)) return unansweredNode(effect, this.error);
    if (this.forecastError !== "" && request.kind === "look" && request.forecast !== undefined)
      return unansweredNode(effect, this.forecastError);
    if (request.kind !== "look") this.writes.push(`${host} ${request.kind}`);
    this.plane.advance(now);
    const kubelet = { node: this.#hosts.indexOf(host), bootId: this.boots.get(host) ?? "boot-0" };
    const reply = answerFromModel(this.plane, kubelet, effect, policy);
    return withResidents(request, reply, this.residents.get(host));
  }
}
