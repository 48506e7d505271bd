import { curveStepAfter, line, scaleLinear, scaleLog } from "d3";
import { DAY, HOUR, MINUTE, type Micros } from "../../../core/kernel/index.js";
import type { RolloutForecast } from "../../../core/operate/plan/index.js";
import { type Html, PLOT_WIDTH, plain, plot, tag, tickText } from "../../page/index.js";
import { element, type Svg } from "../../pictures/index.js";
import { timesText } from "../rollout-text.js";
import { countsOf } from "./counts.js";
import { limitKey, limitLine } from "./limit.js";
import { hostTicks } from "./states.js";

const HEIGHT = 220;

/** Returns the colour of a policy by its number. */
function colourOf(policy: number): string {
  return `var(--c${policy % 8})`;
}

/** Draws when the first, half and all of the hosts run the release, a bar for each policy. */
export function completionBars(forecasts: readonly RolloutForecast[]): Html {
  const end = Math.max(1, ...forecasts.map(({ all }) => all.high));
  const share = (at: Micros): string => `${((at / end) * 100).toFixed(2)}%`;
  const rows = forecasts.flatMap((forecast, i) => {
    const { all, curves, done, half, hosts, missing, policy } = forecast;
    const first = curves.running[0]?.middle ?? 0;
    const isNever = done === hosts || missing.low >= hosts - done;
    const bar = (from: Micros, to: Micros, opacity: number): Html =>
      tag("b", {
        style: `left:${share(from)};width:${share(Math.max(0, to - from))};background:${colourOf(i)};opacity:${opacity}`,
      });
    const range = tag("i", { style: `left:${share(all.low)};width:${share(all.high - all.low)}` });
    const middle = Math.min(half.middle, all.middle);
    const marks = [bar(first, middle, 0.45), bar(middle, all.middle, 1), range];
    const time = `${timesText(all)}${forecast.unfinishedPpm > 0 ? ", not all" : ""}`;
    return [
      tag("span", {}, plain(policy)),
      tag("div", { class: "bar" }, ...(isNever ? [] : marks)),
      tag("span", {}, plain(isNever ? (done === hosts ? "before" : "never") : time)),
    ];
  });
  return tag("div", { class: "bars" }, ...rows);
}

const TICKS: readonly Micros[] = [
  MINUTE,
  5 * MINUTE,
  15 * MINUTE,
  HOUR,
  5 * HOUR,
  DAY,
  2 * DAY,
  7 * DAY,
  28 * DAY,
  112 * DAY,
  364 * DAY,
];

/** Draws how many hosts run a bad release by the time until it is found, a line for each policy. */
export function exposurePlot(forecasts: readonly RolloutForecast[]): Html {
  const lines = forecasts.map((forecast) => {
    const { curves, done } = forecast;
    const first = curves.running[0]?.middle ?? 0;
    return countsOf(forecast, curves.running)
      .filter(({ at, middle }) => at >= first && middle > done)
      .map(({ at, middle }) => ({ after: at - first, hosts: middle - done }));
  });
  const found = forecasts[0]?.bad.foundAfter ?? 0;
  const isQuick = forecasts.some(({ half }) => half.middle > 0 && half.middle < 2 * HOUR);
  const from = isQuick || found < HOUR ? MINUTE : 15 * MINUTE;
  const last = Math.max(2 * found, DAY, ...lines.flat().map(({ after }) => after));
  const x = scaleLog()
    .domain([from, last * 1.1])
    .range([0, PLOT_WIDTH])
    .clamp(true);
  const most = Math.max(1, ...forecasts.map(({ done, hosts }) => hosts - done));
  const y = scaleLinear().domain([0, most]).range([HEIGHT, 2]);
  const shape = line<{ readonly after: Micros; readonly hosts: number }>()
    .x(({ after }) => x(Math.max(after, from)))
    .y(({ hosts }) => y(hosts))
    .curve(curveStepAfter)
    .digits(1);
  const marks: Svg[] = lines.map((points, i) => {
    const until = [...points, { after: last * 1.1, hosts: points.at(-1)?.hosts ?? 0 }];
    return element("path", {
      d: shape(until) ?? "",
      fill: "none",
      stroke: colourOf(i),
      "stroke-width": 2.5,
    });
  });
  const at = { x1: x(found), x2: x(found), y1: 0, y2: HEIGHT };
  const limits = (forecasts[0]?.limits ?? []).flatMap(({ limit }) => {
    if (limit.kind !== "exposed") return [];
    return "ppm" in limit ? ((forecasts[0]?.hosts ?? 0) * limit.ppm) / 1_000_000 : limit.hosts;
  });
  const key = [...(forecasts.length > 1 ? policiesKey(forecasts) : []), ...limits.map(limitKey)];
  return [
    key.length === 0 ? "" : tag("div", { class: "key" }, ...key),
    plot(
      {
        title: "Hosts that run a bad release, by the time until it is found",
        height: HEIGHT,
        across: TICKS.filter((tick) => tick >= from && tick <= last * 1.1).map((tick) => ({
          at: x(tick) / PLOT_WIDTH,
          text: plain(tickText(tick)),
        })),
        up: hostTicks(most),
      },
      [
        element("line", { ...at, stroke: "var(--faint)", "stroke-dasharray": "4 4" }),
        ...marks,
        ...limits.map((hosts) => limitLine({ y: y(hosts) })),
      ],
    ),
  ].join("");
}

function policiesKey(forecasts: readonly RolloutForecast[]): Html[] {
  return forecasts.map(({ policy }, i) =>
    tag("span", {}, tag("b", { class: "line", style: `background:${colourOf(i)}` }), plain(policy)),
  );
}
