import { withoutUrlSecrets } from "../../../sim/secrets/index.js";

/** A local file, which is copied to each host. */
export interface ImageFile {
  readonly path: string;
  readonly sha256: string;
  readonly bytes: number;
}

/** A container image whose tag was resolved, so that all hosts get the same one. */
export interface Pin {
  /** `--to` and the start of `digest`: `9@sha256:0123456789ab`. */
  readonly version: string;
  /** The transport of ostree, such as `ostree-image-signed:docker://`; "" for the one that each host uses. */
  readonly transport: string;
  readonly repository: string;
  readonly digest: string;
  /** The digests of its manifests, if it is an index of several architectures. */
  readonly manifests: readonly string[];
  /** Its version label; null if it has none, or was not read. */
  readonly label: string | null;
  /** Why the registry could not be asked; "" if it was. */
  readonly error: string;
}

/** A local file, or a URL or reference that the host fetches itself. */
export type Image =
  | (ImageFile & {
      readonly kind: "file";
      /** Flatcar's payloads for extensions. */
      readonly extensions?: readonly ImageFile[];
    })
  | { readonly kind: "reference"; readonly reference: string; readonly pin?: Pin };

export const pinOf = (image: Image | null): Pin | undefined =>
  image?.kind === "reference" ? image.pin : undefined;

/** Names an image without secrets: a URL may have a token. */
export function imageName(image: Image | null): string {
  if (image === null) return "";
  if (image.kind === "file")
    return [image, ...(image.extensions ?? [])].map(({ sha256 }) => `sha256:${sha256}`).join(" ");
  if (image.pin !== undefined) return `${image.pin.repository}@${image.pin.digest}`;
  return withoutUrlSecrets(image.reference);
}
