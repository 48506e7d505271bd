import { area, curveStepAfter, scaleLinear } from "d3";
import type { Micros } from "../../../core/kernel/index.js";
import type { RolloutForecast } from "../../../core/operate/plan/index.js";
import {
  type Html,
  PLOT_WIDTH,
  plain,
  plot,
  type Tick,
  type TrackStep,
  tag,
  timeTicks,
} from "../../page/index.js";
import { element } from "../../pictures/index.js";
import { atTime, type Count, countsOf } from "./counts.js";
import { limitKey, limitLine } from "./limit.js";

const HEIGHT = 200;

/** What a host does with a release, in the order in which it happens. Each has a colour. */
export const STATES = ["old", "busy", "staged", "new"] as const;

export function statesKey(forecast: RolloutForecast, end: Micros): Html {
  const names: Readonly<Record<(typeof STATES)[number], string>> = {
    old: "older version",
    busy: "downloads and installs",
    staged: "installed, not rebooted",
    new: forecast.version === "" ? "rebooted" : `runs ${forecast.version}`,
  };
  const items = [...STATES]
    .reverse()
    .map((state) =>
      tag("span", {}, tag("b", { style: `background:var(--${state})` }), plain(names[state])),
    );
  const band = tag("b", { class: "band" });
  return tag(
    "div",
    { class: "key" },
    ...items,
    tag("span", {}, band, "90 % of the runs"),
    ...limitsOf(forecast, end).map(limitKey),
  );
}

/** Draws how many hosts are in each state over time, in the median, and the range of those that run the release. */
export function statesPlot(forecast: RolloutForecast, end: Micros): Html {
  const { curves, hosts, start, version } = forecast;
  const x = scaleLinear().domain([0, end]).range([0, PLOT_WIDTH]);
  const y = scaleLinear().domain([0, hosts]).range([HEIGHT, 0]);
  const layer = area<Count>()
    .x(({ at }) => x(at))
    .y0(HEIGHT)
    .y1(({ middle }) => y(middle))
    .curve(curveStepAfter)
    .digits(1);
  const band = area<Count>()
    .x(({ at }) => x(at))
    .y0(({ low }) => y(low))
    .y1(({ high }) => y(high))
    .curve(curveStepAfter)
    .digits(1);
  const until = (counts: readonly Count[]): Count[] => [
    ...counts,
    { ...(counts.at(-1) as Count), at: end },
  ];
  const running = until(countsOf(forecast, curves.running));
  const layers = [
    ["busy", until(countsOf(forecast, curves.granted))],
    ["staged", until(countsOf(forecast, curves.installed))],
    ["new", running],
  ] as const;
  return plot(
    {
      title: `Hosts by state and version, until all ${hosts} run ${version}`,
      height: HEIGHT,
      across: timeTicks(end, start),
      up: hostTicks(hosts),
      end,
    },
    [
      element("rect", { width: PLOT_WIDTH, height: HEIGHT, fill: "var(--old)" }),
      ...layers.map(([state, counts]) =>
        element("path", { d: layer(counts) ?? "", fill: `var(--${state})` }),
      ),
      element("path", { d: band(running) ?? "", class: "band" }),
      ...limitsOf(forecast, end).map((at) => limitLine({ x: x(at), height: HEIGHT })),
    ],
  );
}

/** Returns the time within which the user wants all hosts to be done, if it is on the axis. */
function limitsOf({ limits }: RolloutForecast, end: Micros): Micros[] {
  return limits.flatMap(({ limit }) =>
    limit.kind === "done" && limit.within <= end ? [limit.within] : [],
  );
}

/** Labels an axis of hosts at its ends and, if there are enough, in the middle. */
export function hostTicks(hosts: number): Tick[] {
  const values = hosts >= 4 ? [0, Math.round(hosts / 2), hosts] : [0, hosts];
  return values.map((value) => ({ at: value / Math.max(hosts, 1), text: plain(String(value)) }));
}

/** Says over time how many hosts run the release. */
export function statesTrack(forecast: RolloutForecast): TrackStep[] {
  const { curves, hosts } = forecast;
  const running = countsOf(forecast, curves.running);
  const installed = countsOf(forecast, curves.installed);
  const times = [...new Set([...running, ...installed].map(({ at }) => at))].sort((a, b) => a - b);
  const steps: TrackStep[] = [];
  for (const at of times) {
    const { high, low, middle } = atTime(running, at);
    const range = low === high ? "" : ` (${low} to ${high})`;
    const more = Math.max(0, atTime(installed, at).middle - middle);
    const staged = more === 0 ? "" : `, ${more} more have it installed`;
    const text = `${middle} of ${hosts} hosts run it${range}${staged}`;
    if (steps.at(-1)?.text !== text) steps.push({ at, text });
  }
  return steps;
}
