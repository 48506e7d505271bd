/** `releases.json` of a stream, oldest release first. */
export interface ReleaseIndex {
  readonly releases: readonly Release[];
}

export interface Release {
  readonly version: string;
  readonly commits?: readonly { readonly architecture: string; readonly checksum: string }[] | null;
  readonly "oci-images"?:
    | readonly { readonly architecture: string; readonly "digest-ref": string }[]
    | null;
}

/** `updates/STREAM.json`, in which the maintainers of a stream control its rollouts. */
export interface UpdatesFile {
  readonly stream: string;
  readonly releases: readonly ReleaseUpdate[];
}

export interface ReleaseUpdate {
  readonly version: string;
  readonly metadata: {
    /** Older hosts must install this release before any newer one. */
    readonly barrier?: { readonly reason: string } | null;
    /** Hosts on this release get no more updates. */
    readonly deadend?: { readonly reason: string } | null;
    readonly rollout?: Rollout | null;
  };
}

/** How a release is offered to more and more hosts. */
export interface Rollout {
  /** Seconds since 1970. */
  readonly start_epoch?: number | null;
  /** A share from 0 to 1, despite its name. */
  readonly start_percentage?: number | null;
  readonly duration_minutes?: number | null;
}

/** Returns the files' entry for a simulated release, whose commit is named after its version. */
export function simulatedRelease(version: string, basearches: readonly string[]): Release {
  const checksum = commitOf(version);
  return { version, commits: basearches.map((architecture) => ({ architecture, checksum })) };
}

/** Returns the commit of a simulated release, which is the same for each architecture. */
export function commitOf(version: string): string {
  return `commit-of-${version}`;
}
