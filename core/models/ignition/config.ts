/** An Ignition config of specification 3, as in its JSON. `shapes.ts` lists all keys; these are the ones that are read. */
export interface IgnitionConfig {
  readonly ignition?: IgnitionSection;
  readonly passwd?: { readonly users?: readonly User[]; readonly groups?: readonly Named[] };
  readonly storage?: Storage;
  readonly systemd?: { readonly units?: readonly Unit[] };
}

export interface IgnitionSection {
  readonly version?: string;
  readonly config?: { readonly merge?: readonly Resource[]; readonly replace?: Resource };
  readonly timeouts?: { readonly httpTotal?: number };
}

interface Named {
  readonly name: string;
}

interface User extends Named {
  readonly groups?: readonly string[];
  readonly homeDir?: string;
  readonly noCreateHome?: boolean;
  readonly noUserGroup?: boolean;
  readonly primaryGroup?: string;
  readonly shouldExist?: boolean;
  readonly sshAuthorizedKeys?: readonly string[];
  readonly uid?: number;
}

/** Where contents come from. */
export interface Resource {
  readonly source?: string;
  readonly compression?: string;
  readonly httpHeaders?: readonly { readonly name: string; readonly value?: string }[];
  readonly verification?: { readonly hash?: string };
}

export interface Storage {
  readonly directories?: readonly Node[];
  readonly disks?: readonly Disk[];
  readonly files?: readonly File[];
  readonly filesystems?: readonly Filesystem[];
  readonly links?: readonly Link[];
  readonly luks?: readonly Luks[];
  readonly raid?: readonly Raid[];
}

export interface Owner {
  readonly id?: number;
  readonly name?: string;
}

/** A directory, and what files and links have in common with it. */
export interface Node {
  readonly path: string;
  readonly overwrite?: boolean;
  readonly mode?: number;
  readonly user?: Owner;
  readonly group?: Owner;
}

export interface File extends Node {
  readonly contents?: Resource;
  readonly append?: readonly Resource[];
}

export interface Link extends Node {
  readonly target?: string;
  readonly hard?: boolean;
}

export interface Disk {
  readonly device: string;
  readonly partitions?: readonly Partition[];
  readonly wipeTable?: boolean;
}

export interface Partition {
  readonly guid?: string;
  readonly label?: string;
  readonly number?: number;
  readonly resize?: boolean;
  readonly shouldExist?: boolean;
  readonly sizeMiB?: number;
  readonly startMiB?: number;
  readonly typeGuid?: string;
  readonly wipePartitionEntry?: boolean;
}

export interface Filesystem {
  readonly device: string;
  readonly format?: string;
  readonly label?: string;
  readonly mountOptions?: readonly string[];
  readonly options?: readonly string[];
  readonly path?: string;
  readonly uuid?: string;
  readonly wipeFilesystem?: boolean;
}

export interface Luks extends Named {
  readonly cex?: { readonly enabled?: boolean };
  readonly clevis?: Clevis;
  readonly device?: string;
  readonly discard?: boolean;
  readonly keyFile?: Resource;
  readonly label?: string;
  readonly wipeVolume?: boolean;
}

export interface Clevis {
  readonly custom?: {
    readonly config?: string;
    readonly needsNetwork?: boolean;
    readonly pin?: string;
  };
  readonly tang?: readonly Tang[];
  readonly threshold?: number;
  readonly tpm2?: boolean;
}

export interface Tang {
  readonly advertisement?: string;
  readonly thumbprint?: string;
  readonly url?: string;
}

export interface Raid extends Named {
  readonly devices?: readonly string[];
  readonly level?: string;
  readonly options?: readonly string[];
  readonly spares?: number;
}

export interface DropIn extends Named {
  readonly contents?: string;
}

export interface Unit extends DropIn {
  readonly dropins?: readonly DropIn[];
  readonly enabled?: boolean;
  readonly mask?: boolean;
}

/** The keys and indexes that lead to a value of a config. */
export type KeyPath = readonly (string | number)[];

/** What Ignition or Butane says about a config. */
export interface Message {
  /** `fatal` is an error after which the rest of the text is not checked. */
  readonly severity: "warning" | "error" | "fatal";
  /** Null if the message is about the text as a whole. */
  readonly path: KeyPath | null;
  readonly text: string;
  /** The message is about the last key of `path`, not about its value. */
  readonly isAboutKey?: true;
  /** From 1. Absent if unknown. */
  readonly line?: number;
  readonly column?: number;
}

/** Whether a message makes the config unusable. */
export const isRefusal = ({ severity }: Message): boolean => severity !== "warning";

/** Writes a path as the tools do: `$.storage.files.0.mode`. */
export const formatPath = (path: KeyPath): string => ["$", ...path].join(".");
