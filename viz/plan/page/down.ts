import { scaleLinear } from "d3";
import type { Micros } from "../../../core/kernel/index.js";
import type { Example, Quorum, RolloutForecast } from "../../../core/operate/plan/index.js";
import { counted, plural } from "../../../core/view/index.js";
import { type Html, PLOT_WIDTH, plain, plot, tag, timeTicks } from "../../page/index.js";
import { element } from "../../pictures/index.js";
import { rangeText, spanWords } from "../rollout-text.js";
import { percent } from "../verdict-text.js";
import { limitKey, limitLine } from "./limit.js";
import { hostTicks } from "./states.js";

const HEIGHT = 90;
const COLUMNS = 250;

/** Draws how many hosts are down at the same time, in one of the runs. */
export function downPlot({ example, limits, start }: RolloutForecast, end: Micros): Html {
  const columns = mostDown(example, end);
  const allowed = limits.flatMap(({ limit }) => (limit.kind === "down" ? [limit.hosts] : []));
  const most = Math.max(1, ...columns, ...allowed);
  const y = scaleLinear().domain([0, most]).range([HEIGHT, 0]);
  const width = PLOT_WIDTH / COLUMNS;
  const path = columns.flatMap((hosts, i) =>
    hosts === 0 ? [] : [`M${i * width} ${HEIGHT}V${Math.round(y(hosts))}h${width}V${HEIGHT}z`],
  );
  const key = allowed.length === 0 ? "" : tag("div", { class: "key" }, limitKey());
  const picture = plot(
    {
      title: `Hosts down at the same time, at most ${Math.max(...columns)}`,
      height: HEIGHT,
      across: timeTicks(end, start),
      up: hostTicks(most),
      end,
    },
    [
      element("path", { d: path.join(""), fill: "var(--c1)" }),
      ...allowed.map((hosts) => limitLine({ y: y(hosts) })),
    ],
  );
  return `${key}${picture}`;
}

/** Returns the largest number of hosts that are down at once, for each column. */
function mostDown({ down, up }: Example, end: Micros): number[] {
  const changes = down.flatMap((from, host) =>
    from === null
      ? []
      : [
          { at: from, by: 1 },
          { at: up[host] ?? end, by: -1 },
        ],
  );
  changes.sort((a, b) => a.at - b.at || a.by - b.by);
  const columns = new Array<number>(COLUMNS).fill(0);
  let now = 0;
  let column = 0;
  for (const { at, by } of changes) {
    const next = Math.min(COLUMNS - 1, Math.floor((at / end) * COLUMNS));
    for (; column < next; column++) columns[column + 1] = now;
    now += by;
    columns[column] = Math.max(columns[column] ?? 0, now);
  }
  return columns;
}

/** Zones in the picture. It says how many it leaves out. */
const ZONES_MAX = 12;

/** Draws how many hosts of each zone are down at the same time, the worst zone first. */
export function zoneBars({ away }: RolloutForecast): Html {
  if (away.zones.length === 0) {
    return tag("p", { class: "faint" }, "The inventory names no zones.");
  }
  const zones = away.zones.toSorted(
    (a, b) => b.most.high - a.most.high || b.most.middle - a.most.middle,
  );
  const most = Math.max(1, away.most.high);
  const share = (hosts: number): string => `${((hosts / most) * 100).toFixed(1)}%`;
  const rows = zones
    .slice(0, ZONES_MAX)
    .flatMap(({ hosts, most: range, zone }) => [
      tag("span", {}, plain(zone)),
      tag(
        "div",
        { class: "bar" },
        tag("b", { style: `left:0;width:${share(range.middle)};background:var(--c1)` }),
        tag("i", { style: `left:${share(range.low)};width:${share(range.high - range.low)}` }),
      ),
      tag("span", {}, plain(`${rangeText(range, String)} of ${hosts}`)),
    ]);
  const more = zones.length - ZONES_MAX;
  const rest = more > 0 ? tag("p", { class: "faint" }, `${more} more zones have fewer down.`) : "";
  return `${tag("div", { class: "bars" }, ...rows)}${rest}`;
}

const MEMBERS_MAX = 15;

/** Draws the members of etcd that are up against those that are needed, at the worst moment of the runs that go worst. */
export function quorumPicture({ lostPpm, margin, marginZero, members, needed }: Quorum): Html {
  const isLost = lostPpm > 0;
  // The range of the margin leaves out a loss in fewer than 5 % of the runs.
  const up = isLost ? needed - 1 : needed + margin.low;
  const dots = Array.from({ length: Math.min(members, MEMBERS_MAX) }, (_, i) => {
    const colour = i < up ? "var(--new)" : i < needed ? "var(--bad)" : "var(--old)";
    return tag("b", { style: `background:${colour}` });
  });
  const state = `${up} of ${counted(members, "member")} ${plural(up, "is", "are")} up at the worst moment, and a quorum needs ${needed}.`;
  const words = isLost
    ? `Etcd loses its quorum in ${percent(lostPpm)} of the runs. Then ${up === 0 ? "" : "at most "}${state}`
    : state;
  const zero =
    isLost || marginZero.middle === 0
      ? ""
      : ` For ${spanWords(marginZero.middle)} no further member may fail.`;
  return tag(
    "p",
    { class: "members" },
    ...dots,
    " ",
    tag("span", { class: isLost ? "bad" : undefined }, plain(words)),
    plain(zero),
  );
}
