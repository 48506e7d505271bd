import type { Judgement } from "../../../core/kernel/index.js";
import type {
  CapacityForecast,
  DomainLosses,
  Unplaced,
} from "../../../core/operate/capacity/index.js";
import { counted, namesText, plural, propertyRows } from "../../../core/view/index.js";
import { type Html, page, plain, tag } from "../../page/index.js";
import { capacityRows, capacityTitle, misfitRows, remarksOn } from "../capacity-text.js";
import { capacityVerdict } from "../capacity-verdict.js";
import { drainRows, nodesOf, VERDICTS } from "../drain-text.js";
import { basisRows, outlookRows } from "../growth-text.js";
import { why } from "../loss-text.js";
import { poolCells } from "../sizing-text.js";
import { growthSections } from "./growth-sections.js";
import { hostUse, partsKey } from "./host-use.js";
import { note, rowsList } from "./rows.js";
import { table } from "./table.js";

type Row = readonly [name: string, text: string];

/** Returns an HTML file with the answer of `orrery plan capacity`: sentences first, then pictures. @param origin - inputs, command and version */
export function capacityPage(
  forecast: CapacityForecast,
  judgement: Judgement,
  origin: readonly Row[] = [],
): Html {
  const { growth, hosts, losses } = forecast;
  const known = losses.filter((each) => each.losses.length > 0 && forecast.pods > 0);
  const answer = capacityTitle(forecast);
  const rows = growth
    ? [...outlookRows(growth), ...basisRows(forecast, growth)]
    : capacityRows(forecast, judgement.properties).filter(([, text]) => text !== answer);
  return page({
    title: capacityVerdict(forecast, judgement),
    lead:
      (growth ? "" : tag("p", { class: "answer" }, plain(answer))) +
      rowsList([...propertyRows(judgement), ...rows, ...origin]),
    ...(growth && { style: "#cost :is(th, td:not(:nth-child(3))) { white-space: nowrap; }" }),
    sections: [
      ...(growth ? growthSections(forecast, growth) : []),
      ...(hosts.length === 0
        ? []
        : [
            {
              id: "use",
              title: growth ? "Today's hosts by use" : "Hosts by use",
              body: `${note("Fullest first. A stranded part is free, but too small or of the wrong shape for the pods of this cluster.")}${partsKey()}${hostUse(forecast)}`,
            },
            {
              id: "pools",
              title: "Requests by pool and zone",
              body: poolTable(forecast),
            },
          ]),
      ...(known.length === 0
        ? []
        : [{ id: "losses", title: "Pods without a place", body: known.map(lossBars).join("") }]),
      ...listed("pods", "Pods by name", podRows(forecast)),
      ...listed("drains", "Drains that may not finish", stuckRows(forecast)),
      ...listed("fit", "Why no more fit", misfitRows(hosts, NAMES_MAX)),
    ],
  });
}

function poolTable(forecast: CapacityForecast): Html {
  const [heads = [], ...rows] = poolCells(forecast);
  // On a phone the first cell stands alone, without its heading.
  const named = ([first = "", ...others]: readonly string[]): string[] => [
    heads[0] === "hosts" ? counted(Number(first), "host") : `${heads[0]} ${first}`,
    ...others,
  ];
  return (
    note("What the pods request, of all that the hosts offer to pods.") + table(heads, rows, named)
  );
}

/** So many rows of one list are shown, and so many names in each. */
const ROWS_MAX = 200;
const NAMES_MAX = 1_000;

function listed(id: string, title: string, rows: readonly Row[]) {
  const more = rows.length > ROWS_MAX ? note(`${rows.length - ROWS_MAX} more are in --json.`) : "";
  return rows.length === 0 ? [] : [{ id, title, body: rowsList(rows.slice(0, ROWS_MAX)) + more }];
}

function podRows({ losses, resize, rolling, waiting }: CapacityForecast): Row[] {
  const homeless = (unplaced: Unplaced): string[] =>
    unplaced.pods.length === 0
      ? []
      : [
          `${namesText(unplaced.pods, NAMES_MAX)} ${plural(unplaced.pods.length, "has", "have")} no place: ${why(unplaced)}`,
        ];
  const rows = (name: string, lines: readonly string[]): Row[] => lines.map((line) => [name, line]);
  const worst = rolling?.worst;
  return [
    ...rows(resize ? "after the change" : "today", homeless(waiting)),
    ...(worst ? rows(`update of ${namesText(worst.hosts)}`, homeless(worst.unplaced)) : []),
    // Zones and racks are few, and matter most.
    ...losses
      .toSorted((a, b) => a.losses.length - b.losses.length)
      .flatMap((each) =>
        each.losses.flatMap((loss) =>
          rows(`without ${each.domain} ${loss.name}`, [
            ...homeless(loss.unplaced),
            ...remarksOn(loss, NAMES_MAX),
          ]),
        ),
      ),
  ];
}

function stuckRows({ rolling }: CapacityForecast): Row[] {
  return (rolling?.drains ?? []).flatMap((drain): Row[] => [
    [nodesOf(drain), VERDICTS[drain.verdict]],
    ...drainRows(drain).map(([label, text]): Row => [nodesOf(drain), `${label}: ${text}`]),
  ]);
}

/** Losses in a picture. It says how many it leaves out. */
const LOSSES_MAX = 12;

/** Draws how many pods have no place without one host, rack or zone, the worst first. */
function lossBars({ domain, losses }: DomainLosses): Html {
  const title = tag("h3", {}, `Without one ${domain}`);
  const bad = losses.filter(({ unplaced }) => unplaced.pods.length > 0);
  if (bad.length === 0) {
    const isPlain = losses.every((loss) => remarksOn(loss).length === 0);
    const others = isPlain ? "" : ' The section "Pods by name" has the other consequences.';
    return `${title}${note(`Each listed pod has another place, whichever ${domain} is lost.${others}`)}`;
  }
  const most = Math.max(...bad.map(({ moved }) => moved));
  const share = (pods: number): string => `width:${((pods / most) * 100).toFixed(1)}%`;
  const rows = bad
    .slice(0, LOSSES_MAX)
    .flatMap(({ moved, name, unplaced }) => [
      tag("span", {}, plain(name)),
      tag(
        "div",
        { class: "bar" },
        tag("b", { style: `${share(moved)};background:var(--old)` }),
        tag("b", { style: `${share(unplaced.pods.length)};background:var(--bad)` }),
      ),
      tag("span", {}, plain(`${unplaced.pods.length} of ${counted(moved, "pod")}`)),
    ]);
  const more = bad.length - LOSSES_MAX;
  const harmless = losses.length - bad.length;
  const others = [
    ...(more > 0 ? [`Pods also lack a place without ${counted(more, `other ${domain}`)}.`] : []),
    ...(harmless > 0
      ? [
          `Each pod has a place without ${harmless === 1 ? `the remaining ${domain}` : `any one of the remaining ${harmless} ${domain}s`}.`,
        ]
      : []),
  ];
  const key = note(`The pods that have no place, of all that must leave the ${domain}.`);
  return `${title}${key}${tag("div", { class: "bars" }, ...rows)}${others.map(note).join("")}`;
}
