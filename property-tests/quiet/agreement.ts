/** Compares what etcd and a rollout do with and without lockstep. A seed gives another run in each mode, so only means can agree. */
import { deviation, max, mean, sum } from "d3";
import { cluster } from "../../check/index.js";
import { type LogRecord, SECOND } from "../../core/kernel/index.js";
import type { Scenario } from "../../sim/index.js";
import { runHeader, runToEnd } from "../../sim/runs/index.js";
import { Timeline } from "../../viz/analysis/timeline/index.js";

/** The test of the README, with its default faults. */
const { scenario: README } = cluster({ hosts: 5 })
  .unit("web@.service", "[Service]\nExecStart=/bin/web")
  .at("5s", "start web@{1..2}.service")
  .at("20s", "publish 1010.0.0");

/** Equal means differ by more than so many standard errors in one of 370 comparisons. */
const ERRORS_MAX = 3;

function figuresOf(scenario: Scenario, seed: number): Record<string, number> {
  const records: LogRecord[] = [];
  runToEnd({ scenario, seed }, { record: (record) => void records.push(record) }, false);
  const { chronicle, duration } = Timeline.of(runHeader({ scenario, seed }), records);
  const seconds = ({ from, to }: { from: number; to: number | null }): number =>
    ((to ?? duration) - from) / SECOND;
  const booted = records.filter(
    ({ kind, data }) => kind === "host.up" && Object(data).version === "1010.0.0",
  );
  const firstBoots = [...Map.groupBy(booted, ({ host }) => host).values()].map(
    ([first]) => first?.at ?? 0,
  );
  const away =
    max(
      [...chronicle.units.values()].flatMap(({ outages }) => outages),
      seconds,
    ) ?? 0;
  return {
    "last term":
      max(records, ({ kind, data }) => (kind === "etcd.role" ? Object(data).term : 0)) ?? 0,
    "seconds without a leader": duration / SECOND - sum(chronicle.reigns, seconds),
    "hosts updated": firstBoots.length,
    "last of them updated at, s": (max(firstBoots) ?? 0) / SECOND,
    ...Object.fromEntries(
      [5, 10, 15, 20].map((limit) => [
        `% of seeds with a copy away for over ${limit} s`,
        away > limit ? 100 : 0,
      ]),
    ),
  };
}

/** Returns whether all figures agree within their errors, and a line for each. */
export function agreement(seeds: readonly number[]): { agrees: boolean; lines: string[] } {
  const [full = [], skip = []] = (["simulate", "skip"] as const).map((quietTime) =>
    seeds.map((seed) => figuresOf({ ...README, quietTime }, seed)),
  );
  const rows = Object.keys(full[0] ?? {}).map((name) => {
    const [a, b] = [full, skip].map((runs) => ({
      mean: mean(runs, (run) => run[name]) ?? 0,
      error: (deviation(runs, (run) => run[name]) ?? 0) / Math.sqrt(runs.length),
    })) as [Estimate, Estimate];
    const agrees = Math.abs(a.mean - b.mean) <= ERRORS_MAX * Math.hypot(a.error, b.error);
    const text = ({ mean, error }: Estimate): string => `${mean.toFixed(2)} ± ${error.toFixed(2)}`;
    return {
      agrees,
      line: `${name}: ${text(a)} in full, ${text(b)} in lockstep${agrees ? "" : ", which differs"}`,
    };
  });
  return { agrees: rows.every(({ agrees }) => agrees), lines: rows.map(({ line }) => line) };
}

interface Estimate {
  readonly mean: number;
  readonly error: number;
}
