import { max, sum } from "d3";
import type { ReactNode } from "react";
import type { AppView, GroupView } from "../../../../core/dashboard/index.js";
import { MINUTE, type Micros } from "../../../../core/kernel/index.js";
import { byVersion } from "../../../../core/rules/policy/index.js";
import { Empty } from "../parts/layout.js";
import { Chart } from "./chart.js";
import { stacked } from "./series.js";

/** The newest version first. Green and red are kept for success and failure. */
const COLOURS = ["c0", "waiting", "c3", "c6", "c4", "staged", "c1"];

/** The newest first. */
function versionsIn(censuses: GroupView["versions"]): string[] {
  const all = new Set(censuses.flatMap(({ versions }) => versions.map(([version]) => version)));
  return [...all].sort(byVersion).reverse();
}

interface VersionsProps {
  readonly app: AppView;
  readonly group: GroupView;
  readonly height: number;
  /** How far it looks back at most. */
  readonly span: Micros;
}

/** The versions of a group over time. A version has the same colour in all groups, if there are enough colours. */
export function VersionsChart({ app, group, height, span }: VersionsProps): ReactNode {
  const to = group.versions.at(-1)?.at ?? 0;
  const censuses = group.versions.filter((_, i) => (group.versions[i + 1]?.at ?? to) > to - span);
  const first = censuses.find(({ versions }) => versions.length > 0);
  if (first === undefined) return <Empty>No host has reported its version in this time.</Empty>;
  const from = Math.max(first.at, to - span);
  // The present has no width, so it is drawn a little longer.
  const end = Math.max(from + MINUTE, to + (to - from) / 100);
  const own = versionsIn(censuses);
  const shared = versionsIn(app.groups.flatMap(({ versions }) => versions));
  const order = shared.length <= COLOURS.length ? shared : own;
  const series = stacked(
    [...censuses, { ...first, ...censuses.at(-1), at: end }],
    own.map((version) => ({
      name: version || "others",
      colour: `var(--${COLOURS[order.indexOf(version) % COLOURS.length]})`,
      hosts: ({ versions }) => versions.find(([name]) => name === version)?.[1] ?? 0,
    })),
  );
  return (
    <Chart
      label={`Versions in ${group.name} over time`}
      from={from}
      to={end}
      focus={to}
      hostsMax={max(censuses, ({ versions }) => sum(versions, ([, hosts]) => hosts)) ?? 0}
      height={height}
      series={series}
    />
  );
}
