/** A member of the cluster. Ids are 16 hex digits. */
export interface Member {
  readonly id: string;
  /** "" until the member has started and published its name. */
  readonly name: string;
  readonly peerUrls: readonly string[];
  readonly clientUrls: readonly string[];
  readonly learner: boolean;
  /** Its minor release, such as `3.5.0`. Absent unless the member has `publishesVersion`. */
  readonly version?: string;
}

/** Requests of etcd's Cluster service. Member ids are 16 hex digits. */
export type ClusterRequest =
  /** `linearizable` is supported since etcd 3.5. */
  | { readonly op: "member-list"; readonly linearizable?: boolean }
  | { readonly op: "member-add"; readonly peerUrls: readonly string[]; readonly learner?: boolean }
  | { readonly op: "member-remove"; readonly member: string }
  | { readonly op: "member-update"; readonly member: string; readonly peerUrls: readonly string[] }
  | { readonly op: "member-promote"; readonly member: string };

export interface ClusterResult {
  readonly op: ClusterRequest["op"];
  readonly members: readonly Member[];
  /** The member that was added; null for other requests. */
  readonly member: Member | null;
}
