import { area, curveStepAfter } from "d3";
import type { CapacityForecast } from "../../../core/operate/capacity/index.js";
import { type Html, PLOT_WIDTH, plain, plot, tag } from "../../page/index.js";
import { element } from "../../pictures/index.js";
import { amountText } from "../amount-text.js";
import { note } from "./rows.js";

const HEIGHT = 130;

/** Narrower hosts are drawn together. */
const COLUMNS = 300;

/** Parts of a host's capacity, from 0 to 1. */
interface Use {
  readonly used: number;
  readonly stranded: number;
}

const COLOURS = { used: "var(--staged)", stranded: "var(--busy)", free: "var(--old)" } as const;

export function partsKey(): Html {
  const items = Object.entries(COLOURS).map(([name, colour]) =>
    tag("span", {}, tag("b", { style: `background:${colour}` }), name),
  );
  return tag("div", { class: "key" }, ...items);
}

/** Draws the use of each resource on all hosts, the fullest host first. The number of pods rarely matters. */
export function hostUse({ hosts, resources, stranded }: CapacityForecast): Html {
  return resources
    .flatMap(({ name, unit }, i) => {
      const uses = hosts.flatMap(({ capacity, stranded: lost, used }): Use[] => {
        const all = capacity[i] ?? 0;
        return all === 0 ? [] : [{ used: (used[i] ?? 0) / all, stranded: (lost[i] ?? 0) / all }];
      });
      if (uses.length === 0 || name === "pods") return [];
      const sum = stranded[i];
      const write = (amount: number): string => amountText(amount, unit);
      const words =
        sum === undefined
          ? ""
          : `${write(sum.free)} of ${write(sum.capacity)} are free, ${write(sum.stranded)} of it stranded.`;
      return [tag("h3", {}, plain(name)), note(words), resourcePlot(name, uses)];
    })
    .join("");
}

function resourcePlot(resource: string, uses: readonly Use[]): Html {
  const sorted = [...uses].sort((a, b) => b.used - a.used || b.stranded - a.stranded);
  const columns = together(sorted);
  const width = PLOT_WIDTH / columns.length;
  const points = [...columns, columns.at(-1) ?? { used: 0, stranded: 0 }];
  const layer = (part: (use: Use) => number): string =>
    area<Use>()
      .x((_, i) => i * width)
      .y0(HEIGHT)
      .y1((use) => HEIGHT * (1 - Math.min(1, part(use))))
      .curve(curveStepAfter)
      .digits(1)(points) ?? "";
  const last = String(sorted.length);
  return plot(
    {
      title: `Use of ${resource} on ${last} hosts, the fullest first`,
      height: HEIGHT,
      across: [
        { at: 0, text: "fullest host" },
        { at: 1, text: plain(`${last} hosts`) },
      ],
      up: [0, 0.5, 1].map((at) => ({ at, text: `${at * 100} %` })),
    },
    [
      element("rect", { width: PLOT_WIDTH, height: HEIGHT, fill: COLOURS.free }),
      element("path", {
        d: layer(({ stranded, used }) => used + stranded),
        fill: COLOURS.stranded,
      }),
      element("path", { d: layer(({ used }) => used), fill: COLOURS.used }),
    ],
  );
}

/** Returns the mean of neighbours if there are more hosts than columns. */
function together(uses: readonly Use[]): readonly Use[] {
  const size = Math.ceil(uses.length / COLUMNS);
  if (size === 1) return uses;
  return Array.from({ length: Math.ceil(uses.length / size) }, (_, i) => {
    const group = uses.slice(i * size, (i + 1) * size);
    const mean = (part: keyof Use): number =>
      group.reduce((sum, use) => sum + use[part], 0) / group.length;
    return { used: mean("used"), stranded: mean("stranded") };
  });
}
