import { DAY, type Micros } from "../../../core/kernel/index.js";
import {
  ONE_POOL,
  PLATFORMS,
  type Pool,
  type WeeklyWindow,
} from "../../../core/models/drain-controller/index.js";
import type { NodePool, PoolUpgrade, Snapshot } from "../../../core/models/kubernetes/index.js";
import { parseGoDuration, UTC_TABLE } from "../../../core/models/update/index.js";
import { type CronWindow, parseCron, windowOfCrons } from "./cron.js";
import { atRest, blockedNodes, labelSetByHand, workloadsTolerating } from "./platform-pods.js";

const MACROS: ReadonlyMap<string, string> = new Map([
  ["@hourly", "0 * * * *"],
  ["@daily", "0 0 * * *"],
  ["@midnight", "0 0 * * *"],
  ["@weekly", "0 0 * * 0"],
  ["@monthly", "0 0 1 * *"],
]);

type During = readonly [from: Micros, to: Micros];

/** How the platforms would upgrade their pools, and what of that is not modelled. */
export interface PlatformUpgrade {
  readonly pools: readonly Pool[];
  readonly doubts: readonly string[];
  readonly warnings: readonly string[];
}

/** The pools of managed nodes. One follows the other, but Karpenter's go side by side. @param during - the UTC times of the plan */
export function platformUpgradeOf(snapshot: Snapshot, during: During): PlatformUpgrade {
  const pools = snapshot.pools?.filter(({ upgrade }) => upgrade !== undefined) ?? [];
  if (pools.length === 0) return { pools: [], doubts: [], warnings: [] };
  const cluster = atRest(snapshot);
  const warnings: string[] = [];
  const found: Pool[] = [];
  const doubts: string[] = [];
  for (const pool of pools) {
    if (pool.upgrade === undefined) continue;
    const { platform, name, drainLimit } = pool.upgrade;
    const { label, procedure, isParallel, needsEmptyNode, skipsBlockedNodes } = PLATFORMS[platform];
    const skips = skipsBlockedNodes && drainLimit === undefined;
    const skipped = skips ? blockedNodes(cluster, platform, pool.nodes) : [];
    const spared = workloadsTolerating(cluster, procedure.drain?.sparesTolerating, pool.nodes);
    if (spared !== "")
      warnings.push(
        `${platform} doesn't evict the pods of ${spared}, which tolerate its taint. They end with their nodes, whatever their budgets say`,
      );
    const byHand = pool.choosesSizes ? undefined : labelSetByHand(cluster, pool.nodes);
    if (byHand !== undefined) doubts.push(byHand);
    const returning = workloadsTolerating(cluster, needsEmptyNode, pool.nodes);
    if (returning !== "")
      doubts.push(
        `${platform} fails if evicted pods return to their node, and those of ${returning} tolerate the cordon`,
      );
    const { max, window } = paceOf(pool, pool.upgrade, during, doubts);
    found.push({
      ...ONE_POOL,
      name: found.some((other) => other.name === name) ? `${name} of ${platform}` : name,
      platform,
      selector: [{ key: label, operator: "In", values: [name] }],
      max: { value: max, isPercent: false },
      after: found.flatMap((other) =>
        (isParallel && other.platform === platform) || other.skipped ? [] : other.name,
      ),
      ...(skipped.length > 0 && { skipped }),
      procedure: {
        ...procedure,
        ...(window && { window }),
        ...(drainLimit !== undefined && { drainTimeout: drainLimit, afterTimeout: "reboot" }),
      },
    });
  }
  return { pools: found, doubts, warnings };
}

/** The strictest budget counts. One of no nodes with a schedule closes the window. */
function paceOf(
  { nodes, room, growth, title }: NodePool,
  {
    platform,
    budgets = [{ nodes: PLATFORMS[platform].atOnce, schedule: "", duration: "" }],
  }: PoolUpgrade,
  during: During,
  doubts: string[],
): { readonly max: number; readonly window?: WeeklyWindow } {
  const countOf = ({ nodes: text }: (typeof budgets)[number]): number =>
    text.endsWith("%") ? Math.ceil((nodes.length * Number.parseInt(text, 10)) / 100) : Number(text);
  const always = budgets.filter(({ schedule }) => schedule === "").map(countOf);
  const spare = growth === "surge" ? (room.nodes ?? Infinity) : Infinity;
  // A pool that may replace no node has a hold, which says so.
  const max = Math.max(1, Math.min(nodes.length, spare, ...always) || 1);
  const closed = budgets.flatMap((budget): CronWindow[] => {
    if (budget.schedule === "" || countOf(budget) >= max) return [];
    const [schedule, length] = [
      parseCron(MACROS.get(budget.schedule) ?? budget.schedule),
      parseGoDuration(budget.duration),
    ];
    // Karpenter's cron takes either the day of the month or the weekday.
    const hasBothDays =
      schedule !== null && schedule[2]?.length !== 31 && schedule[4]?.length !== 7;
    if (schedule !== null && length.ok && !hasBothDays && countOf(budget) === 0)
      return [
        { text: budget.schedule, schedule, length: Number(length.ns / 1_000n), timeZone: "UTC" },
      ];
    doubts.push(
      `the budget of ${title} for ${budget.nodes} nodes at "${budget.schedule}" is not modelled`,
    );
    return [];
  });
  return closed.length === 0 ? { max } : { max, window: outside(closed, during) };
}

function outside(crons: readonly CronWindow[], [from, to]: During): WeeklyWindow {
  const longest = Math.max(...crons.map(({ length }) => length));
  const window = windowOfCrons(crons, () => UTC_TABLE, [from - longest, to]);
  const { spans: closed = [], text = "" } = window.dated ?? {};
  const starts = [from, ...closed.map(({ end }) => end)];
  const spans = starts
    .map((start, i) => ({ start, end: closed[i]?.start ?? to + DAY }))
    .filter(({ start, end }) => start < Math.min(end, to));
  return { ...window, dated: { spans, text: `not within ${text}` } };
}
