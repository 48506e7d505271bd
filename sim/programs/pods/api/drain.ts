/** Answers the requests of a rollout's driver from the real API. Both are facts, because the driver runs outside of the programs' thread. */

import type { MovedWorkload, Outlook } from "../../../../core/models/kubernetes/index.js";
import {
  type DrainPolicy,
  type NodeEffect,
  type NodePod,
  type NodeReply,
  POD_STAYS,
  unansweredNode,
} from "../../../../core/operate/rollout/index.js";
import { counted } from "../../../../core/view/index.js";
import type { ApiClient } from "./client.js";
import type { ApiNode, ApiReply, Pod } from "./kinds.js";
import { controllerOf, hasEnded, holds, isDeleted, isReady, keyOf } from "./objects.js";
import type { View } from "./view.js";

interface Census {
  ready: number;
  /** Its replicas. If it has none, as a custom resource, its pods. */
  wanted: number;
  readonly nodes: Set<string>;
}

function leavingPod(pod: Pod, { force, deleteEmptyDirData }: DrainPolicy): NodePod {
  const name = keyOf(pod);
  const hasEmptyDir = pod.spec.volumes?.some(({ emptyDir }) => emptyDir !== undefined);
  const lack =
    !force && !controllerOf(pod)
      ? "no-controller"
      : !deleteEmptyDirData && hasEmptyDir && "empty-dir";
  const obstacle = lack && !hasEnded(pod) ? POD_STAYS[lack](name) : "";
  return { name, uid: pod.metadata.uid, isTerminating: isDeleted(pod), obstacle };
}

function refusalOf(pod: string, { details, message = "" }: ApiReply): string {
  return POD_STAYS.refused(pod, details?.causes?.[0]?.message ?? message);
}

export class Drain {
  constructor(
    private readonly client: ApiClient,
    private readonly view: View,
  ) {}

  answer(effect: NodeEffect, policy: DrainPolicy, reply: (reply: NodeReply) => void): void {
    const { host, request } = effect;
    const node = this.view.get("Node", "", host);
    if (!this.client.isConnected)
      reply(unansweredNode(effect, "the API of Kubernetes does not answer"));
    else if (node === undefined) reply(unansweredNode(effect, ""));
    else if (request.kind === "look") reply(this.#look(effect, request, node, policy));
    else this.#change(host, request, reply);
  }

  #look(
    { host, machineId }: NodeEffect,
    { withPods, forecast, moved }: Extract<NodeEffect["request"], { kind: "look" }>,
    node: ApiNode,
    policy: DrainPolicy,
  ): NodeReply {
    const status = {
      name: host,
      isReady: holds(node, "Ready"),
      isCordoned: node.spec.unschedulable === true,
      machineId,
      // An empty one would count as the present boot.
      bootId: node.status.nodeInfo?.bootID || "unknown",
    };
    const pods = (withPods ? this.view.all("Pod") : [])
      .filter((pod) => pod.spec.nodeName === host && controllerOf(pod)?.kind !== "DaemonSet")
      .map((pod) => leavingPod(pod, policy));
    const outlook = forecast && this.#outlook(host, forecast.moved);
    const short = moved && this.#short(moved);
    const sight = {
      node: status,
      error: "",
      pods,
      ...(outlook && { outlook }),
      ...(short && { short }),
    };
    return { kind: "node-looked", host, sight };
  }

  /** No model forecasts this drain. The driver only waits for the workloads that its last drain has moved. */
  #outlook(host: string, moved: readonly MovedWorkload[] = []): Outlook {
    const reasons = this.#short(moved);
    const moves = [...this.#census].flatMap(([name, { ready, wanted, nodes }]) =>
      nodes.has(host) && ready >= wanted ? { name, ready } : [],
    );
    return {
      ...(reasons.length > 0 ? { verdict: "blocked", isNeeded: true } : { verdict: "drains" }),
      reasons,
      ...(moves.length > 0 && { moves }),
    };
  }

  #short(moved: readonly MovedWorkload[]): string[] {
    const census = this.#census;
    return moved.flatMap(({ name, ready: before }) => {
      const { ready = 0, wanted = 0 } = census.get(name) ?? {};
      return ready < Math.min(before, wanted)
        ? `${name} has ${counted(ready, "ready pod")}, and had ${before} before the last drain`
        : [];
    });
  }

  /** By the title of each owner whose pods are replaced on other nodes. */
  get #census(): Map<string, Census> {
    const all = new Map<string, Census>();
    for (const pod of this.view.all("Pod")) {
      const { title, kind, replicas } = this.view.ownerOf(pod);
      if (kind === "Job" || kind === "DaemonSet" || !controllerOf(pod) || hasEnded(pod)) continue;
      const census = all.getOrInsert(title, { ready: 0, wanted: replicas ?? 0, nodes: new Set() });
      if (replicas === undefined) census.wanted++;
      if (!isReady(pod)) continue;
      census.ready++;
      census.nodes.add(pod.spec.nodeName ?? "");
    }
    return all;
  }

  #change(
    host: string,
    request: Exclude<NodeEffect["request"], { kind: "look" }>,
    reply: (reply: NodeReply) => void,
  ): void {
    const { client } = this;
    const [evicted, refusals] = [[] as string[], [] as string[]];
    let error = "";
    if (request.kind !== "evict")
      client.send({
        method: "PATCH",
        path: `/api/v1/nodes/${host}`,
        body: { spec: { unschedulable: request.kind === "cordon" || null } },
        onReply(status, answer) {
          if (status >= 300) error = `${answer.message}`;
          return false;
        },
      });
    for (const { name: title, uid } of request.kind === "evict" ? request.pods : []) {
      const [namespace, name] = title.split("/");
      client.send({
        method: "POST",
        path: `/api/v1/namespaces/${namespace}/pods/${name}/eviction`,
        body: {
          apiVersion: "policy/v1",
          kind: "Eviction",
          metadata: { name, namespace },
          deleteOptions: { preconditions: { uid } },
        },
        onReply(status, answer) {
          // With 409, the pod of this name is already its successor.
          if (status < 300 || status === 404 || (status === 409 && answer.message?.includes("UID")))
            evicted.push(title);
          else refusals.push(refusalOf(title, answer));
          return false;
        },
      });
    }
    const onReply = (): undefined =>
      void reply({
        kind: "node-changed",
        host,
        node: host,
        request: request.kind,
        error,
        evicted,
        refusals,
      });
    client.send({ method: "GET", path: "/api", onReply });
  }
}
