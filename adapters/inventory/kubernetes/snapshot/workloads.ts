import { type Labels, type Owner, workloadName } from "../../../../core/models/kubernetes/index.js";
import type { Field } from "../../field.js";
import { readTemplate, TEMPLATE_KINDS, type Template } from "./templates.js";
import { type Controller, controllerOf, nameOf, namespaceIn, readInteger } from "./values.js";

/** The kinds that have replicas, by their names in lower case. */
export const WORKLOAD_KINDS: ReadonlyMap<string, string> = new Map(
  ["Deployment", "ReplicaSet", "ReplicationController", "StatefulSet"].map((kind) => [
    kind.toLowerCase(),
    kind,
  ]),
);

interface Workload {
  readonly replicas: number;
  readonly parent: Controller | null;
  readonly isParallel: boolean;
  readonly template: Template | null;
}

/** The objects that have replicas, by titles such as "Deployment shop/web". */
export class Workloads {
  readonly #all = new Map<string, Workload>();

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
    this.#all.set(title, { replicas, parent: controllerOf(object), isParallel, template });
  }

  templateOf({ kind, name }: Controller): Template | null {
    return this.#all.get(`${kind} ${name}`)?.template ?? null;
  }

  replicasOf(title: string): number | undefined {
    return this.#all.get(title)?.replicas;
  }

  /** Those that should have pods, without the ReplicaSets that belong to another object. */
  wanted(): string[] {
    return [...this.#all].flatMap(([title, { parent, replicas }]) =>
      replicas > 0 && (parent === null || !title.startsWith("ReplicaSet ")) ? title : [],
    );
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
