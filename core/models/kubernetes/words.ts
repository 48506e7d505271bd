import { SECOND } from "../../kernel/index.js";
import { counted, printable } from "../../text/words/index.js";
import type { Blocker, Homeless } from "./blockers.js";
import type { Filter, Misfit } from "./filters.js";

/** Each follows "2 nodes: ". */
const MISFITS: Readonly<Record<Filter, (detail: string) => string>> = {
  cordon: () => "cordoned",
  taint: (key) => `taint ${key}`,
  "node-affinity": () => "node selector or affinity doesn't match",
  volume: () => "its volume is elsewhere",
  port: (port) => `port ${port} is taken`,
  resource: (name) => (name === "pods" ? "too many pods" : `too little ${name}`),
  claim: () => "another pod uses its ReadWriteOncePod claim",
  "deleted-claim": (name) => `its claim ${name} is being deleted`,
  spread: (key) => `spreading over ${key}`,
  affinity: (key) => `no pod that it needs in the same ${key}`,
  "anti-affinity": (key) => `its anti-affinity by ${key}`,
  avoided: (key) => `another pod's anti-affinity by ${key}`,
};

/** Why a pod doesn't fit on a node, such as "too little cpu". */
export const misfitText = ({ detail, filter }: Misfit): string =>
  MISFITS[filter](printable(detail));

/** Why a pod fits nowhere, such as "2 nodes: too little cpu; 1 node: cordoned". */
export const misfitsText = (misfits: readonly (Misfit & { readonly nodes: number })[]): string =>
  misfits.map((each) => `${counted(each.nodes, "node")}: ${misfitText(each)}`).join("; ");

/** Some names, and how many more there are. */
export function namesText(names: readonly string[], shown = 3): string {
  const more = names.length > shown ? ` and ${names.length - shown} more` : "";
  return `${printable(names.slice(0, shown).join(", "))}${more}`;
}

/** Such as "the replacement of shop/web-1 has no place (2 nodes: too little cpu)". */
export function homelessText({
  heldVolume,
  isReplacement,
  lostVolume,
  misfits,
  pod,
  refusal,
}: Homeless): string {
  const name = `${isReplacement ? "the replacement of " : ""}${printable(pod)}`;
  if (refusal !== undefined) return `${name} ${printable(refusal)}`;
  if (lostVolume !== undefined)
    return `${name} cannot start, because no replica of ${printable(lostVolume)} runs`;
  if (heldVolume !== undefined) {
    const held = `${heldVolume.name}, which ${heldVolume.pod} holds on ${heldVolume.node}`;
    return `${name} cannot attach the volume ${printable(held)}`;
  }
  if (misfits.length === 0) return `${name} waits for another pod`;
  return `${name} has no place (${misfitsText(misfits)})`;
}

/** Why a pod stays on its node, without its name. */
export function blockerText(blocker: Blocker): string {
  switch (blocker.cause) {
    case "no-controller":
      return blocker.isRecreated
        ? "it has no controller, but its operator makes it again"
        : "no controller would replace it";
    case "daemon-set":
      return "it belongs to a DaemonSet";
    case "daemon-set-missing":
      return "kubectl doesn't find its DaemonSet";
    case "skipped-late":
      return "the node isn't ready, and the drain times out before it may skip the pod";
    case "empty-dir":
      return "its emptyDir would be lost";
    case "node-down":
      return "the node isn't ready, so the pod never finishes terminating";
    case "sleeps":
      return "its preStop hook sleeps until the drain's time is up";
    case "too-late":
      return `it waits for its budget, and needs at least ${blocker.goneAfter / SECOND} s to leave, so the drain times out`;
    case "two-budgets":
      return `the eviction API refuses a pod with several budgets (${namesText(blocker.budgets)})`;
    case "operator":
      return printable(blocker.reason);
    case "last-replica":
      return `Longhorn keeps its budget, because no other open node has a healthy replica of ${namesText(blocker.volumes)}`;
    case "any-replica":
      return `Longhorn keeps its budget while the node has replicas of ${namesText(blocker.volumes)}`;
    case "volume-attached":
      return printable(
        `Longhorn keeps its budget, because the drain leaves ${blocker.user}, which has ${blocker.volume} attached`,
      );
    default: {
      const rule = blocker.operator?.rule ? ` (${blocker.operator.rule})` : "";
      return `budget ${printable(blocker.budget)} ${budgetText(blocker)}${rule}`;
    }
  }
}

type OfLonghorn = { readonly cause: "last-replica" | "any-replica" | "volume-attached" };

function budgetText(blocker: Exclude<Extract<Blocker, { budget: string }>, OfLonghorn>): string {
  const count = `needs ${counted(blocker.desired, "healthy pod")} and has ${blocker.healthy}`;
  switch (blocker.cause) {
    case "budget-uncounted":
      return "can't count the replicas of its pods, so it allows no eviction";
    case "budget-needs-all":
      return `never allows an eviction: it ${count}`;
    case "unready-pods":
      return `${count}; not ready: ${namesText(blocker.unready)}`;
    case "no-place":
    case "not-admitted":
    case "volume-held":
      return `${count}, and ${homelessText(blocker.homeless)}`;
  }
}

/** What gives a pod a place, by the most common reason for which it has none. */
const ROOM: Readonly<Record<Filter, string>> = {
  cordon: "add or uncordon a node",
  taint: "add a node, or let the pod tolerate the taint",
  "node-affinity": "add a node that the pod selects",
  volume: "move the volume, or add a node that can reach it",
  port: "add a node on which the port is free",
  resource: "add a node, or lower the pod's requests",
  claim: "stop the other user of the claim",
  "deleted-claim": "give the workload another claim",
  spread: "set nodeTaintsPolicy: Honor in the pod's spread constraint, or raise maxSkew",
  affinity: "run the pod that it needs on another node too",
  "anti-affinity": "add a node, or make the anti-affinity preferred",
  avoided: "add a node, or make the anti-affinity preferred",
};

const HELP: Readonly<Record<Blocker["cause"], string>> = {
  "no-controller": "delete the pod, or pass --force",
  "daemon-set": "pass --ignore-daemonsets",
  "daemon-set-missing": "delete the pod, or pass --force",
  "skipped-late": "raise --timeout above the grace period plus --skip-wait-for-delete-timeout",
  "empty-dir": "pass --delete-emptydir-data if the data may be lost",
  "node-down": "bring the node back, or pass --skip-wait-for-delete",
  sleeps: "raise --timeout, or pass a shorter --grace-period",
  "too-late": "raise --timeout, or let the budget allow more pods to be away",
  "volume-held": "move all pods of the volume to one node together, or use a ReadWriteMany volume",
  operator: "let the virtual machine migrate, or stop it",
  "last-replica":
    "wait until the volume has a healthy replica on another node, add one, or change Longhorn's node-drain-policy",
  "any-replica": "keep room for these replicas on nodes that have none of the same volume",
  "volume-attached": "stop that pod before the drain, or give it a ReadWriteMany volume",
  "two-budgets": "change the selectors so that only one budget covers the pod",
  "budget-uncounted": "give the budget a number as minAvailable, which works for any owner",
  "budget-needs-all": "add a replica, or let the budget allow one pod to be away",
  "unready-pods": "repair the pods that aren't ready",
  "no-place": "let the budget allow more pods to be away",
  "not-admitted": "change the pod's template, or the rule that refuses it",
};

/** What would let the drain go on. */
export function blockerHelp(blocker: Blocker): string {
  if (blocker.cause === "budget-needs-all" && blocker.operator !== undefined) {
    return "let the operator run another instance, because it would undo a change to its budget";
  }
  if (blocker.cause === "unready-pods" && blocker.startDelay !== undefined) {
    return `give the drain more time, because probes delay each new pod by ${blocker.startDelay / SECOND} s`;
  }
  if (blocker.cause === "unready-pods" && blocker.unready.includes(blocker.pod)) {
    return `${HELP[blocker.cause]}, or set unhealthyPodEvictionPolicy: AlwaysAllow`;
  }
  if (blocker.cause === "not-admitted" && blocker.homeless.webhook !== undefined) {
    return "keep a ready pod of the webhook on another node, and exempt the webhook's own namespace from it";
  }
  if (blocker.cause === "volume-held" && blocker.homeless.lostVolume !== undefined)
    return "give the volume a healthy replica on another node";
  if (blocker.cause !== "no-place") return HELP[blocker.cause];
  // Nodes that were never meant for the pod say least about what it lacks.
  const rank = ({ filter }: Misfit): number =>
    ["volume", "node-affinity", "taint", "cordon"].indexOf(filter);
  const [first] = blocker.homeless.misfits.toSorted((a, b) => rank(a) - rank(b));
  return first === undefined ? HELP["no-place"] : ROOM[first.filter];
}
