import type { CapacityForecast, DomainLosses } from "../../../core/capacity/index.js";
import { counted } from "../../../core/view/index.js";
import { type Html, page, plain, tag } from "../../page/index.js";
import { capacityRows, capacityTitle } from "../capacity-text.js";
import { hostUse, partsKey } from "./host-use.js";
import { note, rowsList } from "./rows.js";

/** Returns an HTML file with the answer of `orrery plan capacity`: sentences first, then pictures. */
export function capacityPage(forecast: CapacityForecast): Html {
  const { hosts, losses } = forecast;
  const known = losses.filter((each) => each.losses.length > 0);
  return page({
    title: capacityTitle(forecast),
    lead: rowsList(capacityRows(forecast)),
    sections: [
      ...(hosts.length === 0
        ? []
        : [
            {
              id: "use",
              title: "Hosts by use",
              body: `${note("Fullest first. A stranded part is free, but too small or of the wrong shape for the pods of this cluster.")}${partsKey()}${hostUse(forecast)}`,
            },
          ]),
      ...(known.length === 0
        ? []
        : [{ id: "losses", title: "Pods without a place", body: known.map(lossBars).join("") }]),
    ],
  });
}

/** Losses in a picture. It says how many it leaves out. */
const LOSSES_MAX = 12;

/** Draws how many pods have no place without one host, rack or zone, the worst first. */
function lossBars({ domain, losses }: DomainLosses): Html {
  const title = tag("h3", {}, `Without one ${domain}`);
  const bad = losses.filter(({ unplaced }) => unplaced.pods.length > 0);
  if (bad.length === 0) {
    return `${title}${note(`All pods have another place, whichever ${domain} is lost.`)}`;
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
  const others = [
    ...(more > 0 ? [`${more} more leave pods without a place.`] : []),
    ...(losses.length > bad.length
      ? [`${losses.length - bad.length} leave none without one.`]
      : []),
  ];
  return `${title}${tag("div", { class: "bars" }, ...rows)}${others.map(note).join("")}`;
}
