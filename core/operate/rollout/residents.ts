/**
 * The residents of a node are the pods that no drain evicts: those of DaemonSets, and static ones. A bad kernel usually leaves
 * the node ready and breaks one of them, so the driver and the update service compare them before and after a reboot.
 */
import { listNames } from "../../text/words/index.js";

export interface Resident {
  /** `namespace/name` of its DaemonSet, or of the static pod. It stays the same if the pod is replaced. */
  readonly name: string;
  /** `namespace/name`; null if the node should have the pod, but doesn't. */
  readonly pod: string | null;
  readonly isReady: boolean;
}

/** The names of those that must be ready again after a reboot. */
export const readyResidents = (seen: readonly Resident[] = []): string[] =>
  seen.filter(({ isReady }) => isReady).map(({ name }) => name);

/** Those that were ready, and are not now. A look leaves out the ones that no longer belong on the node. */
export const lostResidents = (
  expected: readonly string[] = [],
  seen: readonly Resident[] = [],
): Resident[] => seen.filter(({ name, isReady }) => !isReady && expected.includes(name));

/** Such as "the pod kube-system/calico-node-x7k2p was ready before the reboot and is not now". */
export function lostResidentsText(lost: readonly Resident[], before: string): string {
  const names = listNames(lost.map(({ name, pod }) => pod ?? `${name} (missing)`));
  return lost.length === 1
    ? `the pod ${names} was ready before ${before} and is not now`
    : `the pods ${names} were ready before ${before} and are not now`;
}
