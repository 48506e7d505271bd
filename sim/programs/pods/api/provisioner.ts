/** Makes a volume for each claim whose pod has got its node. The real controller then binds the two. */

import { isLocalClass, OWN_LOCAL_PROVISIONER, storageClassOf } from "../../../manifests/index.js";
import type { ApiClient } from "./client.js";
import type { Claim } from "./kinds.js";
import type { View } from "./view.js";

export class Provisioner {
  /** The claims by uid, and the classes by name, that were asked for. */
  readonly #made = new Set<string>();

  constructor(
    private readonly client: ApiClient,
    private readonly view: View,
  ) {}

  /** Call it after each change of a claim. */
  serve({ metadata: { name, namespace, uid, annotations = {} }, spec }: Claim): void {
    const { storageClassName, accessModes, volumeMode, resources } = spec;
    if (!storageClassName || spec.volumeName) return;
    const storageClass = this.view.get("StorageClass", "", storageClassName);
    // The user's cluster has each class that a claim names.
    if (storageClass === undefined)
      this.#make(
        storageClassName,
        "/apis/storage.k8s.io/v1/storageclasses",
        storageClassOf(storageClassName, isLocalClass(storageClassName)),
      );
    const node = annotations["volume.kubernetes.io/selected-node"];
    if (node === undefined) return;
    const hostname = this.view.get("Node", "", node)?.metadata.labels?.["kubernetes.io/hostname"];
    const byLabel = {
      matchExpressions: [{ key: "kubernetes.io/hostname", operator: "In", values: [hostname] }],
    };
    this.#make(uid, "/api/v1/persistentvolumes", {
      metadata: { name: `pvc-${uid}` },
      spec: {
        capacity: resources.requests,
        accessModes,
        volumeMode,
        storageClassName,
        claimRef: { name, namespace, uid },
        hostPath: { path: `/${uid}` },
        ...(storageClass?.provisioner === OWN_LOCAL_PROVISIONER && {
          nodeAffinity: { required: { nodeSelectorTerms: [byLabel] } },
        }),
      },
    });
  }

  #make(key: string, path: string, body: object): void {
    if (this.#made.has(key)) return;
    this.#made.add(key);
    this.client.send({ method: "POST", path, body });
  }
}
