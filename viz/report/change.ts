/** What a rollout of real hosts has changed, for a change ticket. */
import type { Micros } from "../../core/kernel/index.js";
import {
  capitalised,
  counted,
  formatDuration,
  groupBy,
  numberOf,
  packageChangesIn,
  rolloutTitle,
  textOf,
  textsOf,
} from "../../core/view/index.js";
import { facts, type LoggedFact, type Timeline } from "../analysis/timeline/index.js";
import { datedText, startOf } from "./clock.js";

export interface Table {
  readonly heads: readonly string[];
  readonly rows: readonly (readonly string[])[];
}

export interface ChangeReport {
  readonly title: string;
  /** One of the hosts, and one of the packages if any has changed. */
  readonly tables: readonly Table[];
}

const KINDS = [
  "rollout.started",
  "rollout.ended",
  "rollout.step",
  "rollout.hook",
  "rollout.packages",
  "rollout.booted",
  "rollout.updated",
  "rollout.failed",
  "rollout.returned",
  "host.up",
] as const;

const is =
  (kind: (typeof KINDS)[number]) =>
  (fact: LoggedFact): boolean =>
    fact.kind === kind;

/** The last rollout of a recording, with its earlier attempts; null if it has none. */
export function changeOf(timeline: Timeline): ChangeReport | null {
  const start = startOf(timeline.header);
  const all: LoggedFact[] = start === null ? [] : [...facts(timeline, KINDS)];
  const last = all.findLast(is("rollout.started"));
  if (last === undefined) return null;
  const titleOf = ({ data }: LoggedFact): string => rolloutTitle(textOf(data, "version"), data);
  const before = all.findLast(
    (fact) =>
      fact.index < last.index &&
      fact.kind === "rollout.ended" &&
      (textOf(fact.data, "outcome") === "done" || titleOf(fact) !== titleOf(last)),
  );
  const own = all.filter(({ index }) => index > (before?.index ?? -1));
  const byHost = groupBy(own, (fact) => textOf(fact.data, "host") || fact.host);
  const time = (at: Micros): string => datedText(start, at);
  const hosts = textsOf(last.data, "hosts").map((host) => [
    host,
    ...cellsOf(byHost.get(host) ?? [], time),
  ]);
  const heads = ["host", "result", "began (UTC)", "ended", "packages", "booted", "down"];
  return {
    title: capitalised(titleOf(last)),
    tables: [{ heads, rows: hosts }, ...packageTable(own)],
  };
}

function cellsOf(all: readonly LoggedFact[], time: (at: Micros) => string): string[] {
  const first = all.find((fact) => fact.kind === "rollout.step" || fact.kind === "rollout.hook");
  const verdict = all.findLast(
    (fact) => fact.kind === "rollout.updated" || fact.kind === "rollout.failed",
  );
  if (first === undefined)
    return [verdict === undefined ? "not changed" : resultOf(verdict), "", "", "", "", ""];
  const own = all.filter(({ index }) => index >= first.index);
  const lists = own.filter(is("rollout.packages"));
  const changed = lists.flatMap(({ data }) => packageChangesIn(data));
  const isPatch = own.some(
    ({ data }) => textOf(data, "step") === "install" && textOf(data, "version") === "",
  );
  const unlisted = isPatch ? "not known" : "";
  const isPartial = lists.length < own.filter(is("rollout.updated")).length;
  // The host's uptime dates a boot. The driver sees it later.
  const boots = own
    .filter(isBoot)
    .map(({ at, data }) => time(at - numberOf(data, "uptime")).slice(-8));
  const isOpen =
    verdict === undefined || own.some((fact) => isBeginning(fact) && fact.index > verdict.index);
  const returned = own.findLast(
    (fact) => fact.kind === "rollout.returned" && fact.index > (verdict?.index ?? 0),
  );
  return [
    isOpen
      ? "not finished"
      : resultOf(verdict) + (returned === undefined ? "" : "; runs its old slot"),
    time(first.at),
    isOpen ? "" : time((returned ?? verdict).at).replace(time(first.at).slice(0, 11), ""),
    lists.length === 0 ? unlisted : `${changed.length}${isPartial ? " or more" : ""}`,
    boots.join(", "),
    downtimeOf(own),
  ];
}

const isBoot = ({ kind, data }: LoggedFact): boolean => kind === "host.up" && data.running !== true;

const isBeginning = ({ data }: LoggedFact): boolean => textOf(data, "step") === "install";

const resultOf = ({ kind, data }: LoggedFact): string =>
  kind === "rollout.updated" ? "done" : `failed: ${textOf(data, "detail")}`;

/** From each order to reboot until the host answered again. */
function downtimeOf(own: readonly LoggedFact[]): string {
  let [sum, since]: [Micros, Micros | null] = [0, null];
  for (const fact of own) {
    if (fact.kind === "rollout.step" && textOf(fact.data, "step") === "reboot") since = fact.at;
    else if (isBoot(fact) && since !== null) [sum, since] = [sum + fact.at - since, null];
  }
  if (since !== null) return "not seen again";
  return sum === 0 ? "no reboot" : formatDuration(sum);
}

function packageTable(own: readonly LoggedFact[]): Table[] {
  const lists = own.filter(is("rollout.packages"));
  const all = new Set(lists.map(({ data }) => textOf(data, "host")));
  const changes = lists.flatMap(({ data }) =>
    packageChangesIn(data).map((change) => ({ change, host: textOf(data, "host") })),
  );
  const rows = [...groupBy(changes, ({ change }) => change)].map(([change, same]) => {
    const hosts = [...new Set(same.map(({ host }) => host))];
    const isAll = hosts.length === all.size && all.size > 1;
    return [change, isAll ? `all ${counted(all.size, "patched host")}` : hosts.join(", ")];
  });
  return rows.length === 0 ? [] : [{ heads: ["package", "hosts"], rows: rows.sort() }];
}
