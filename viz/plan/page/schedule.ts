import type { Micros } from "../../../core/kernel/index.js";
import type { RolloutForecast } from "../../../core/operate/plan/index.js";
import { type Html, tag } from "../../page/index.js";
import { percent, TROUBLES, whyText } from "../verdict-text.js";
import { note } from "./rows.js";
import { table } from "./table.js";

/** Lists the pods that block a drain, have no place or are lost; "" if there are none. */
export function troublesTable({ hangs, troubles }: RolloutForecast): Html {
  const rows = [...hangs, ...troubles].flatMap(({ host, kind, pods, ppm }) =>
    pods.map((each) => [host, TROUBLES[kind], percent(ppm), each.pod, whyText(each)]),
  );
  if (rows.length === 0) return "";
  const heads = ["Host", "Drain", "Runs", "Pod", "Why"];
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
