import { ADD_KINDS, LONGHORN_DRIVER } from "./longhorn.js";

/** The CSI drivers that keep a volume's replicas on the cluster's own nodes, and have no objects that Orrery reads. */
const REPLICATING = ["io.openebs.csi-mayastor", "linstor.csi.linbit.com", "pxd.portworx.com"];

/** Words in the names of CSI drivers whose data outlives a node: Ceph and file servers, clouds, and storage arrays. */
const OUTLIVING: ReadonlySet<string> = new Set(
  [
    "ceph nfs smb iscsi s3 juicefs",
    "aws azure gke openstack vmware oraclecloud alibabacloud ibm hetzner digitalocean linode scaleway",
    "democratic truenas synology qnap netapp purestorage dellemc hpe nutanix",
  ].flatMap((words) => words.split(" ")),
);

/**
 * Why nothing shows whether a volume outlives a node, or null. It is for volumes whose replicas aren't listed.
 *
 * @param driver - "" for a volume without CSI
 * @param hasTopology - whether the volume names the nodes or zones that can reach it
 */
export function driverDoubt(driver: string, hasTopology: boolean): string | null {
  if (driver === LONGHORN_DRIVER) return `its replicas aren't in the inventory (${ADD_KINDS})`;
  if (REPLICATING.includes(driver)) return `its replicas are known only to ${driver}`;
  if (driver === "" || hasTopology || driver.split(/[.-]/).some((word) => OUTLIVING.has(word)))
    return null;
  return `only ${driver} knows whether its data is on a host of the cluster`;
}
