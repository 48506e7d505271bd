import { area, curveStepAfter, line, sum } from "d3";
import type { Instant } from "../../../../core/dashboard/index.js";
import type { Micros } from "../../../../core/kernel/index.js";
import type { ForecastBand } from "../../../../core/operate/update-server/index.js";
import { formatCount } from "../../../../core/view/index.js";
import type { Series } from "./chart.js";

interface Layer<Sample> extends Pick<Series, "name" | "colour"> {
  hosts(sample: Sample): number;
}

/** Layers on top of each other. Each sample holds until the next. */
export function stacked<Sample extends { readonly at: Instant }>(
  samples: readonly Sample[],
  layers: readonly Layer<Sample>[],
): Series[] {
  const top = (sample: Sample, count: number) =>
    sum(layers.slice(0, count), (layer) => layer.hosts(sample));
  return layers.map(({ name, colour, hosts }, index) => ({
    name,
    colour,
    draw({ x, y }) {
      const shape = area<Sample>(
        ({ at }) => x(at),
        (sample) => y(top(sample, index)),
        (sample) => y(top(sample, index + 1)),
      );
      return <path className="layer" d={shape.curve(curveStepAfter)(samples) ?? ""} />;
    },
    textAt(at) {
      const sample = samples.findLast((one) => one.at <= at);
      return sample === undefined || at > (samples.at(-1)?.at ?? 0)
        ? ""
        : formatCount(hosts(sample));
    },
  }));
}

/** The last time that a band names. */
export function lengthOf(band: ForecastBand | null): Micros {
  return Math.max(
    0,
    ...(band?.running ?? []).map(({ low, middle, high }) => high ?? middle ?? low ?? 0),
  );
}

/** A forecast from `start` on, above the hosts that were done `before`. */
export function banded(
  band: ForecastBand,
  start: Instant,
  before = 0,
): Pick<Series, "draw" | "textAt"> {
  const edge = (which: "low" | "middle" | "high"): [Instant, number][] => {
    const points = band.running.flatMap(({ [which]: after }, percent): [Instant, number][] =>
      after === null ? [] : [[start + after, before + Math.ceil((band.hosts * percent) / 100)]],
    );
    return [[start, before], ...points, [Number.MAX_SAFE_INTEGER, points.at(-1)?.[1] ?? before]];
  };
  const [early, middle, late] = [edge("low"), edge("middle"), edge("high")];
  const hostsAt = (points: typeof early, at: Instant) =>
    points.findLast(([time]) => time <= at)?.[1] ?? before;
  const times = [...early, ...late].map(([at]) => at).sort((left, right) => left - right);
  return {
    draw({ x, y }) {
      const between = area<Instant>(
        x,
        (at) => y(hostsAt(late, at)),
        (at) => y(hostsAt(early, at)),
      );
      const along = line(
        ([at]) => x(at),
        ([, hosts]) => y(hosts),
      );
      return (
        <>
          <path className="band" d={between.curve(curveStepAfter)(times) ?? ""} />
          <path className="median" d={along.curve(curveStepAfter)(middle) ?? ""} />
        </>
      );
    },
    textAt: (at) =>
      [...new Set([late, early].map((points) => formatCount(hostsAt(points, at))))].join(" to "),
  };
}
