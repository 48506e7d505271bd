import { type Micros, permutation, SECOND } from "../kernel/index.js";
import type { Blocker } from "./blockers.js";
import { byWorkload } from "./by-workload.js";
import { Cluster } from "./cluster.js";
import { ControlPlane } from "./control-plane.js";
import { beginDrain, type DrainOptions, drainToTheEnd } from "./drain.js";
import { behaviourOf, type DrainForecast, withAllFlags } from "./drain-forecast.js";
import type { NodeDrain } from "./node-drain.js";
import { isLive, type Pod, type Snapshot, stopTimeOf } from "./objects.js";
import { withSpareNodes } from "./pools.js";

interface TimedOptions extends DrainOptions {
  readonly timeout: Micros;
  readonly grace: Micros | null;
}

/**
 * Repeats the drains with the least times that probes and `preStop` hooks allow, and blocks those that still use up kubectl's
 * `--timeout`.
 *
 * @param grace - `--grace-period`, which replaces that of each pod; null if it isn't given
 */
export function withTimeLimit(
  forecast: DrainForecast,
  snapshot: Snapshot,
  timeout: Micros,
  grace: Micros | null,
): DrainForecast {
  const atOnce = forecast.drains.reduce((most, { nodes }) => Math.max(most, nodes.length), 1);
  const plane = new ControlPlane(
    new Cluster(withSpareNodes(snapshot, atOnce, false)),
    behaviourOf(0),
  );
  plane.settle();
  const numbers = new Map(snapshot.nodes.map(({ name }, id) => [name, id]));
  const options = { ...withAllFlags(forecast.options), timeout, grace };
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
  const { cluster, now: start } = plane;
  const { grace, timeout } = options;
  // Unknown times are one microsecond, which keeps causes before their effects.
  const stopTime = ({ spec }: Pod): Micros =>
    stopTimeOf({ ...spec, gracePeriod: grace ?? spec.gracePeriod }, 1);
  plane.behaviour = { ...behaviourOf(attempt), startTime: () => 1, stopTime, nodeStart: 0 };
  const pods = nodes
    .flatMap((node) => beginDrain(cluster, node, options).waiting)
    .filter((id) => isLive(cluster.pod(id)));
  const gone = new Map<number, Micros>();
  let hasWaited = false;
  plane.listener = (event, id) => {
    const elapsed = Math.floor((plane.now - start) / SECOND) * SECOND;
    if (event === "gone") gone.set(id, elapsed);
    hasWaited ||= event === "evicted" && plane.now > start;
  };
  drainToTheEnd(plane, nodes, options, (ids) =>
    attempt === 0
      ? ids
      : permutation(plane.behaviour.random, ids.length).map((i) => ids[i] as number),
  );
  const late = pods.flatMap((id): Blocker[] => {
    const pod = cluster.pod(id);
    if (stopTime(pod) >= timeout) return [{ pod: pod.name, cause: "sleeps" }];
    const goneAfter = gone.get(id) ?? 0;
    return goneAfter >= timeout ? [{ pod: pod.name, cause: "too-late", goneAfter }] : [];
  });
  return { late, hasWaited };
}
