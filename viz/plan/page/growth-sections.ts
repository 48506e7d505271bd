import { curveLinear, curveStepBefore, line, scaleLinear } from "d3";
import type {
  CapacityForecast,
  GrowingPool,
  Growth,
} from "../../../core/operate/capacity/index.js";
import { type Html, type PageSection, PLOT_WIDTH, plain, plot, tag } from "../../page/index.js";
import { element } from "../../pictures/index.js";
import { amountText } from "../amount-text.js";
import { costText, costUnitText } from "../found-text.js";
import { nodeCount, periodText, poolTitle, purchasesOf } from "../growth-text.js";
import { note } from "./rows.js";
import { table } from "./table.js";

const HEIGHT = 150;

/** More dates would overlap on a phone. */
const TICKS_MAX = 4;

/** One value for each date. Nodes are there from the beginning of their period, so their line has steps. */
interface Line {
  readonly name: string;
  readonly values: readonly number[];
  readonly colour: string;
  readonly hasSteps: boolean;
}

/** The pictures of `--growth`: each pool's requests beside its nodes, and the cost. */
export function growthSections(forecast: CapacityForecast, growth: Growth): PageSection[] {
  const { buys, costs, dates, period, pools, prices } = growth;
  const cost = { name: "cost", values: costs, colour: "var(--c2)", hasSteps: true };
  const heads = ["by", "for", buys ? "buy" : "autoscalers add", "nodes", "cost"];
  const cellsOf = (at: number): string[] => [
    dates[Math.max(0, at - 1)] ?? "",
    at === 0 ? "today" : `${period} ${at}`,
    purchasesOf(forecast, growth, at).join("; ") || "nothing",
    String(nodeCount(pools, at)),
    costText(costs[at] as number, prices),
  ];
  const changes = [...dates.keys()].filter((at) => at === 0 || costs[at] !== costs[at - 1]);
  return [
    {
      id: "growth",
      title: "Growth by pool",
      body:
        note(
          "A pool can run out before the lines cross, because losses and updates need room, and pods have rules.",
        ) + pools.map((pool) => poolPlot(forecast, growth, pool)).join(""),
    },
    {
      id: "cost",
      title: "Nodes and their cost",
      body:
        (changes.length > 1
          ? linesPlot(growth, [cost], String, null, costUnitText(prices) || "as in the prices")
          : "") + table(heads, changes, cellsOf),
    },
  ];
}

function poolPlot({ resources }: CapacityForecast, growth: Growth, pool: GrowingPool): Html {
  const { breaks, periods, resource } = pool;
  const unit = resources.find(({ name }) => name === resource)?.unit ?? "pieces";
  // The axis has round numbers of this amount.
  const step = unit === "bytes" ? 2 ** 30 : 1;
  const lineOf = (key: "requested" | "capacity", colour: string): Line => ({
    name: key,
    values: periods.map((each) => each[key] / step),
    colour,
    hasSteps: key === "capacity",
  });
  const lines = [lineOf("requested", "var(--c0)"), lineOf("capacity", "var(--ink)")];
  const outcome = breaks && `Runs out ${periodText(growth, breaks.period)}: ${breaks.detail}`;
  return [
    tag("h3", {}, plain(poolTitle(pool, growth))),
    outcome === null ? "" : tag("p", { class: "bad" }, plain(outcome)),
    linesPlot(
      growth,
      lines,
      (amount) => amountText(amount * step, unit),
      breaks?.period ?? null,
      resource,
    ),
  ].join("");
}

/** @param broken - the period from which on the picture is red */
function linesPlot(
  { dates }: Growth,
  lines: readonly Line[],
  textOf: (value: number) => string,
  broken: number | null,
  unit: string,
): Html {
  const end = dates.length - 1;
  const x = scaleLinear([0, end], [0, PLOT_WIDTH]);
  const most = Math.max(...lines.flatMap(({ values }) => values));
  const y = scaleLinear([0, most * 1.05], [HEIGHT, 0]);
  const paths = lines.map(({ colour, hasSteps, values }) => {
    const shape = line<number>((_, at) => x(at), y).curve(hasSteps ? curveStepBefore : curveLinear);
    const d = shape.digits(1)(values) ?? "";
    return element("path", { d, fill: "none", stroke: colour, "stroke-width": 2.5 });
  });
  const from = x(Math.max(0, (broken ?? end + 1) - 1));
  const red = {
    x: from,
    width: PLOT_WIDTH - from,
    height: HEIGHT,
    fill: "var(--bad)",
    opacity: 0.14,
  };
  const key = lines.map(({ colour, name }) =>
    tag(
      "span",
      {},
      tag("b", { class: "line", style: `background:${colour}` }),
      plain(`${name} (${unit})`),
    ),
  );
  const across = dates
    .map((date, at) => ({ at: at / end, text: plain(date.slice(0, 7)) }))
    .filter((_, at) => at % Math.ceil(end / TICKS_MAX) === 0);
  const up = y.ticks(3).map((value) => ({ at: 1 - y(value) / HEIGHT, text: plain(textOf(value)) }));
  const title = `${lines.map(({ name }) => name).join(" and ")} (${unit}) by date`;
  return (
    tag("div", { class: "key" }, ...key) +
    plot({ title, height: HEIGHT, across, up }, [element("rect", red), ...paths])
  );
}
