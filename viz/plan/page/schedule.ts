import type { Micros } from "../../../core/kernel/index.js";
import type { RolloutForecast } from "../../../core/operate/plan/index.js";
import { type Html, plain, tag } from "../../page/index.js";
import { percent, TROUBLES, whyText } from "../verdict-text.js";
import { note } from "./rows.js";

/** More rows make a page too large to attach. */
const ROWS_MAX = 1_000;

/** Lists the pods that block a drain, have no place or are lost; "" if there are none. */
export function troublesTable({ hangs, troubles }: RolloutForecast): Html {
  const rows = [...hangs, ...troubles].flatMap(({ host, kind, pods, ppm }) =>
    pods.map((each) => [host, TROUBLES[kind], percent(ppm), each.pod, whyText(each)]),
  );
  if (rows.length === 0) return "";
  const heads = ["Host", "Drain", "Futures", "Pod", "Why"];
  return `${tag("h3", {}, "Pods that block or have no place")}${table(heads, rows, (row) => row)}`;
}

/** Lists when each host is drained, down and back in one future. Hosts that never get the release come first. */
export function scheduleTable(forecast: RolloutForecast): Html {
  const { example, futures, never, start, timezone } = forecast;
  const reasons = new Map(never.flatMap(({ hosts, why }) => hosts.map((host) => [host, why])));
  const format = new Intl.DateTimeFormat("sv-SE", {
    timeZone: timezone === "Factory" ? "UTC" : timezone,
    dateStyle: "short",
    timeStyle: "short",
  });
  const time = (at: Micros | null = null): string =>
    at === null ? "" : format.format((start + at) / 1_000);
  const hosts = example.names.flatMap((name, host) => {
    const down = example.down[host] ?? null;
    const why = reasons.get(name);
    if (down === null && why === undefined) return [];
    return [{ host, name, why, order: why === undefined ? (down ?? 0) : -1 }];
  });
  if (hosts.length === 0) return "";
  hosts.sort((a, b) => a.order - b.order);
  const rows = table(["Host", "Zone", "Drain", "Down", "Back"], hosts, ({ host, name, why }) => [
    name,
    example.zones[host] ?? "",
    time(example.drained[host]),
    time(example.down[host]),
    why === undefined ? time(example.up[host]) : `never: ${why}`,
  ]);
  const about = `Times are in ${timezone}, and those of seed ${example.seed}, one of ${futures} runs.`;
  return `${tag("h3", {}, "Schedule")}${note(about)}${rows}`;
}

function table<Row>(
  heads: readonly string[],
  rows: readonly Row[],
  cellsOf: (row: Row) => readonly string[],
): Html {
  const head = tag("tr", {}, ...heads.map((name) => tag("th", { scope: "col" }, name)));
  const body = rows.slice(0, ROWS_MAX).map((row) => {
    const [first = "", ...others] = cellsOf(row);
    const cells = others.map((cell, i) =>
      tag("td", { "data-label": heads[i + 1] }, tag("span", {}, plain(cell))),
    );
    return tag("tr", {}, tag("th", { scope: "row" }, plain(first)), ...cells);
  });
  const more = rows.length - ROWS_MAX;
  const rest = more > 0 ? note(`The output of --json has ${more} more.`) : "";
  return `${tag("table", { class: "wordy" }, tag("thead", {}, head), tag("tbody", {}, ...body))}${rest}`;
}
