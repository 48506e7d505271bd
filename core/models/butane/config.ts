import type {
  Clevis,
  Filesystem,
  IgnitionConfig,
  KeyPath,
  Owner,
  Resource,
} from "../ignition/index.js";

/** A Butane config with Ignition's names of keys, as far as it differs from an Ignition config. */
export interface ButaneConfig extends IgnitionConfig {
  readonly storage?: NonNullable<IgnitionConfig["storage"]> & {
    readonly filesystems?: readonly ButaneFilesystem[];
    readonly trees?: readonly Tree[];
  };
  readonly bootDevice?: BootDevice;
  readonly grub?: { readonly users?: readonly GrubUser[] };
}

export interface ButaneResource extends Resource {
  readonly inline?: string;
  readonly local?: string;
}

export interface ButaneFilesystem extends Filesystem {
  readonly withMountUnit?: boolean;
}

export interface Tree {
  readonly local: string;
  readonly path?: string;
  readonly user?: Owner;
  readonly group?: Owner;
  readonly fileMode?: number;
  readonly dirMode?: number;
}

export interface BootDevice {
  readonly layout?: string;
  readonly luks?: Omit<Clevis, "custom"> & {
    readonly cex?: { readonly enabled?: boolean };
    readonly device?: string;
    readonly discard?: boolean;
  };
  readonly mirror?: { readonly devices?: readonly string[] };
}

export interface GrubUser {
  readonly name: string;
  readonly passwordHash?: string;
}

/** Butane's `--files-dir`. Paths are relative to it and simplified. A text as a result says why there is none. */
export interface FilesDir {
  read(path: string): { readonly text: string } | string;
  /** A folder itself and everything below it, in the order of their names. */
  list(path: string): readonly TreeEntry[] | string;
}

/** `path` is relative to the folder that is listed; "" for itself. */
export type TreeEntry = { readonly path: string } & (
  | { readonly kind: "directory" | "other" }
  | { readonly kind: "file"; readonly isExecutable: boolean }
  | { readonly kind: "link"; readonly target: string }
);

/** Marks an object of a translated config with its place in the Butane config. JSON leaves it out, and merging keeps it. */
export const ORIGIN = Symbol("origin");

export interface Origin {
  /** With Ignition's names of keys. */
  readonly path: KeyPath;
  /** Butane has made the object, so its keys are not in the text. */
  readonly isGenerated?: true;
  /** Keys whose value comes from another key. */
  readonly renamed?: Readonly<Record<string, string>>;
}

/** Marks an object as made from what is written at `path`. */
export function generated<T extends object>(value: T, ...path: KeyPath): T {
  return { ...value, [ORIGIN]: { path, isGenerated: true } };
}

/** Marks an object as written at `path`, key by key. */
export function writtenAt<T extends object>(value: T, ...path: KeyPath): T {
  return { ...value, [ORIGIN]: { path } };
}
