/** Says what the cluster still lacks, from the objects of the API and from what the kubelets have seen. The first cause comes first. */

import { counted } from "../../../../core/view/index.js";
import { type PodService, type PodsSpec, selectsPod } from "../../../scenario/index.js";
import type { Causes } from "../causes.js";
import type { Services } from "../services.js";
import type { Applier } from "./applier.js";
import type { Pod, Workload } from "./kinds.js";
import type { Held } from "./kubelet.js";
import { conditionOf, hasEnded, holds, isDeleted, isReady } from "./objects.js";
import { endpointsIn, type View, WORKLOADS } from "./view.js";

interface Parts {
  readonly spec: PodsSpec;
  readonly view: View;
  readonly causes: Causes;
  readonly services: Services;
  readonly applier: Applier;
  heldOf(pod: Pod): Held | undefined;
}

/** What keeps a workload from being as its spec says; undefined if nothing does. */
export function lackOf(kind: string, object: Workload): string | undefined {
  const { metadata, spec, status } = object;
  if (kind === "Job")
    return spec.suspend || holds(object, "Complete") ? undefined : "does not complete";
  const isSet = kind === "DaemonSet";
  const wanted = (isSet ? status.desiredNumberScheduled : spec.replicas) ?? 0;
  const ready = (isSet ? status.numberAvailable : status.availableReplicas) ?? 0;
  if (ready < wanted || (status.observedGeneration ?? 0) < (metadata.generation ?? 0))
    return `has ${ready} of ${counted(wanted, "pod")} available`;
  const { type, rollingUpdate } = spec.updateStrategy ?? {};
  const due = type === "OnDelete" || spec.paused ? 0 : wanted - (rollingUpdate?.partition ?? 0);
  const updated = (isSet ? status.updatedNumberScheduled : status.updatedReplicas) ?? 0;
  return updated < due || (!isSet && (status.replicas ?? 0) > wanted)
    ? `has updated ${updated} of ${counted(wanted, "pod")}`
    : undefined;
}

export class Readiness {
  constructor(private readonly parts: Parts) {}

  /** The pods that should be ready, or should end, and have not. */
  get unreadyPods(): Pod[] {
    const { view, heldOf } = this.parts;
    return view.all("Pod").filter((pod) => {
      if (isDeleted(pod)) return false;
      // A controller replaces a pod that has failed, or has seen it.
      if (hasEnded(pod)) return pod.status.phase === "Failed" && view.isWritten("Pod", pod);
      // The API may not have noticed that a node is down.
      return (
        !holds(pod, "Ready") ||
        !heldOf(pod)?.worker?.sandbox.isOpen ||
        view.ownerOf(pod).kind === "Job"
      );
    });
  }

  /** One line for each workload, custom resource and Service of the client. Empty if all are ready. */
  get lacks(): string[] {
    const { view, applier } = this.parts;
    const byOwner = new Map<string, string>();
    for (const pod of this.unreadyPods) {
      const { title } = view.ownerOf(pod);
      // A pod that runs says more than one that waits for it.
      if (!byOwner.has(title) || this.parts.heldOf(pod)) byOwner.set(title, this.#whyPodLacks(pod));
    }
    const unapplied =
      applier.refusal ??
      applier.obstacle ??
      (applier.isDone ? [] : "the manifests are not applied");
    const own = [...byOwner.values(), unapplied, ...this.#ofWorkloads(byOwner)].flat();
    const others = [...this.#ofCustom, ...this.#ofServices];
    // All pods are well, so only the operators' own words can explain the rest.
    if (own.length === 0 && others.length > 0) others[0] += this.#wordsOfOperators;
    return [...own, ...others];
  }

  #whyPodLacks(pod: Pod): string {
    const { view, causes, heldOf } = this.parts;
    const { name } = pod.metadata;
    const { worker, obstacle } = heldOf(pod) ?? {};
    const { kind, place } = view.ownerOf(pod);
    const what = `${name} ${kind === "Job" ? "does not complete" : "is not ready"}`;
    if (!pod.spec.nodeName) {
      const why =
        conditionOf(pod, "PodScheduled")?.message ??
        `no scheduler ${pod.spec.schedulerName} has placed it`;
      return `${name} has no node (${place}): ${why}`;
    }
    if (worker === undefined)
      return `${what}, because ${obstacle ?? "its node has not reported it"} (${place})`;
    const { sandbox, state, processes, status } = worker;
    const gate = pod.spec.readinessGates?.find(({ conditionType }) => !holds(pod, conditionType));
    if (!sandbox.isOpen) return `${what}, because its node is down`;
    if (gate && status === "ready")
      return `${what}, because nothing has set its condition ${gate.conditionType} (${place})`;
    return `${what}, because ${worker.obstacle ?? causes.whyUnready(sandbox, state, processes)}`;
  }

  /** @param told - the titles of those whose pods have a line */
  #ofWorkloads(told: ReadonlyMap<string, string>): string[] {
    const { view, causes } = this.parts;
    return WORKLOADS.flatMap((kind) =>
      view.all(kind).flatMap((object) => {
        const { namespace, name } = object.metadata;
        const title = `${kind} ${namespace}/${name}`;
        // An operator may leave a failed Job behind, and try again with another.
        const isOver = kind === "Job" && holds(object, "Failed") && !view.isWritten(kind, object);
        const lack =
          isOver || isDeleted(object) || told.has(title) ? undefined : lackOf(kind, object);
        if (lack === undefined) return [];
        const failed = view
          .all("Pod")
          .findLast((pod) => pod.status.phase === "Failed" && view.ownerOf(pod).title === title);
        if (failed !== undefined && kind === "Job") return this.#whyPodLacks(failed);
        const warning = view.warningAbout(object);
        return `the ${kind} ${name} ${lack} (${view.placeOf(kind, object)})${warning ? `: ${causes.quoted(warning)}` : ""}`;
      }),
    );
  }

  get #ofCustom(): string[] {
    const { view, causes } = this.parts;
    return view.customKinds.flatMap((kind) =>
      view.all(kind).flatMap((object) => {
        const ready = conditionOf(object, "Ready");
        if (ready === undefined || ready.status === "True") return [];
        const { phase, phaseReason } = object.status ?? {};
        const words = [phase, phaseReason, ready.message ?? ready.reason].filter(
          (each) => typeof each === "string",
        );
        return `the ${kind} ${object.metadata.name} is not ready (${view.placeOf(kind, object)}), and its status says ${causes.quoted(words.join("; "))}`;
      }),
    );
  }

  get #ofServices(): string[] {
    const { spec, view, services } = this.parts;
    const lines = spec.servers.flatMap(({ host, namespace }) => {
      const name = host.replace(/^.*\./, "");
      const service = services.all.find(
        (each) => each.name === name && each.namespace === namespace,
      );
      if (service === undefined) {
        const others = services.all.map((each) => each.name).join(", ");
        return `nothing has made the Service ${name}${others && `, only ${others}`}`;
      }
      const endpoints = endpointsIn(view.all("EndpointSlice"), service, services);
      return endpoints.some(({ isServing }) => isServing) ? [] : this.#emptyText(service, "has");
    });
    return [...new Set(lines)];
  }

  get #wordsOfOperators(): string {
    const { view, causes, heldOf } = this.parts;
    const lines = view.all("Pod").flatMap((pod) => {
      const sandbox = heldOf(pod)?.worker?.sandbox;
      return sandbox?.workload.serviceAccount && view.ownerOf(pod).isWritten
        ? causes.lastLinesOf(sandbox)
        : [];
    });
    const ignored = view.customKinds.flatMap((kind) =>
      view
        .all(kind)
        .filter(({ status }) => status === undefined)
        .map(
          (each) =>
            `no operator has written a status for the ${kind} ${each.metadata.name} (${view.placeOf(kind, each)})`,
        ),
    );
    return [...causes.refusals.values(), ...ignored.slice(0, 1), ...lines.slice(0, 2)]
      .map((line) => `; ${line}`)
      .join("");
  }

  /** Why a connection has found no pod behind a Service. */
  whyEmpty(service: PodService): string {
    const refusals = [...this.parts.causes.refusals.values()].map((each) => `, and ${each}`);
    return this.#emptyText(service, "had") + refusals.join("");
  }

  #emptyText(service: PodService, verb: "has" | "had"): string {
    const subject = `the Service ${service.name} ${verb} no ready pod`;
    const wanted = Object.entries(service.selector);
    if (wanted.length === 0) return `${subject} in its Endpoints`;
    const ready = this.parts.view.all("Pod").flatMap((pod) => {
      const { namespace, labels = {} } = pod.metadata;
      return isReady(pod) ? { namespace, labels } : [];
    });
    // Some ready pod lacks only this one.
    const [key, value] =
      wanted.find(([key, value]) =>
        ready.some(
          (pod) =>
            pod.labels[key] !== value &&
            wanted.length > 1 &&
            selectsPod(service, { ...pod, labels: { ...pod.labels, [key]: value } }),
        ),
      ) ?? [];
    return key === undefined ? subject : `${subject} with the label ${key}=${value}`;
  }
}
