import { type Micros, permutation, SECOND } from "../../kernel/index.js";
import type { Blocker } from "./blockers.js";
import { byWorkload } from "./by-workload.js";
import { Cluster } from "./cluster.js";
import { ControlPlane } from "./control-plane.js";
import { type DrainOptions, drainToTheEnd } from "./drain.js";
import { behaviourOf, type DrainForecast, withAllFlags } from "./drain-forecast.js";
import type { NodeDrain } from "./node-drain.js";
import { isLive, type Pod, type Snapshot, stopTimeOf } from "./objects.js";
import { withSpareNodes } from "./pools.js";

interface TimedOptions extends DrainOptions {
  readonly timeout: Micros;
  readonly grace: Micros | null;
  readonly skipAfter: Micros | null;
}

/**
 * Repeats the drains with the least times that probes and `preStop` hooks allow, and blocks those that still use up kubectl's
 * `--timeout`, which begins anew for each node.
 *
 * @param grace - `--grace-period`, which replaces that of each pod; null if it isn't given
 * @param skipAfter - `--skip-wait-for-delete-timeout`, which begins at the end of the grace period
 */
export function withTimeLimit(
  forecast: DrainForecast,
  snapshot: Snapshot,
  timeout: Micros,
  grace: Micros | null,
  skipAfter: Micros | null = null,
): DrainForecast {
  const atOnce = forecast.drains.reduce((most, { nodes }) => Math.max(most, nodes.length), 1);
  const plane = new ControlPlane(
    new Cluster(withSpareNodes(snapshot, atOnce, false)),
    behaviourOf(0),
  );
  plane.settle();
  const numbers = new Map(snapshot.nodes.map(({ name }, id) => [name, id]));
  const options = { ...withAllFlags(forecast.options), timeout, grace, skipAfter };
  const drains = forecast.drains.map((drain): NodeDrain => {
    const nodes = drain.nodes.map((name) => numbers.get(name) as number);
    const tries: Blocker[][] = [];
    for (let attempt = 0; attempt <= forecast.tries; attempt++) {
      const { hasWaited, late } = plane.tentatively(() =>
        timedDrain(plane, nodes, options, attempt),
      );
      tries.push(late);
      // Without a wait for a budget, the order of evictions doesn't matter.
      if (attempt === 0 && !hasWaited) break;
    }
    const late = tries.find(({ length }) => length > 0);
    const isSure = tries.every(({ length }) => length > 0);
    if (late === undefined || (!isSure && drain.verdict === "blocked")) return drain;
    const { apparent: _apparent, remedy: _remedy, ...rest } = drain;
    const verdict = isSure ? "blocked" : "depends";
    const earlier = drain.verdict === verdict ? drain.blockers : [];
    return { ...rest, verdict, blockers: [...earlier, ...late], doubts: [] };
  });
  return { ...forecast, drains, workloads: byWorkload(plane.cluster, drains) };
}

function timedDrain(
  plane: ControlPlane,
  nodes: readonly number[],
  options: TimedOptions,
  attempt: number,
): { readonly late: Blocker[]; readonly hasWaited: boolean } {
  const { cluster } = plane;
  let start = plane.now;
  const { grace, skipAfter, timeout } = options;
  // Unknown times are one microsecond, which keeps causes before their effects.
  const stopTime = ({ spec }: Pod): Micros =>
    stopTimeOf({ ...spec, gracePeriod: grace ?? spec.gracePeriod }, 1);
  plane.behaviour = { ...behaviourOf(attempt), startTime: () => 1, stopTime, nodeStart: 0 };
  const pods: number[] = [];
  const unattended = new Set<number>();
  const gone = new Map<number, Micros>();
  let hasWaited = false;
  plane.listener = (event, id) => {
    const elapsed = Math.floor((plane.now - start) / SECOND) * SECOND;
    if (event === "gone") gone.set(id, elapsed);
    hasWaited ||= event === "evicted" && plane.now > start;
  };
  drainToTheEnd(plane, nodes, options, (ids) => {
    start = plane.now;
    for (const id of ids.filter((each) => isLive(cluster.pod(each)))) {
      pods.push(id);
      const { node } = cluster.pod(id);
      const isTerminating = cluster.initial.pods[id]?.isTerminating;
      if (!isTerminating && !cluster.node(node as number).isReady) unattended.add(id);
    }
    return attempt === 0
      ? ids
      : permutation(plane.behaviour.random, ids.length).map((i) => ids[i] as number);
  });
  const late = pods.flatMap((id): Blocker[] => {
    const pod = cluster.pod(id);
    const isSkipped = skipAfter !== null && unattended.has(id) && !gone.has(id);
    if (isSkipped && (grace ?? pod.spec.gracePeriod) + skipAfter >= timeout)
      return [{ pod: pod.name, cause: "skipped-late" }];
    if (stopTime(pod) >= timeout) return [{ pod: pod.name, cause: "sleeps" }];
    const goneAfter = gone.get(id) ?? 0;
    return goneAfter >= timeout ? [{ pod: pod.name, cause: "too-late", goneAfter }] : [];
  });
  return { late, hasWaited };
}
