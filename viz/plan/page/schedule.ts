import type { Micros } from "../../../core/kernel/index.js";
import type { Example, ExampleHarm, RolloutForecast } from "../../../core/operate/plan/index.js";
import { counted, listNames, plural } from "../../../core/view/index.js";
import { type Html, plain, tag } from "../../page/index.js";
import { limitText } from "../rollout-text.js";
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

type Clock = (at: Micros | null | undefined) => string;

/** Shows the run with the gravest harm, and below it, folded, a run for each other kind of harm. */
export function schedules(forecast: RolloutForecast): Html {
  const { example, futures, moreExamples, never, start, timezone } = forecast;
  const format = new Intl.DateTimeFormat("sv-SE", {
    timeZone: timezone === "Factory" ? "UTC" : timezone,
    dateStyle: "short",
    timeStyle: "short",
  });
  const time: Clock = (at) => (at == null ? "" : format.format((start + at) / 1_000));
  const first = scheduleTable(example, never, time);
  if (first === "") return "";
  const harmsText = ({ harms }: Example): string =>
    harms.map((harm) => harmText(harm, time)).join("; ");
  return [
    tag("h3", {}, "Schedule"),
    note(`Times are in ${timezone}, and those of seed ${example.seed}, one of ${futures} runs.`),
    example.harms.length === 0
      ? ""
      : tag("p", { class: "bad" }, plain(`In this run ${harmsText(example)}.`)),
    first,
    ...moreExamples.map((other) =>
      tag(
        "details",
        {},
        tag("summary", {}, plain(`In the run of seed ${other.seed} ${harmsText(other)}.`)),
        scheduleTable(other, [], time),
      ),
    ),
  ].join("");
}

function harmText(harm: ExampleHarm, time: Clock): string {
  switch (harm.kind) {
    case "hang":
      return `the drain of ${listNames(harm.names)} hangs`;
    case "incomplete":
      return `${counted(harm.missing, "host")} never ${plural(harm.missing, "finishes", "finish")}`;
    case "quorum":
      return `etcd loses its quorum at ${time(harm.at)}, while ${listNames(harm.names)} ${plural(harm.names.length, "is", "are")} down`;
    case "groups":
      return `all hosts of ${listNames(harm.names)} are down at once`;
    case "workloads":
      return `${listNames(harm.names)} ${plural(harm.names.length, "has", "have")} no ready pod for some time`;
    case "limit":
      return `the limit "${limitText(harm.limit)}" is exceeded`;
    default:
      return harm satisfies never;
  }
}

/** Lists when each host is drained, down and back in one future; "" if none is. Hosts that never get the release come first. */
function scheduleTable(example: Example, never: RolloutForecast["never"], time: Clock): Html {
  const reasons = new Map(never.flatMap(({ hosts, why }) => hosts.map((host) => [host, why])));
  const hosts = example.names.flatMap((name, host) => {
    const down = example.down[host] ?? null;
    const why = reasons.get(name);
    if (down === null && why === undefined) return [];
    return [{ host, name, why, order: why === undefined ? (down ?? 0) : -1 }];
  });
  if (hosts.length === 0) return "";
  hosts.sort((a, b) => a.order - b.order);
  return table(["Host", "Zone", "Drain", "Down", "Back"], hosts, ({ host, name, why }) => [
    name,
    example.zones[host] ?? "",
    time(example.drained[host]),
    time(example.down[host]),
    why === undefined ? time(example.up[host]) : `never: ${why}`,
  ]);
}
