import type { Node, Pod, Snapshot } from "../../../../core/models/kubernetes/index.js";
import { readQuantity } from "../../../../core/models/kubernetes/index.js";
import type { Field } from "../../field.js";
import { fullName } from "../names.js";
import { nameOf } from "./values.js";

const memoryIn = (amounts: Field): number => {
  const field = amounts.get("memory");
  const bytes = field.isMissing ? 0 : readQuantity(field.text(), "whole");
  if (bytes === null) field.refuse("a quantity of Kubernetes, such as 16Gi", "Correct it.");
  return bytes ?? 0;
};

/** Reads the objects of the metrics API. Only memory counts, because a lack of CPU slows pods down but kills none. */
export class Metrics {
  readonly #pods = new Map<string, number>();
  readonly #nodes = new Map<string, number>();
  /** By node, the memory that the kubelet keeps from pods. */
  readonly #reserved = new Map<string, number>();
  #at = "";

  addPodMetrics(object: Field): void {
    const containers = object.get("containers").items();
    const bytes = containers.reduce((sum, each) => sum + memoryIn(each.get("usage")), 0);
    if (containers.length > 0) this.#pods.set(fullName(object), bytes);
    const at = object.get("timestamp").text();
    if (at > this.#at) this.#at = at;
  }

  addNodeMetrics(object: Field): void {
    this.#nodes.set(nameOf(object), memoryIn(object.get("usage")));
  }

  addNode(object: Field, { allocatable, name }: Node): void {
    const capacity = readQuantity(object.get("status", "capacity", "memory").text(), "whole") ?? 0;
    this.#reserved.set(name, Math.max(0, capacity - (allocatable.memory ?? 0)));
  }

  finish(nodes: readonly Node[], pods: readonly Pod[]): Pick<Snapshot, "usage"> {
    if (this.#pods.size === 0) return {};
    const own = nodes.map(
      ({ name }) => (this.#nodes.get(name) ?? 0) - (this.#reserved.get(name) ?? 0),
    );
    for (const { name, node, phase, requests } of pods) {
      if (node === null || phase === "Ended") continue;
      own[node] = (own[node] as number) - (this.#pods.get(name) ?? requests.memory ?? 0);
    }
    const beyond = nodes.map(({ name }, i) => [name, Math.max(0, own[i] as number)]);
    return {
      usage: {
        at: this.#at,
        pods: Object.fromEntries(this.#pods),
        nodes: Object.fromEntries(beyond),
      },
    };
  }
}
