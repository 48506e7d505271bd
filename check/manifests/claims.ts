/** Whether the volume of a claim can follow its pod to another node. */

import type { Item, Named, Workload } from "../../sim/manifests/index.js";
import { DEFAULT_CLASS, isLocalClass, isLocalProvisioner } from "../../sim/manifests/index.js";
import type { PodVolume } from "../../sim/scenario/index.js";

export type Claim = Extract<PodVolume, { kind: "claim" }>;

/** The name of the PersistentVolumeClaim that a pod uses. */
export const claimNameOf = ({ claim, isPerPod }: Claim, pod: string): string =>
  isPerPod ? `${claim}-${pod}` : claim;

export const claimsOf = ({ volumes }: Pick<Workload, "volumes">): Claim[] =>
  volumes.flatMap((volume) => (volume.kind === "claim" ? volume : []));

export class Storage {
  readonly #objects: readonly Named[];

  constructor(all: readonly Named[]) {
    this.#objects = all.filter(({ kind }) => /^(?:PersistentVolume|StorageClass)/.test(kind));
  }

  #all(kind: string): Named[] {
    return this.#objects.filter((each) => each.kind === kind);
  }

  /**
   * - `bound`: its PersistentVolume is in the input, and tells the scheduler where it is
   * - `local`: its volume will be made on the first node of its pod, and stay there
   * - `unknown`: nothing says where it can be attached
   */
  kindOf(workload: Workload, claim: Claim, pod: string): "bound" | "local" | "unknown" {
    const name = claimNameOf(claim, pod);
    const made = this.#all("PersistentVolumeClaim").find(
      (each) => each.name === name && each.namespace === workload.namespace,
    );
    const template = workload.object
      .get("spec", "volumeClaimTemplates")
      .list()
      .find((each) => claim.isPerPod && each.get("metadata", "name").value === claim.claim);
    const spec = (made?.item ?? template)?.get("spec");
    const volume = this.#all("PersistentVolume").find(
      (each) => each.name === spec?.get("volumeName").value,
    );
    if (volume === undefined) return spec && this.#isLocal(spec) ? "local" : "unknown";
    // Without a node affinity, such a pod moves, but finds another folder there.
    const isLoose =
      !volume.item.get("spec", "hostPath").isMissing &&
      volume.item.get("spec", "nodeAffinity").isMissing;
    return isLoose ? "unknown" : "bound";
  }

  #isLocal(spec: Item): boolean {
    const classes = this.#all("StorageClass");
    const usual = classes.find(
      ({ item }) => item.get("metadata", "annotations", DEFAULT_CLASS).value === "true",
    );
    const name = String(spec.get("storageClassName").value ?? usual?.name ?? "");
    const provisioner = classes.find((each) => each.name === name)?.item.get("provisioner").value;
    if (provisioner !== undefined) return isLocalProvisioner(String(provisioner));
    const offers = this.#all("PersistentVolume").map(({ item }) => item.get("spec"));
    return (
      isLocalClass(name) ||
      offers.some(
        (each) =>
          (each.get("storageClassName").value ?? "") === name && !each.get("local").isMissing,
      )
    );
  }
}
