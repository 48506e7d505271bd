import type { Field } from "../../../field.js";
import type { DraftedPod } from "../drafts.js";
import type { SpecDraft } from "../pod-spec.js";
import { conditionOf, nameOf, namespaceIn } from "../values.js";

/** What an operator adds to the spec of its pod. */
type Traits = Partial<Pick<SpecDraft, "evictionRefusal" | "holds" | "onDrain">>;

/** Where OpenShift's operators keep a pod without an owner on each node of the control plane (library-go, `staticpod/controller/guard`). */
const GUARDED = /^openshift-(?:etcd|kube-(?:apiserver|controller-manager|scheduler))$/;

/** Rook keeps a Deployment of each of these for every node that runs Ceph (`pkg/operator/ceph/cluster/nodedaemon`). */
const OF_CEPH_NODE = /^rook-ceph-(?:crashcollector|exporter)$/;

/** Knows the pods that don't simply stop when they are evicted, and come back elsewhere. */
export class OperatedPods {
  /** By `namespace/name`. */
  readonly #machines = new Map<
    string,
    { readonly strategy: string; readonly canMigrate: boolean }
  >();

  /** Adds a VirtualMachineInstance of KubeVirt. */
  addMachine(machine: Field): void {
    this.#machines.set(`${namespaceIn(machine)}/${nameOf(machine)}`, {
      strategy: machine.get("spec", "evictionStrategy").text(),
      canMigrate: conditionOf(machine, "LiveMigratable")?.get("status").text() === "True",
    });
  }

  /** Null for an ordinary pod. */
  traitsOf({ owner, spec }: DraftedPod): Traits | null {
    const isGuard = owner === null && spec.labels.app === "guard" && GUARDED.test(spec.namespace);
    const isManager = owner?.group === "longhorn.io" && owner.kind === "InstanceManager";
    if (isGuard || isManager || OF_CEPH_NODE.test(spec.labels.app ?? ""))
      return { onDrain: "returns" };
    // The Operator Lifecycle Manager owns the pods of its catalogs, but isn't their controller.
    if (owner === null && spec.labels["olm.catalogSource"]) return { onDrain: "recreated" };
    const isMachine = owner?.group === "kubevirt.io" && owner.kind === "VirtualMachineInstance";
    return isMachine ? this.#ofMachine(owner.name, spec) : null;
  }

  /** Follows `pod-eviction-admitter.go`. */
  #ofMachine(name: string, { holds }: SpecDraft): Traits | null {
    const held = (reason: string): Traits => ({ holds: [...holds, { on: "eviction", reason }] });
    const machine = this.#machines.get(name);
    if (machine === undefined) {
      return held("its VirtualMachineInstance isn't in the inventory (add vmi)");
    }
    const { canMigrate, strategy } = machine;
    if (strategy === "External") return held("another controller must move its virtual machine");
    if (!strategy.startsWith("LiveMigrate")) return null;
    if (canMigrate) return { onDrain: "migrates" };
    if (strategy === "LiveMigrateIfPossible") return null;
    return { evictionRefusal: "its virtual machine must migrate, and isn't live-migratable" };
  }
}
