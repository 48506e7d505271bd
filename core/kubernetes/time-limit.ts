import type { Micros } from "../kernel/index.js";
import type { Blocker } from "./blockers.js";
import { Cluster } from "./cluster.js";
import { beginDrain } from "./drain.js";
import type { DrainForecast } from "./drain-forecast.js";
import { isLive, type Snapshot, stopTimeOf } from "./objects.js";

/**
 * Blocks each drain with a pod that sleeps in its `preStop` hook for all of kubectl's `--timeout`. A forecast knows no other times.
 *
 * @param grace - `--grace-period`, which replaces that of each pod; null if it isn't given
 */
export function withTimeLimit(
  forecast: DrainForecast,
  snapshot: Snapshot,
  timeout: Micros,
  grace: Micros | null,
): DrainForecast {
  const cluster = new Cluster(snapshot);
  const numbers = new Map(snapshot.nodes.map(({ name }, id) => [name, id]));
  const options = { ...forecast.options, force: true, deleteEmptyDirData: true };
  const drains = forecast.drains.map((drain) => {
    const slow = drain.nodes
      .flatMap((name) => beginDrain(cluster, numbers.get(name) as number, options).waiting)
      .map((id) => cluster.pod(id))
      .filter(isLive)
      .filter(
        ({ spec }) => stopTimeOf({ ...spec, gracePeriod: grace ?? spec.gracePeriod }, 0) >= timeout,
      )
      .map(({ name }): Blocker => ({ pod: name, cause: "sleeps" }));
    if (slow.length === 0) return drain;
    const { apparent: _apparent, remedy: _remedy, ...rest } = drain;
    const sure = drain.verdict === "blocked" ? drain.blockers : [];
    return { ...rest, verdict: "blocked" as const, blockers: [...sure, ...slow], doubts: [] };
  });
  return { ...forecast, drains };
}
