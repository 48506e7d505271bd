/** The names of one part of a baseline, by what is expected of them. */
export interface Sorted {
  readonly required: string[];
  /** The note keeps these, but they may be gone. */
  readonly optional: string[];
  /** These come and go. They only show that something which was required is still there. */
  readonly varying: string[];
}

export const noNames = (): Sorted => ({ required: [], optional: [], varying: [] });

/** Units that start pods or resources of a cluster. Those move between hosts, with their ports, addresses and routes. */
export const CLUSTER_MANAGERS = /^(?:kubelet|k3s|rke2-|k0s|snap\.microk8s|pacemaker)/;
