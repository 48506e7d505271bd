import type { Instant } from "./instant.js";

/**
 * From this seed on, hosts may update at `at`. Where in the wave each host is depends on its seed.
 */
export interface WaveStart {
  readonly seed: number;
  readonly at: Instant;
}

/** Names of the files of an image, for each of the three partitions. */
export interface Images {
  readonly boot: string;
  readonly root: string;
  readonly hash: string;
}

/** An image that hosts of a variant and an architecture can install. */
export interface Update {
  readonly variant: string;
  readonly arch: string;
  readonly version: string;
  /** Hosts with a higher version move down, and updates above it are not installed. */
  readonly maxVersion: string;
  /** By seed. Their times need not be in order. */
  readonly waves: readonly WaveStart[];
  readonly images: Images;
}

/** The programs that convert a host's settings between two versions. */
export interface Migration {
  readonly from: string;
  readonly to: string;
  readonly run: readonly string[];
}

/** The file in an update repository that lists all updates and migrations. */
export interface Manifest {
  readonly updates: readonly Update[];
  readonly migrations: readonly Migration[];
}

export type ManifestResult =
  | { readonly ok: true; readonly manifest: Manifest }
  | { readonly ok: false; readonly error: string };
