import { createGenerator, nextBetween, permutation, SECOND } from "../../kernel/index.js";
import { type Blocker, blockersOf, homelessOf } from "./blockers.js";
import { byWorkload, type WorkloadDrains } from "./by-workload.js";
import { Cluster } from "./cluster.js";
import { type Behaviour, ControlPlane } from "./control-plane.js";
import {
  beginDrain,
  type DrainOptions,
  doubtedDaemons,
  drainToTheEnd,
  evictWaiting,
  type HeldPod,
  heldText,
  holdsOf,
  type Obstacle,
} from "./drain.js";
import { gateWaitOf } from "./gates.js";
import {
  competeForRoom,
  idleBudgets,
  interruptedBy,
  isOrphan,
  isOutOfService,
  lacksRoom,
  mayReturn,
  workloadOf,
} from "./harms.js";
import type { NodeDrain } from "./node-drain.js";
import {
  isHeld,
  isLive,
  type NodePool,
  type Pod,
  type PodSpec,
  replacementSpec,
  type Snapshot,
} from "./objects.js";
import { ownerOf } from "./owners.js";
import { addedNodes, growthDoubt, poolDoubt, poolOf, withSpareNodes } from "./pools.js";
import { rebuildsFrom } from "./storage.js";
import { overflowsBy } from "./usage.js";

/** The answer of `orrery plan drain`. */
export interface DrainForecast {
  /** The version of this format. */
  readonly format: 1;
  /** The flags of the simulated drain. */
  readonly options: DrainOptions;
  /** The number of pods in the input. */
  readonly pods: number;
  /** The number of disruption budgets in the input. */
  readonly budgets: number;
  /** How often a drain that waits for a budget was tried with other choices. */
  readonly tries: number;
  /** The answer for each node, or for the nodes that are drained together. */
  readonly drains: readonly NodeDrain[];
  /** The same answers by workload. */
  readonly workloads: readonly WorkloadDrains[];
  /** Budgets that select no pod. */
  readonly idleBudgets: readonly string[];
}

/** A small cluster is tried more often, since it has fewer places and costs less. */
export const triesFor = (pods: number): number =>
  Math.max(3, Math.min(40, Math.floor(100_000 / pods)));

/**
 * Drains each list of nodes, every time from the snapshot's state.
 *
 * @param gaps - what the snapshot is known to lack, as clauses. With any, no drain is sure to end.
 */
export function drainForecast(
  given: Snapshot,
  lists: readonly (readonly number[])[],
  options: DrainOptions,
  gaps: readonly string[] = [],
  progress?: (done: number, total: number) => void,
): DrainForecast {
  const atOnce = lists.reduce((most, { length }) => Math.max(most, length), 1);
  const snapshot = withSpareNodes(given, atOnce);
  const plane = new ControlPlane(new Cluster(snapshot), behaviourOf(0));
  const objectionsTo = (nodes: readonly number[]): Blocker[] =>
    blockersOf(
      plane.cluster,
      nodes.flatMap((node) => beginDrain(plane.cluster, node, options).errors),
    );
  // In a live cluster kubectl also objects to pods that are about to go.
  const present = snapshot.pods.some(({ deadlineMs }) => deadlineMs) ? lists.map(objectionsTo) : [];
  plane.settle();
  const pods = snapshot.pods.filter(isLive).length;
  const tries = triesFor(pods + 1);
  const holdsOn = holdFinder(plane, withAllFlags(options));
  const drains = lists.map((nodes, i): NodeDrain => {
    progress?.(i, lists.length);
    const drain = judge(plane, nodes, options, tries, present[i] ?? objectionsTo(nodes));
    const held = [
      ...holdsOn(nodes, drain.blockers.length > 0),
      ...nodes.flatMap((node) => doubtedDaemons(plane.cluster, node, options)),
    ];
    const isBad = drain.verdict === "blocked" || drain.verdict === "depends";
    const doubts = isBad ? [] : [...drain.doubts, ...held.map(heldText), ...gaps];
    const verdict = doubts.length > 0 ? "unknown" : drain.verdict;
    const hasOnlyGaps = verdict !== drain.verdict && held.length === 0;
    const waits = [...new Set(drain.nodes.flatMap((node) => rebuildsFrom(snapshot, node)))];
    return {
      ...drain,
      verdict,
      ...(hasOnlyGaps && { apparent: drain.verdict }),
      doubts,
      held,
      ...(waits.length > 0 && { waits }),
    };
  });
  return {
    format: 1,
    options,
    pods,
    budgets: snapshot.budgets.length,
    tries,
    drains,
    workloads: byWorkload(plane.cluster, drains),
    idleBudgets: idleBudgets(plane.cluster),
  };
}

/** Missing flags would hide what happens once they are added. */
export const withAllFlags = (options: DrainOptions): DrainOptions => ({
  ...options,
  force: true,
  deleteEmptyDirData: true,
  ...(options.daemonSets && { daemonSets: "ignored" }),
});

/**
 * Returns a function that finds the holds on which a drain depends. Those on other nodes count too: a pod that never finishes
 * terminating keeps its room, and its StatefulSet doesn't replace it.
 */
function holdFinder(
  settled: ControlPlane,
  options: DrainOptions,
): (nodes: readonly number[], isBlocked: boolean) => HeldPod[] {
  const snapshot = settled.cluster.initial;
  const stuck = snapshot.pods.filter(isHeld);
  const lasting = (): Behaviour => ({ ...behaviourOf(0), holdsLast: true });
  const plane = stuck.length === 0 ? settled : new ControlPlane(new Cluster(snapshot), lasting());
  plane.settle();
  return (nodes, isBlocked) => {
    const pods = nodes
      .flatMap((node) => plane.cluster.podsOn(node))
      .map((id) => plane.cluster.pod(id));
    const own = pods.flatMap((pod) => holdsOf(snapshot, pod, options));
    const held = [...new Set([...stuck, ...pods.filter(({ spec }) => spec.holds !== undefined)])];
    if (own.length > 0 || held.length === 0 || isBlocked) return own;
    const { blockers } = outcomeOf(plane, nodes, options, lasting(), false);
    if (!blockers.some((each) => "budget" in each)) return [];
    return held.flatMap(({ name, spec: { holds = [] } }) =>
      holds.flatMap(({ on, reason }) =>
        on === "deletion" ? { pod: name, reason: `a budget may wait for it, and ${reason}` } : [],
      ),
    );
  };
}

/** Try 0 is the likely one. In the others pods also start and stop in another order. */
export function behaviourOf(attempt: number): Behaviour {
  const random = createGenerator(attempt, "scheduler");
  const drawn = (): number => nextBetween(random, 1, 2) * SECOND;
  const common = { random, stuckPodsStay: true };
  if (attempt === 0) {
    return { ...common, choice: "best", startTime: () => 2 * SECOND, stopTime: () => SECOND };
  }
  return { ...common, choice: "near-best", startTime: drawn, stopTime: drawn };
}

/** What lacks a place at the end of a drain. `unsure` has the pods for which an autoscaler decides that. */
type Shortage = Required<Pick<NodeDrain, "crowded" | "down" | "unsure">>;

type Outcome = Required<
  Pick<
    NodeDrain,
    "blockers" | "homeless" | "preempted" | "interrupted" | "lost" | "returning" | "overflows"
  >
> &
  Shortage & {
    /** Clauses about replacements that still wait for a webhook at the end, and about those that always will. */
    readonly gated: readonly string[];
    readonly lockedOut: readonly string[];
    /** The pool of each node that the drain has made it add. */
    readonly grown: readonly NodePool[];
    /** Other choices of the scheduler might leave a replacement without room, or give it room. */
    readonly isTight: boolean;
  };

function judge(
  plane: ControlPlane,
  nodes: readonly number[],
  given: DrainOptions,
  tries: number,
  objections: readonly Blocker[],
): NodeDrain {
  const { cluster } = plane;
  const options = withAllFlags(given);
  const pods = nodes.flatMap((node) => beginDrain(cluster, node, options).waiting);
  const unsure = pods.flatMap((id) => {
    const { name, spec } = cluster.pod(id);
    return replacementSpec(spec).doubts.map((doubt) => ({ pod: name, doubt }));
  });
  const lockedOut = new Set<string>();
  const run = (attempt: number, more: Partial<Behaviour> = {}): Outcome => {
    const behaviour = { ...behaviourOf(attempt), ...more };
    const outcome = outcomeOf(plane, nodes, options, behaviour, attempt > 0);
    if (lockedOut.size === 0) for (const each of outcome.lockedOut) lockedOut.add(each);
    return outcome;
  };
  const likely = run(0);
  const isOpen = waitsForBudget(plane, nodes, options, pods);
  let { blockers, doubts, verdict } = verdictOf(likely, run, isOpen ? tries : 0, {
    failing: pods.map((id) => cluster.pod(id)).flatMap((pod) => (pod.isFailing ? [pod.name] : [])),
    unsure,
  });
  const hasDoubtedGate = pods.some((id) =>
    replacementSpec(cluster.pod(id).spec).gates?.some(({ doubt }) => doubt !== undefined),
  );
  if (hasDoubtedGate && (verdict === "drains" || verdict === "unknown")) {
    const worst = run(0, { doubtsComeTrue: true });
    if (worst.blockers.some(({ cause }) => cause === "not-admitted")) {
      [verdict, blockers, doubts] = ["unknown", worst.blockers, [...worst.gated, ...doubts]];
    }
  }
  // kubectl may well succeed, but only a race with the webhook's last moments then saves the cluster.
  if (verdict === "drains" && lockedOut.size > 0) [verdict, doubts] = ["unknown", [...lockedOut]];
  const hangsIfPacked =
    isOpen && verdict === "drains" && run(0, { choice: "fullest" }).blockers.length > 0;
  if (verdict === "drains" && likely.isTight) unsure.push(...placedByChance(likely, run, tries));
  const notReady = nodes.map((node) => cluster.node(node)).filter(({ isReady }) => !isReady);
  return {
    nodes: nodes.map((node) => cluster.node(node).name),
    verdict: verdict === "drains" && objections.length > 0 ? "needs-flags" : verdict,
    ...(notReady.length > 0 && { notReady: notReady.map(({ name }) => name) }),
    pods: pods.length,
    blockers,
    objections,
    doubts,
    homeless: likely.homeless,
    ...(likely.crowded.length > 0 && { crowded: likely.crowded }),
    ...(likely.down.length > 0 && { down: likely.down }),
    preempted: likely.preempted,
    interrupted: likely.interrupted,
    lost: given.force ? likely.lost : [],
    returning: likely.returning,
    ...(likely.grown.length > 0 && { added: likely.grown.map(({ title }) => title) }),
    ...(likely.overflows.length > 0 && { overflows: likely.overflows }),
    ...(hangsIfPacked && { hangsIfPacked }),
    unsure: [...unsure, ...likely.unsure],
  };
}

/** The scheduler breaks ties at random, and kubectl evicts all pods at once. Returns the pods that lack room in only some such drains. */
function placedByChance(
  likely: Outcome,
  run: (attempt: number, more: Partial<Behaviour>) => Outcome,
  tries: number,
): NodeDrain["unsure"] {
  const doubt = "that depends on where the scheduler puts the other pods";
  for (let attempt = 1; attempt <= tries; attempt++) {
    const { crowded } = run(attempt, { choice: "best" });
    if (crowded.length > 0 !== likely.crowded.length > 0)
      return [...likely.crowded, ...crowded].map((pod) => ({ pod, doubt }));
  }
  return [];
}

function verdictOf(
  likely: Outcome,
  run: (attempt: number, more?: Partial<Behaviour>) => Outcome,
  tries: number,
  { failing, unsure }: { failing: readonly string[]; unsure: NodeDrain["unsure"] },
): Pick<NodeDrain, "verdict" | "blockers" | "doubts"> {
  const isBlocked = likely.blockers.length > 0;
  for (let attempt = 1; attempt <= tries; attempt++) {
    const { blockers } = run(attempt);
    if (blockers.length > 0 === isBlocked) continue;
    return { verdict: "depends", blockers: isBlocked ? likely.blockers : blockers, doubts: [] };
  }
  if (isBlocked) {
    const doubts = likely.blockers.flatMap((each) =>
      "doubt" in each && each.doubt !== null ? [`budget ${each.budget}: ${each.doubt}`] : [],
    );
    const isSure = doubts.length < likely.blockers.length;
    const verdict = isSure ? "blocked" : "unknown";
    return { verdict, blockers: likely.blockers, doubts: isSure ? [] : [...new Set(doubts)] };
  }
  const worries = [
    [
      { failuresLast: true },
      failing.map((pod) => `${pod} isn't ready, so its replacement may not be`),
    ],
    [
      { doubtsComeTrue: true },
      [
        ...new Set(likely.grown.flatMap(poolDoubt)),
        ...unsure.map(({ doubt, pod }) => `${pod}: ${doubt}`),
      ],
    ],
  ] as const;
  for (const [more, doubts] of tries === 0 ? [] : worries) {
    const blockers = doubts.length === 0 ? [] : run(0, more).blockers;
    if (blockers.length > 0) return { verdict: "unknown", blockers, doubts };
  }
  return { verdict: "drains", blockers: [], doubts: [] };
}

/** If all pods can be evicted at once and in any order, nothing that happens afterwards matters to the drain. */
function waitsForBudget(
  plane: ControlPlane,
  nodes: readonly number[],
  options: DrainOptions,
  pods: readonly number[],
): boolean {
  const isOpen = ({ isReady, spec }: Pod): boolean => !isReady || spec.onDrain === "migrates";
  if (pods.some((id) => isOpen(plane.cluster.pod(id)))) return true;
  // Longhorn's budgets wait for no replacement.
  const waits = ({ pod }: Obstacle): boolean =>
    !plane.cluster
      .rulesOf(plane.cluster.pod(pod).spec)
      .budgets.some((id) => plane.cluster.initial.budgets[id]?.nodeDrainPolicy);
  return plane.tentatively(() =>
    nodes.some((node) =>
      evictWaiting(plane, beginDrain(plane.cluster, node, options), options).some(waits),
    ),
  );
}

function outcomeOf(
  plane: ControlPlane,
  nodes: readonly number[],
  options: DrainOptions,
  behaviour: Behaviour,
  isShuffled: boolean,
): Outcome {
  const { cluster } = plane;
  const first = cluster.pods.length;
  const earlier = new Set(addedNodes(cluster));
  const shuffle = (pods: number[]): number[] =>
    isShuffled ? permutation(behaviour.random, pods.length).map((i) => pods[i] as number) : pods;
  return plane.tentatively(() => {
    const preempted: string[] = [];
    const lost: string[] = [];
    const interrupted = new Set<string>();
    const weakened = new Set<string>();
    plane.behaviour = behaviour;
    plane.listener = (event, id) => {
      const pod = cluster.pod(id);
      const workload = interruptedBy(cluster, event, id);
      if (workload !== null) interrupted.add(workload);
      if (event === "preempted") preempted.push(pod.name);
      const isRemoved = event === "evicted" || event === "deleted";
      if (isRemoved && pod.isReady) weakened.add(workloadOf(cluster, pod));
      const owner = ownerOf(cluster, pod);
      const isStray = owner?.kind === "DaemonSet" && owner.isMissing && isLive(pod);
      if (isRemoved && (isOrphan(pod) || isStray)) lost.push(pod.name);
    };
    const blockers = blockersOf(cluster, drainToTheEnd(plane, nodes, options, shuffle));
    // A try with noise only asks whether the drain ends.
    const isBrief = behaviour.choice === "near-best";
    const homeless = isBrief ? [] : plane.waiting.filter((id) => id >= first);
    const replacements = isBrief ? [] : cluster.pods.slice(first);
    homeless.push(
      ...replacements.flatMap((pod, i) => (pod.awaitsDisk && isLive(pod) ? first + i : [])),
    );
    const returning = replacements
      .filter((pod) => mayReturn(cluster, pod, nodes))
      .map(({ name }) => name);
    const waits = plane.waiting.flatMap((id) => {
      const pod = cluster.pod(id);
      const wait = gateWaitOf(cluster, pod);
      return wait === null
        ? []
        : { ...wait, text: `the replacement of ${pod.name} ${wait.refusal}` };
    });
    return {
      ...shortageOf(cluster, replacements, interrupted, weakened),
      grown: addedNodes(cluster).flatMap((node) =>
        earlier.has(node) ? [] : (poolOf(cluster, node) ?? []),
      ),
      isTight: !isShuffled && competeForRoom(cluster, replacements),
      gated: waits.map(({ text }) => text),
      lockedOut: waits.flatMap(({ isLockedOut, text }) => (isLockedOut ? text : [])),
      blockers,
      preempted,
      interrupted: [...interrupted],
      lost,
      returning,
      overflows: overflowsBy(cluster, replacements),
      homeless: homeless.map((id) => homelessOf(cluster, id)),
    };
  });
}

/**
 * @param interrupted - the workloads that have lost their last ready pod
 * @param weakened - those that have lost any ready pod, which can cost a majority if the drain ignores budgets
 */
function shortageOf(
  cluster: Cluster,
  replacements: readonly Pod[],
  interrupted: ReadonlySet<string>,
  weakened: ReadonlySet<string>,
): Shortage {
  const [crowded, down] = [new Set<string>(), new Set<string>()];
  const unsure: Shortage["unsure"][number][] = [];
  // Looking at all nodes is costly, and the pods of one workload lack the same.
  const lacks = new Map<PodSpec, { readonly doubt: string | null; readonly isCrowded: boolean }>();
  for (const pod of replacements.filter((each) => isLive(each) && !each.isTerminating)) {
    const { name, node, owner, spec } = pod;
    if (node === null) {
      const lack = lacks.get(spec) ?? {
        doubt: growthDoubt(cluster, spec),
        isCrowded: lacksRoom(cluster, spec),
      };
      lacks.set(spec, lack);
      if (lack.doubt !== null) {
        unsure.push({ pod: name, doubt: lack.doubt });
        continue;
      }
      if (lack.isCrowded) crowded.add(name);
    } else if (node >= cluster.firstSpare) {
      const pool = poolOf(cluster, cluster.node(node));
      if (pool) unsure.push(...poolDoubt(pool).map((doubt) => ({ pod: name, doubt })));
    }
    const workload = workloadOf(cluster, pod);
    const isDown =
      cluster.workloads[owner ?? -1]?.ready.total === 0
        ? interrupted.has(workload)
        : weakened.has(workload) && isOutOfService(cluster, pod);
    if (isDown) down.add(workload);
  }
  return { crowded: [...crowded], down: [...down], unsure };
}
