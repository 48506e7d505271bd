/**
 * The model gives a database of CloudNativePG one budget, which lets one instance be away. The real budgets select by role, and
 * labels lag during a switchover: the old primary is already under no budget, while the new one still counts as a standby.
 * So a second instance can be evicted (CloudNativePG's issue 10103).
 *
 * Only the answer of `plan drain` gets these doubts. A driver must keep the stricter model, because it cordons a node whose
 * drain is unknown.
 */
import type { Blocker } from "./blockers.js";
import { byWorkload } from "./by-workload.js";
import { Cluster } from "./cluster.js";
import { heldText } from "./drain.js";
import type { DrainForecast } from "./drain-forecast.js";
import type { NodeDrain } from "./node-drain.js";
import { isLive, type Snapshot } from "./objects.js";
import { selects } from "./selectors.js";

interface Instance {
  readonly name: string;
  /** Undefined while it has no place. */
  readonly node: string | undefined;
  readonly isReady: boolean;
}

interface Database {
  readonly budget: string;
  readonly primary: Instance;
  readonly standbys: readonly Instance[];
}

function databasesOf({ budgets, nodes, pods }: Snapshot): Database[] {
  return budgets.flatMap((budget) => {
    if (budget.primary === undefined) return [];
    const instances = pods
      .filter((pod) => isLive(pod) && pod.spec.namespace === budget.namespace)
      .filter(({ spec }) => selects(budget.selector, spec.labels))
      .map(({ isReady, isTerminating, name, node }) => ({
        name,
        node: nodes[node ?? -1]?.name,
        isReady: isReady && !isTerminating,
      }));
    const primary = instances.find(({ name }) => name === budget.primary);
    if (primary === undefined) return [];
    return { budget: budget.name, primary, standbys: instances.filter((each) => each !== primary) };
  });
}

/** Why the drain may take more instances than the model lets it, as a clause. Undefined if it does not rely on that limit. */
function doubtAbout(
  { budget, primary, standbys }: Database,
  { blockers, nodes }: NodeDrain,
): string | undefined {
  const leaves = ({ node }: Instance): boolean => node !== undefined && nodes.includes(node);
  const isHeld = blockers.some((each) => "budget" in each && each.budget === budget);
  if (!leaves(primary)) {
    // Without a switchover, the real budget of the standbys is as strict as the model, unless the primary is the one that is away.
    return isHeld && !primary.isReady
      ? `CloudNativePG may let a standby go although the primary ${primary.name} isn't ready`
      : undefined;
  }
  const hasSuccessor = standbys.some((each) => each.isReady && !leaves(each));
  const isOverlapping = standbys.some((each) => leaves(each) && each.node !== primary.node);
  return (isHeld ? hasSuccessor : isOverlapping)
    ? `CloudNativePG may let a second instance be away while it moves the primary from ${primary.name}`
    : undefined;
}

function doubted(drain: NodeDrain, databases: readonly Database[]): NodeDrain {
  const doubts = new Map<string, string>();
  for (const database of databases) {
    const doubt = doubtAbout(database, drain);
    if (doubt !== undefined) doubts.set(database.budget, doubt);
  }
  if (doubts.size === 0) return drain;
  const blockers = drain.blockers.map(
    (each): Blocker =>
      "budget" in each && "doubt" in each
        ? { ...each, doubt: each.doubt ?? doubts.get(each.budget) ?? null }
        : each,
  );
  const isBlocked = drain.verdict === "blocked";
  const isSure = blockers.some((each) => !("doubt" in each) || each.doubt === null);
  if (drain.verdict === "depends" || (isBlocked && isSure)) return { ...drain, blockers };
  // A blocked drain has listed no doubts so far.
  const others = isBlocked
    ? [
        ...drain.blockers.flatMap((each) =>
          "doubt" in each && each.doubt !== null ? `budget ${each.budget}: ${each.doubt}` : [],
        ),
        ...(drain.held ?? []).map(heldText),
      ]
    : drain.doubts;
  const { apparent: _apparent, ...rest } = drain;
  const all = new Set([...doubts.values(), ...others]);
  return { ...rest, verdict: "unknown", blockers, doubts: [...all] };
}

/**
 * Makes a drain `unknown` if it relies on CloudNativePG to hold back a second instance during a switchover: if only that blocks
 * it, or if it takes the primary's node together with that of a standby.
 */
export function withSwitchovers(forecast: DrainForecast, snapshot: Snapshot): DrainForecast {
  const databases = databasesOf(snapshot);
  const drains = forecast.drains.map((drain) => doubted(drain, databases));
  if (drains.every((drain, i) => drain === forecast.drains[i])) return forecast;
  return { ...forecast, drains, workloads: byWorkload(new Cluster(snapshot), drains) };
}
