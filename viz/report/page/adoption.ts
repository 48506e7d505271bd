import { area, curveStepAfter, type SeriesPoint, scaleLinear, stack } from "d3";
import type { Micros } from "../../../core/kernel/index.js";
import { printable } from "../../../core/view/index.js";
import type { Timeline } from "../../analysis/timeline/index.js";
import { element, type Svg, tooltip } from "../../pictures/index.js";
import type { Scale } from "./picture.js";

interface Count {
  readonly at: Micros;
  /** Number of running hosts per version, in the order of `Incident.versions`. */
  readonly hosts: readonly number[];
}

const POINTS_MAX = 4_000;

/** Draws how many hosts run each version over time, stacked: a rollout is a rising area. */
export function adoptionArea(
  timeline: Timeline,
  versions: readonly string[],
  scale: Scale,
  y: number,
  height: number,
): Svg[] {
  const counts = countsOverTime(timeline, versions);
  const total = timeline.chronicle.hosts.length;
  const up = scaleLinear()
    .domain([0, Math.max(1, total)])
    .range([y + height, y]);
  const shape = area<SeriesPoint<Count>>()
    .x((point) => scale(point.data.at))
    .y0((point) => up(point[0]))
    .y1((point) => up(point[1]))
    .curve(curveStepAfter)
    .digits(1);
  const keys = versions.map((_, place) => place);
  const series = stack<unknown, Count, number>()
    .keys(keys)
    .value((count, key) => count.hosts[key] ?? 0)(counts);
  return series.map((layer) =>
    element("path", { d: shape(layer) ?? "", class: `v${layer.key % 5}` }, [
      tooltip(`hosts up with ${versions[layer.key] ?? ""}, of ${total}`),
    ]),
  );
}

function countsOverTime(timeline: Timeline, versions: readonly string[]): Count[] {
  const steps: { at: Micros; version: number; by: 1 | -1 }[] = [];
  const end = timeline.duration;
  for (const host of timeline.chronicle.hosts) {
    for (const power of host.powers) {
      if (power.power !== "up") continue;
      for (const span of host.versions) {
        const from = Math.max(span.from, power.from);
        const to = Math.min(span.to ?? end, power.to ?? end);
        if (from >= to) continue;
        const version = versions.indexOf(printable(span.version));
        steps.push({ at: from, version, by: 1 }, { at: to, version, by: -1 });
      }
    }
  }
  steps.sort((a, b) => a.at - b.at || a.by - b.by);
  const now = versions.map(() => 0);
  const counts: Count[] = [{ at: 0, hosts: [...now] }];
  const apart = end / POINTS_MAX;
  for (const step of steps) {
    if (step.at >= end) break;
    now[step.version] = (now[step.version] ?? 0) + step.by;
    const last = counts.at(-1);
    if (last !== undefined && step.at - last.at < apart) counts.pop();
    counts.push({ at: step.at, hosts: [...now] });
  }
  return [...counts, { at: end, hosts: [...now] }];
}
