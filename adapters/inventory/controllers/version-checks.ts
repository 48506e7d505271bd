/** The versions that upgraders refuse. A version that cannot be parsed passes. */
import type { Upgrader } from "./found.js";

/** Why an upgrader refuses. It is not sure if the rule is taken from other releases of the upgrader. */
export interface Objection {
  readonly reason: string;
  readonly isSure: boolean;
}

/** What a node runs. */
export interface Running {
  readonly kubelet: string;
  /** "" for another OS. */
  readonly talos: string;
}

/** NaN without a number, so that every comparison is false. */
export const minorOf = (version: string): number => Number(/^v?1\.(\d+)/.exec(version)?.[1]);
const patchOf = (version: string): number => Number(/^v?1\.\d+\.(\d+)/.exec(version)?.[1]);

/** pkg/machinery/compatibility of Talos has the same distances for each of these minor versions. */
const isInTables = (talos: string): boolean => minorOf(talos) >= 10 && minorOf(talos) <= 14;

/** Talos 1.13 runs Kubernetes 1.31 to 1.36. */
export function supportObjection(talos: string, kubernetes: string): Objection | null {
  const [oldest, newest] = [minorOf(talos) + 18, minorOf(talos) + 23];
  const isOutside = minorOf(kubernetes) < oldest || minorOf(kubernetes) > newest;
  if (!isOutside) return null;
  const reason = `Talos ${talos} runs Kubernetes 1.${oldest} to 1.${newest}, and not ${kubernetes}`;
  return { reason, isSure: isInTables(talos) };
}

const CHECKS: Readonly<Record<Upgrader, (node: Running, target: string) => Objection | null>> = {
  // `compare_versions` in scripts/upgrade.sh of k3s-upgrade and of rke2-upgrade ignores the suffix.
  k3s({ kubelet }, target) {
    const step = minorOf(target) - minorOf(kubelet);
    const isLower = step < 0 || (step === 0 && patchOf(target) < patchOf(kubelet));
    const reason = `the upgrade image refuses ${target}, which is lower than ${kubelet}`;
    return isLower ? { reason, isSure: true } : null;
  },
  // `UpgradeableFrom`, which the installer and tuppr's webhook call.
  talos({ kubelet, talos }, target) {
    const step = minorOf(target) - minorOf(talos);
    const reason = `Talos refuses to go from ${talos} to ${target}, because it goes at most two minor versions up, or one down`;
    if (step > 2 || step < -1) return { reason, isSure: isInTables(target) };
    return supportObjection(target, kubelet);
  },
  // `Path.IsSupported` of siderolabs/go-kubernetes.
  "upgrade-k8s"({ kubelet, talos }, target) {
    const step = minorOf(target) - minorOf(kubelet);
    const reason = `talosctl refuses to go from Kubernetes ${kubelet} to ${target}, which is neither the same minor version nor the next`;
    if (step > 1 || step < 0) return { reason, isSure: true };
    return supportObjection(talos, target);
  },
};

/** Null if the upgrader takes the node to that version. */
export const objectionOf = (upgrader: Upgrader, node: Running, target: string): Objection | null =>
  CHECKS[upgrader](node, target);
