import { type Labels, type Owner, workloadName } from "../../../../core/models/kubernetes/index.js";
import type { Field } from "../../field.js";
import { readTemplate, TEMPLATE_KINDS, type Template } from "./templates.js";
import {
  type Controller,
  controllerOf,
  nameOf,
  namespaceIn,
  readInteger,
  readLabels,
} from "./values.js";

/** The kinds that have replicas, by their names in lower case. */
export const WORKLOAD_KINDS: ReadonlyMap<string, string> = new Map(
  ["Deployment", "ReplicaSet", "ReplicationController", "StatefulSet"].map((kind) => [
    kind.toLowerCase(),
    kind,
  ]),
);

interface Workload {
  readonly replicas: number;
  /** Whether its status counts a ready pod. */
  readonly isRunning: boolean;
  readonly parent: Controller | null;
  readonly isParallel: boolean;
  /** It only waits for its finalizers, and makes no more pods. */
  readonly isDeleted: boolean;
  /** Those of a ReplicaSet that wants pods. They show its parent, as those of its pods do. */
  readonly labels: Labels;
  readonly template: Template | null;
}

/** The objects that have replicas, by titles such as "Deployment shop/web". */
export class Workloads {
  readonly #all = new Map<string, Workload>();
  /** By the title of a controller, the template that a later file has given its pods. */
  readonly #edited = new Map<string, Template>();

  /** @param kind - in lower case */
  add(kind: string, object: Field): void {
    const title = `${WORKLOAD_KINDS.get(kind)} ${namespaceIn(object)}/${nameOf(object)}`;
    this.set(title, object, readInteger(object.get("spec", "replicas")) ?? 1);
  }

  set(title: string, object: Field, replicas: number): void {
    const isParallel = object.get("spec", "podManagementPolicy").text() === "Parallel";
    // Most ReplicaSets are old revisions without pods, whose templates would only take memory.
    const makesPods = replicas > 0 && TEMPLATE_KINDS.some((kind) => title.startsWith(`${kind} `));
    const template = makesPods
      ? readTemplate(object, this.#all.get(title)?.template ?? null)
      : null;
    const isDeleted = object.get("metadata", "deletionTimestamp").text() !== "";
    const labels =
      makesPods && title.startsWith("ReplicaSet ")
        ? readLabels(object.get("spec", "template", "metadata", "labels"))
        : {};
    const parent = controllerOf(object);
    const isRunning = (readInteger(object.get("status", "readyReplicas")) ?? 0) > 0;
    this.#all.set(title, { replicas, isRunning, parent, isParallel, isDeleted, labels, template });
  }

  templateOf({ kind, name }: Controller): Template | null {
    const title = `${kind} ${name}`;
    return this.#edited.get(title) ?? this.#all.get(title)?.template ?? null;
  }

  edit({ kind, name }: Controller, template: Template): void {
    this.#edited.set(`${kind} ${name}`, template);
  }

  replicasOf(title: string): number | undefined {
    return this.#all.get(title)?.replicas;
  }

  isRunning(title: string): boolean {
    return this.#all.get(title)?.isRunning === true;
  }

  /** Those that should have pods, without the ReplicaSets that belong to another object. */
  wanted(): string[] {
    return [...this.#all].flatMap(([title, { parent, replicas }]) =>
      replicas > 0 && (parent === null || !title.startsWith("ReplicaSet ")) ? title : [],
    );
  }

  /** The replicas that should exist, by the names that `workloadName` gives to the workloads of their pods. */
  replicasWanted(): Map<string, number> {
    const wanted = new Map<string, number>();
    for (const [title, { isDeleted, labels, parent, replicas }] of this.#all) {
      // A Deployment speaks for its ReplicaSets. Other parents, such as a Rollout of Argo, are not listed.
      if (replicas === 0 || isDeleted || parent?.kind === "Deployment") continue;
      const [kind = "", name = ""] = title.split(" ");
      const workload = workloadName({ kind, name, scale: null, isOrdered: false }, labels);
      wanted.set(workload, (wanted.get(workload) ?? 0) + replicas);
    }
    return wanted;
  }

  /** The workload of a pod with this controller and these labels. */
  titleOf({ kind, name }: Controller, labels: Labels): string {
    const own = this.#all.get(`${kind} ${name}`);
    if (own === undefined)
      return workloadName({ kind, name, scale: null, isOrdered: false }, labels);
    return own.parent?.kind === "Deployment" ? `Deployment ${own.parent.name}` : `${kind} ${name}`;
  }

  ownerOf({ kind, name }: Controller, labels: Labels): Owner {
    const title = this.titleOf({ kind, name }, labels);
    const { isParallel = false, replicas } = this.#all.get(title) ?? {};
    // Logs have this name with its kind in lower case.
    const scaled = title.replace(/^\S+/, (word) => word.toLowerCase());
    const scale = replicas === undefined ? null : { name: scaled, replicas };
    return { kind, name, scale, isOrdered: kind === "StatefulSet" && !isParallel };
  }
}
