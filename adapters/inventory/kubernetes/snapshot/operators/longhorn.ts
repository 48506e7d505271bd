import {
  type Budget,
  type Hold,
  isHealthy,
  isInstanceManager,
  NODE_DRAIN_POLICIES,
  type Node,
  type Pod,
  type Rebuild,
  type Replica,
  type Snapshot,
} from "../../../../../core/models/kubernetes/index.js";
import type { Field } from "../../../field.js";
import type { BudgetDraft } from "../budgets.js";
import { nameOf } from "../values.js";

export const LONGHORN_DRIVER = "driver.longhorn.io";

/** The one setting of Longhorn that drains depend on. */
export const NODE_DRAIN_POLICY = "node-drain-policy";

export const ADD_KINDS = "add replicas.longhorn.io,volumes.longhorn.io,settings.longhorn.io";

/** What the object `Volume` says. Replicas alone give a volume without these. */
interface VolumeStatus {
  readonly claim: string;
  readonly isShared: boolean;
  readonly isDegraded: boolean;
  /** "" if it is detached. */
  readonly attachedTo: string;
}

/** Reads Longhorn's volumes, their replicas, and the policy by which it lets nodes go. */
export class Longhorn {
  /** By volume and replica. */
  readonly #replicas = new Map<string, Map<string, Replica>>();
  readonly #statuses = new Map<string, VolumeStatus>();
  /** The place of each volume in `Snapshot.volumes`. */
  readonly #numbers = new Map<string, number>();
  /** The names of volumes, by their claims. */
  readonly #handles = new Map<string, string>();
  #policy: string | null = null;

  /** Returns false for a kind of another group, or one that no decision depends on. @param kind - in lower case */
  add(kind: string, object: Field): boolean {
    if (!object.get("apiVersion").text().startsWith("longhorn.io/")) return false;
    if (kind === "replica") this.#addReplica(object);
    else if (kind === "volume") this.#addVolume(nameOf(object), readStatus(object));
    else if (kind !== "setting") return false;
    else if (nameOf(object) === NODE_DRAIN_POLICY)
      this.#policy = object.get("value").text() || NODE_DRAIN_POLICIES[0];
    return true;
  }

  #addVolume(handle: string, status: VolumeStatus): void {
    this.#statuses.set(handle, status);
    this.#handles.set(status.claim, handle);
  }

  #addReplica(object: Field): void {
    const spec = object.get("spec");
    const volume = spec.get("volumeName").text();
    const replicas = this.#replicas.getOrInsert(volume, new Map<string, Replica>());
    if (!this.#numbers.has(volume)) this.#numbers.set(volume, this.#numbers.size);
    const node = spec.get("nodeID").text();
    // Longhorn has found no place for it, as for the third replica on two nodes.
    if (node === "") return;
    const wasHealthy = spec.get("healthyAt").text() !== "";
    replicas.set(nameOf(object), {
      node,
      state: spec.get("failedAt").text() ? "failed" : wasHealthy ? "healthy" : "building",
      isStopped:
        spec.get("desireState").text() === "stopped" &&
        object.get("status", "currentState").text() === "stopped",
    });
  }

  /** Undefined if none of its replicas is listed. @param handle - the volume's name in Longhorn */
  numberOf(handle: string): number | undefined {
    return this.#numbers.get(handle);
  }

  /** For an input without PersistentVolumes. @param claim - `namespace/name` */
  numberOfClaim(claim: string): number | undefined {
    return this.numberOf(this.#handles.get(claim) ?? "");
  }

  /** @param claims - the claim of each volume, by its name in Longhorn */
  finish(claims: ReadonlyMap<string, string>): Pick<Snapshot, "rebuilds" | "volumes"> {
    const rebuilds: Rebuild[] = [];
    const volumes = [...this.#replicas].map(([handle, byName]) => {
      const status = this.#statuses.get(handle);
      const name = claims.get(handle) ?? (status?.claim || handle);
      const replicas = [...byName.values()];
      const healthy = replicas.filter(isHealthy);
      // Longhorn rebuilds only while a volume is attached, and keeps a failed replica for a time after that.
      const isDegraded = status?.isDegraded ?? healthy.some(({ isStopped }) => !isStopped);
      if (isDegraded && healthy.length < replicas.length) {
        const targets = replicas.filter((each) => !isHealthy(each)).map(({ node }) => node);
        rebuilds.push({ volume: name, sources: healthy.map(({ node }) => node), targets });
      }
      return { name, replicas, ...(status?.isShared && { isShared: true as const }) };
    });
    return { ...(volumes.length > 0 && { volumes }), ...(rebuilds.length > 0 && { rebuilds }) };
  }

  /** Gives a hold to the instance managers of a node that has a volume attached without a pod, as for a backup or from Longhorn's UI. */
  withAttachments(pods: Pod[], nodes: readonly Node[], budgets: readonly BudgetDraft[]): Pod[] {
    if (!budgets.some(({ budget }) => budget.nodeDrainPolicy !== undefined)) return pods;
    const nodeOf = ({ node }: Pod): string => nodes[node ?? -1]?.name ?? "";
    const used = new Set(
      pods.flatMap((pod) => pod.spec.replicated?.map((id) => `${id} ${nodeOf(pod)}`) ?? []),
    );
    const holds = new Map<string, Hold>();
    for (const [handle, { attachedTo, claim, isShared }] of this.#statuses) {
      if (attachedTo === "" || isShared || used.has(`${this.numberOf(handle)} ${attachedTo}`))
        continue;
      const reason = `Longhorn keeps it while ${claim || handle} is attached to its node, where no listed pod uses that volume`;
      holds.set(attachedTo, { on: "eviction", reason });
    }
    return pods.map((pod) => {
      const hold = isInstanceManager(pod.spec.labels) ? holds.get(nodeOf(pod)) : undefined;
      if (hold === undefined) return pod;
      return { ...pod, spec: { ...pod.spec, holds: [...(pod.spec.holds ?? []), hold] } };
    });
  }

  /**
   * Returns the budgets as Longhorn makes them act. They have no owner, so only their selectors show whose they are.
   *
   * @param mayHaveVolumes - whether other objects show, or may hide, a volume of Longhorn
   */
  budgets(drafts: readonly BudgetDraft[], mayHaveVolumes: boolean): BudgetDraft[] {
    const namespace = drafts.find(({ budget }) => coversInstanceManager(budget))?.budget.namespace;
    const rule = this.#rule(mayHaveVolumes || this.#statuses.size > 0);
    return drafts.map((draft) => {
      const { budget } = draft;
      if (coversInstanceManager(budget)) return { ...draft, budget: { ...budget, ...rule } };
      if (budget.namespace !== namespace || !/\/csi-(?:attacher|provisioner)$/.test(budget.name))
        return draft;
      const doubt = "Longhorn lifts it once no volume is attached";
      return { ...draft, budget: { ...budget, doubt, operator: { rule: null } } };
    });
  }

  #rule(mayHaveVolumes: boolean): Partial<Budget> {
    const unknown = (doubt: string): Partial<Budget> => ({ doubt, operator: { rule: null } });
    if (this.#replicas.size === 0 && (mayHaveVolumes || this.#policy === null))
      return unknown(
        `Longhorn's operator lifts it or not by replicas that aren't in the inventory (${ADD_KINDS})`,
      );
    if (this.#policy === null)
      return unknown(
        `Longhorn's operator lifts it or not by its ${NODE_DRAIN_POLICY} (add settings.longhorn.io)`,
      );
    const nodeDrainPolicy = NODE_DRAIN_POLICIES.find((each) => each === this.#policy);
    if (nodeDrainPolicy === undefined)
      return unknown(`Longhorn's operator has the unknown ${NODE_DRAIN_POLICY} ${this.#policy}`);
    const doubt = nodeDrainPolicy.startsWith("block-for-eviction")
      ? "Longhorn's operator lifts it only after it has moved replicas, for which other nodes need room"
      : null;
    return {
      doubt,
      nodeDrainPolicy,
      operator: { rule: "Longhorn lifts it by the replicas of its volumes" },
    };
  }
}

const coversInstanceManager = ({ selector }: Budget): boolean =>
  selector?.some(
    ({ key, values }) => key === "longhorn.io/component" && values[0] === "instance-manager",
  ) === true;

function readStatus(volume: Field): VolumeStatus {
  const [spec, status] = [volume.get("spec"), volume.get("status")];
  const bound = status.get("kubernetesStatus");
  // The time says when the claim was deleted.
  const claim = bound.get("lastPVCRefAt").text() === "" ? bound.get("pvcName").text() : "";
  return {
    claim: claim && `${bound.get("namespace").text()}/${claim}`,
    // A volume that can migrate is a block device, which the node of its virtual machine attaches.
    isShared: spec.get("accessMode").text() === "rwx" && !spec.get("migratable").flag(),
    isDegraded: status.get("robustness").text() === "degraded",
    attachedTo: status.get("currentNodeID").text(),
  };
}
