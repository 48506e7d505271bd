import { area, curveStepAfter } from "d3";
import type { CapacityForecast } from "../../../core/operate/capacity/index.js";
import { type Html, PLOT_WIDTH, plain, plot, tag } from "../../page/index.js";
import { element } from "../../pictures/index.js";
import { amountText } from "../amount-text.js";
import { note } from "./rows.js";

const HEIGHT = 130;

/** Narrower hosts are drawn together. */
const COLUMNS = 300;

/** So many of the fullest hosts are named. */
const NAMED_MAX = 12;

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
      const uses = hosts.flatMap(({ capacity, name: host, stranded: lost, used }) => {
        const all = capacity[i] ?? 0;
        return all === 0
          ? []
          : { host, used: (used[i] ?? 0) / all, stranded: (lost[i] ?? 0) / all };
      });
      if (uses.length === 0 || name === "pods") return [];
      uses.sort((a, b) => b.used - a.used || b.stranded - a.stranded);
      const sum = stranded[i];
      const write = (amount: number): string => amountText(amount, unit);
      const words =
        sum === undefined
          ? ""
          : `Free: ${write(sum.free)} of ${write(sum.capacity)}${name === "cpu" ? " cores" : ""}. Stranded: ${sum.stranded === 0 ? "none" : write(sum.stranded)}.`;
      const all =
        uses.length > NAMED_MAX
          ? resourcePlot(name, uses) + note(`The ${NAMED_MAX} fullest hosts:`)
          : "";
      const named = tag("div", { class: "bars" }, ...uses.slice(0, NAMED_MAX).flatMap(hostBar));
      return [tag("h3", {}, plain(name)), note(words), all, named];
    })
    .join("");
}

function hostBar({ host, stranded, used }: Use & { readonly host: string }): Html[] {
  const part = (share: number, colour: string): Html =>
    tag("b", { style: `width:${(100 * Math.min(1, share)).toFixed(1)}%;background:${colour}` });
  const parts = [
    part(1, COLOURS.free),
    part(used + stranded, COLOURS.stranded),
    part(used, COLOURS.used),
  ];
  return [
    tag("span", {}, plain(host)),
    tag("div", { class: "bar" }, ...parts),
    tag("span", {}, `${Math.round(100 * used)} % used`),
  ];
}

/** @param sorted - the fullest first */
function resourcePlot(resource: string, sorted: readonly Use[]): Html {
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
