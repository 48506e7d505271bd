/** Whether the volumes of a storage class stay on their node. */

/** That of such classes in the real API. */
export const OWN_LOCAL_PROVISIONER = "orrery/local";

/** The usual names of storage classes that make a folder or a logical volume on one node. */
const LOCAL_CLASS =
  /^(?:local(?:-path|-storage)?|hostpath|(?:openebs|microk8s)-hostpath|topolvm.*)$/;
const LOCAL_PROVISIONER =
  /local-path|hostpath|no-provisioner|topolvm|openebs\.io\/local|^(?:local|zfs)\.csi\.openebs/;
export const DEFAULT_CLASS = "storageclass.kubernetes.io/is-default-class";

export const isLocalClass = (name: string): boolean => LOCAL_CLASS.test(name);
export const isLocalProvisioner = (name: string): boolean => LOCAL_PROVISIONER.test(name);

/** A class whose volumes Orrery makes. */
export const storageClassOf = (
  name: string,
  isLocal: boolean,
  isDefault = false,
): Record<string, unknown> => ({
  kind: "StorageClass",
  metadata: { name, ...(isDefault && { annotations: { [DEFAULT_CLASS]: "true" } }) },
  provisioner: isLocal ? OWN_LOCAL_PROVISIONER : "orrery/movable",
  volumeBindingMode: "WaitForFirstConsumer",
  allowVolumeExpansion: true,
});
