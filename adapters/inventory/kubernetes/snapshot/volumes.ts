import {
  type Disk,
  NODE_NAME,
  type NodeTerms,
  type PodSpec,
  type Selector,
  type Snapshot,
} from "../../../../core/models/kubernetes/index.js";
import type { Field } from "../../field.js";
import { readAmounts } from "../amounts.js";
import type { NewClaim } from "./admission/quotas.js";
import { driverDoubt } from "./operators/drivers.js";
import { LONGHORN_DRIVER, Longhorn } from "./operators/longhorn.js";
import type { SpecDraft } from "./pod-spec.js";
import { namespaceIn, readInteger, readLabels, readNodeTerms, readTexts } from "./values.js";

/** Labels of a volume that the plugin `VolumeZone` compares with those of nodes, each with its older name. */
const ZONE_LABELS = [
  ["topology.kubernetes.io/zone", "failure-domain.beta.kubernetes.io/zone"],
  ["topology.kubernetes.io/region", "failure-domain.beta.kubernetes.io/region"],
] as const;

/** Nodes without any of these labels take every volume. */
const WITHOUT_ZONE: Selector = ZONE_LABELS.flat().map((key) => ({
  key,
  operator: "DoesNotExist",
  values: [],
}));

/** A limit of attached volumes counts like a resource. */
const attachments = (driver: string): string => `attachable-volumes-csi-${driver}`;

/** The in-tree sources that are attached, with the CSI drivers to which Kubernetes has migrated them. */
const IN_TREE = [
  ["awsElasticBlockStore", "ebs.csi.aws.com"],
  ["gcePersistentDisk", "pd.csi.storage.gke.io"],
  ["azureDisk", "disk.csi.azure.com"],
  ["cinder", "cinder.csi.openstack.org"],
  ["vsphereVolume", "csi.vsphere.vmware.com"],
  ["iscsi", ""],
  ["fc", ""],
] as const;

const POD_NAME = "statefulset.kubernetes.io/pod-name";

interface Volume {
  readonly nodes: readonly NodeTerms[];
  readonly driver: string;
  /** Its name for the driver. */
  readonly handle: string;
  readonly isInTree: boolean;
  /** Its access modes allow only one node. The attach controller doesn't look at those of the claim. */
  readonly isOnce: boolean;
}

/** Claims, their volumes, and how many of them nodes can attach. */
export class Volumes {
  readonly longhorn = new Longhorn();
  readonly #claims = new Map<
    string,
    { volume: string; isExclusive: boolean; isDeleted: boolean }
  >();
  readonly #volumes = new Map<string, Volume>();
  /** The CSI drivers that have attached a volume. Others, such as those for NFS, only mount, and nothing enforces their modes. */
  readonly #attaching = new Set<string>();
  /** By driver and node. */
  readonly #limits = new Map<string, Map<string, number>>();

  /** The driver of each storage class, from the class itself or from one of its volumes. */
  readonly #drivers = new Map<string, string>();
  #defaultClass = "";

  addClass(object: Field): void {
    const name = object.get("metadata", "name").text();
    const provisioner = object.get("provisioner").text();
    // The volumes of an in-tree provisioner show which driver has replaced it.
    if (!provisioner.startsWith("kubernetes.io/")) this.#drivers.set(name, provisioner);
    const mark = object.get(
      "metadata",
      "annotations",
      "storageclass.kubernetes.io/is-default-class",
    );
    if (mark.text() === "true") this.#defaultClass = name;
  }

  /** The claims that are made for each pod of a workload. */
  newClaims(workload: Field, pod: Field): NewClaim[] {
    const ephemeral = pod
      .get("spec", "volumes")
      .items()
      .map((each) => each.get("ephemeral", "volumeClaimTemplate"));
    return [...workload.get("spec", "volumeClaimTemplates").items(), ...ephemeral]
      .filter((claim) => !claim.isMissing)
      .map((claim) => ({
        storageClass: claim.get("spec", "storageClassName").text() || this.#defaultClass,
        sizeBytes: readAmounts(claim.get("spec", "resources", "requests")).get("storage") ?? 0,
      }));
  }

  /** Adds their attachments to a pod's requests. An unknown class counts for the driver with limits, if there is only one. */
  withAttachments(requests: PodSpec["requests"], claims: readonly NewClaim[]): PodSpec["requests"] {
    const sum = { ...requests };
    const [only = ""] = this.#limits.size === 1 ? this.#limits.keys() : [];
    for (const { storageClass } of claims) {
      const driver = this.#drivers.get(storageClass) ?? only;
      if (this.#limits.has(driver)) sum[attachments(driver)] = (sum[attachments(driver)] ?? 0) + 1;
    }
    return sum;
  }

  addNode(node: Field): void {
    for (const volume of node.get("status", "volumesAttached").items()) {
      const [, driver] = /^kubernetes\.io\/csi\/([^^]+)\^/.exec(volume.get("name").text()) ?? [];
      if (driver !== undefined) this.#attaching.add(driver);
    }
  }

  addClaim(claim: Field): void {
    this.#claims.set(`${namespaceIn(claim)}/${claim.get("metadata", "name").text()}`, {
      volume: claim.get("spec", "volumeName").text(),
      isDeleted: claim.get("metadata", "deletionTimestamp").text() !== "",
      isExclusive: readTexts(claim.get("spec", "accessModes")).includes("ReadWriteOncePod"),
    });
  }

  addVolume(volume: Field): void {
    const inTree = IN_TREE.find(([source]) => !volume.get("spec", source).isMissing);
    const modes = readTexts(volume.get("spec", "accessModes"));
    const driver = inTree?.[1] ?? volume.get("spec", "csi", "driver").text();
    const storageClass = volume.get("spec", "storageClassName").text();
    if (storageClass !== "" && !this.#drivers.has(storageClass))
      this.#drivers.set(storageClass, driver);
    this.#volumes.set(volume.get("metadata", "name").text(), {
      nodes: [...affinityOf(volume), ...zonesOf(volume)],
      driver,
      handle: volume.get("spec", "csi", "volumeHandle").text(),
      isInTree: inTree !== undefined,
      isOnce: modes.length > 0 && !modes.some((mode) => mode.endsWith("Many")),
    });
  }

  /** Reads a `CSINode`. */
  addLimits(node: Field): void {
    for (const driver of node.get("spec", "drivers").items()) {
      const count = readInteger(driver.get("allocatable", "count"));
      if (count === null) continue;
      const name = driver.get("name").text();
      const limits = this.#limits.get(name) ?? new Map<string, number>();
      this.#limits.set(name, limits.set(node.get("metadata", "name").text(), count));
    }
  }

  /** How many volumes of each driver with limits a node can attach. */
  limitsOf(node: string): Record<string, number> {
    const all = [...this.#limits].map(([driver, limits]) => [
      attachments(driver),
      limits.get(node) ?? 2 ** 31,
    ]);
    return Object.fromEntries(all);
  }

  /** The volumes whose replicas are known, and a doubt if one that is in use has unknown ones. @param used - `namespace/name` of claims */
  replication(used: ReadonlySet<string>): Pick<Snapshot, "rebuilds" | "volumeDoubt" | "volumes"> {
    const claims = new Map<string, string>();
    let volumeDoubt: string | undefined;
    for (const [claim, { volume: name }] of this.#claims) {
      const volume = this.#volumes.get(name);
      const doubt = volume && driverDoubt(volume.driver, volume.nodes.length > 0);
      if (!doubt) continue;
      if (this.#numberOf(volume) !== undefined) claims.set(volume.handle, claim);
      else if (used.has(claim)) volumeDoubt ??= `the volume ${claim}: ${doubt}`;
    }
    return { ...this.longhorn.finish(claims), ...(volumeDoubt !== undefined && { volumeDoubt }) };
  }

  /** Whether one of these claims has a volume of Longhorn, or one that isn't listed. */
  mayHaveLonghorn(used: ReadonlySet<string>): boolean {
    return [...used].some((claim) => {
      const name = this.#claims.get(claim)?.volume;
      return (
        name !== "" &&
        (this.#volumes.get(name ?? "")?.driver ?? LONGHORN_DRIVER) === LONGHORN_DRIVER
      );
    });
  }

  #numberOf({ driver, handle }: Volume): number | undefined {
    return driver === LONGHORN_DRIVER ? this.longhorn.numberOf(handle) : undefined;
  }

  /** What a pod's claims add to its spec. */
  of({
    claims,
    labels,
    namespace,
  }: SpecDraft): Pick<
    PodSpec,
    "volumes" | "exclusiveClaims" | "doubts" | "requests" | "disks" | "deletedClaim" | "replicated"
  > {
    const disks = new Map<string, Disk>();
    const replicated: number[] = [];
    let deletedClaim: string | undefined;
    const volumes: NodeTerms[] = [];
    const exclusiveClaims: string[] = [];
    const doubts: string[] = [];
    const requests: Record<string, number> = {};
    for (const name of new Set(claims)) {
      const claim = this.#claims.get(`${namespace}/${name}`);
      const volume = this.#volumes.get(claim?.volume ?? "");
      const number = volume
        ? this.#numberOf(volume)
        : this.longhorn.numberOfClaim(`${namespace}/${name}`);
      if (number !== undefined) replicated.push(number);
      if (claim?.isExclusive) exclusiveClaims.push(name);
      if (claim?.isDeleted) {
        // A StatefulSet makes the claims of its templates again.
        const isRemade = Object.hasOwn(labels, POD_NAME) && name.endsWith(`-${labels[POD_NAME]}`);
        if (isRemade) doubts.push(`its claim ${name} is being deleted, so it needs a new volume`);
        else deletedClaim ??= name;
      }
      if (claim?.volume === "") doubts.push(`its claim ${name} has no volume yet`);
      else if (claim === undefined || volume === undefined) {
        doubts.push(`the volume of its claim ${name} isn't in the inventory (add pv,pvc)`);
      } else {
        volumes.push(...volume.nodes);
        const { driver, isInTree, isOnce } = volume;
        const resource = this.#limits.has(driver) ? attachments(driver) : null;
        const isSingleNode = isOnce && (isInTree || this.#attaching.has(driver));
        if (resource !== null || isSingleNode) {
          disks.set(claim.volume, { name: claim.volume, resource, isSingleNode });
        }
      }
    }
    for (const { resource } of disks.values()) {
      if (resource !== null) requests[resource] = (requests[resource] ?? 0) + 1;
    }
    return {
      volumes,
      exclusiveClaims,
      doubts,
      requests,
      ...(disks.size > 0 && { disks: [...disks.values()] }),
      ...(replicated.length > 0 && { replicated }),
      ...(deletedClaim !== undefined && { deletedClaim }),
    };
  }
}

function zonesOf(volume: Field): NodeTerms[] {
  const labels = readLabels(volume.get("metadata", "labels"));
  return ZONE_LABELS.flatMap(([key, oldKey]) =>
    [key, oldKey]
      .filter((each) => Object.hasOwn(labels, each))
      .map((own): NodeTerms => {
        const values = (labels[own] as string).split("__");
        const same: Selector = [{ key: own, operator: "In", values }];
        const renamed: Selector = [
          { key: oldKey, operator: "DoesNotExist", values: [] },
          { key, operator: "In", values },
        ];
        return own === key ? [same, WITHOUT_ZONE] : [same, renamed, WITHOUT_ZONE];
      }),
  );
}

/** The scheduler only compares a node's labels with a volume, so `matchFields` always hold (`CheckNodeAffinity`). */
function affinityOf(volume: Field): NodeTerms[] {
  return readNodeTerms(volume.get("spec", "nodeAffinity", "required")).map((terms) =>
    terms.map((term) => term.filter(({ key }) => key !== NODE_NAME)),
  );
}
