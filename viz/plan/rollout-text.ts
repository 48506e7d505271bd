import { DAY, HOUR, MINUTE, type Micros, SECOND } from "../../core/kernel/index.js";
import type {
  Limit,
  PlannedWait,
  Range,
  RolloutForecast,
  Rule,
} from "../../core/operate/plan/index.js";
import { counted, labelled, namesText, printable } from "../../core/view/index.js";
import { downtimeRows } from "./downtime-text.js";
import { caveatLine, helpRows, interruptionRows, percent, troubleRows } from "./verdict-text.js";

/** What hosts wait for, in a few words. */
export const WAITS: Readonly<Record<PlannedWait, string>> = {
  check: "next check",
  wave: "wave",
  cap: "cap",
  soak: "the soak time",
  "office-hours": "office hours",
  disabled: "disabled updates",
  install: "installation",
  window: "window",
  others: "other hosts",
  budget: "budget",
  drain: "drain",
  reboot: "reboot",
};

const RULES: Readonly<Record<Rule, string>> = {
  window: "the window",
  waves: "the waves",
  throttle: "the throttle",
  cap: "the cap",
  soak: "the soak time",
  "office-hours": "office hours",
  "safe-mode": "safe mode",
  lock: "the limit of reboots",
};

/** Names in the terminal. The JSON output has all of them. */
const NAMES_MAX = 12;

/** Waits below this share are left out. */
const WAIT_PPM_MIN = 5_000;

/** Reports count only the hosts that the release is for. `caveatLine` names the others. */
export function withoutSkipped(forecast: RolloutForecast): RolloutForecast {
  return { ...forecast, hosts: forecast.hosts - (forecast.skipped?.length ?? 0) };
}

const NO_PODS =
  "the inventory has no pods, so the plan can't tell whether a Kubernetes drain would hang";
export const NO_MEMBERS =
  'the inventory names no members. Put them into the Ansible group "etcd", or mark them in the column "member"';

/** Writes a forecast for the terminal, below its verdict. */
export function rolloutText(whole: RolloutForecast): string {
  const forecast = withoutSkipped(whole);
  const { hosts, policy, version } = forecast;
  const action = forecast.isRestart ? "restart Kubernetes" : "reboot";
  const goal = version === "" ? action : printable(version);
  const title = `${counted(hosts, "host")} to ${goal} (${printable(policy)}), ${counted(forecast.futures, "simulated run")}`;
  const lines = labelled(rolloutRows(forecast));
  const first = caveatLine(forecast);
  return [...(first === "" ? [] : [first]), title, ...lines].join("\n");
}

/** Returns the lines of the report, each with its name. Remarks on the line above have none. */
export function rolloutRows(forecast: RolloutForecast): readonly (readonly [string, string])[] {
  const { hosts, never, unknown, version, warnings } = forecast;
  return [
    ...strategyRows(forecast),
    ["done", doneText(forecast)],
    ...unknown.map((why) => ["unknown", printable(why)] as const),
    ...troubleRows(forecast),
    ...helpRows(forecast),
    ...interruptionRows(forecast),
    ...(version === "" ? [] : [["bad release", badText(forecast)] as const]),
    ...failureRows(forecast),
    ["waits for", waitsText(forecast)],
    ...forecast.remarks.map((remark) => ["", printable(remark)] as const),
    ["down", downText(forecast)],
    ...downtimeRows(forecast),
    ...never.map(
      ({ hosts: names, why }) =>
        [
          "never",
          `${names.length === hosts ? "all hosts" : namesText(names, NAMES_MAX)}: ${printable(why)}`,
        ] as const,
    ),
    ...forecast.limits.map(({ holds, isUnknown, limit }) => {
      const result = holds ? "holds" : isUnknown ? "UNKNOWN" : "BROKEN";
      const lacksMembers = limit.kind === "quorum" && forecast.quorum === null;
      const why = lacksMembers ? `, because ${NO_MEMBERS}` : "";
      return ["limits", `${limitText(limit)}: ${result}${why}`] as const;
    }),
    ...warnings.map((what) => ["warning", printable(what)] as const),
    ...(forecast.pods === 0 ? [["drains", NO_PODS] as const] : []),
    ...assumptionRows(forecast),
    ...forecast.leftOut.map((what) => ["left out", printable(what)] as const),
  ];
}

function assumptionRows({ assumptions }: RolloutForecast): (readonly [string, string])[] {
  const listed = (isMeasured: boolean): string =>
    assumptions
      .filter(({ measured }) => (measured !== undefined) === isMeasured)
      .map(({ value, what }) => `${what} ${value}`)
      .join(", ");
  const assumed = ["assumed", listed(false) || "nothing"] as const;
  const [fewest] = assumptions
    .flatMap(({ measured }) => measured ?? [])
    .sort((a, b) => a.samples - b.samples);
  if (fewest === undefined) return [assumed];
  const origin = `${counted(fewest.samples, "sample")} in ${printable(fewest.source)}`;
  return [["measured", `${listed(true)} (${origin})`], assumed];
}

function strategyRows({ impliedDriver }: RolloutForecast): (readonly [string, string])[] {
  if (impliedDriver === undefined) return [];
  const { keys, otherwise } = impliedDriver;
  const reason =
    keys.length === 0 ? "the inventory is its log" : `of the policy's ${keys.join(", ")}`;
  const why = `driver: this predicts orrery rollout, because ${reason}`;
  const advice = `to plan without the driver, set reboot.strategy to ${otherwise}`;
  return [["strategy", why], ...(otherwise === null ? [] : [["", advice] as const])];
}

function doneText(forecast: RolloutForecast): string {
  const { all, done, half, horizon, hosts, missing, start, unfinishedPpm, windows, without } =
    forecast;
  if (done === hosts)
    return forecast.unknown.length > 0 ? "no host needs it" : "all hosts run it already";
  if (missing.low >= hosts - done) return "no host ever gets it";
  const when = `${timesText(all)} on ${dateText(start + all.middle)}`;
  const updated = `${rangeText(updatedOf(forecast), String)} of ${counted(hosts - done, "host")}`;
  const parts = [
    ...(half.middle >= horizon ? [] : [`half of the hosts after ${spanText(half.middle)}`]),
    unfinishedPpm === 0
      ? `all after ${when}`
      : all.middle === 0
        ? updated
        : `${updated} after ${when}`,
  ];
  if (windows !== null) parts.push(counted(windows.middle, "reboot window"));
  if (done > 0) parts.push(`${done} had it before`);
  const costly = without
    .filter((other) => unfinishedPpm === 0 && other.all < 0.8 * all.middle)
    .map((other) => `without ${RULES[other.rule]} ${spanText(other.all)}`);
  return [parts.join(", "), ...costly].join("; ");
}

/** Hosts that get the release during the rollout. */
export function updatedOf({ done, hosts, missing }: RolloutForecast): Range {
  const all = hosts - done;
  return { low: all - missing.high, middle: all - missing.middle, high: all - missing.low };
}

function failureRows({ failures }: RolloutForecast): (readonly [string, string])[] {
  if (failures === null) return [];
  const { haltedPpm, hosts } = failures;
  const halted = haltedPpm === 0 ? "never halts" : `halts in ${percent(haltedPpm)} of the runs`;
  return [["fails on", `${rangeText(hosts, String)} hosts; the rollout ${halted}`]];
}

/** Writes the day of an instant, in UTC. */
function dateText(micros: Micros): string {
  return new Date(micros / 1_000).toISOString().slice(0, 10);
}

function badText({ bad, without }: RolloutForecast): string {
  const { foundAfter, installed, running } = bad;
  const parts = [
    `if it takes ${spanText(foundAfter)} to notice one, it runs on ${rangeText(running, String)} of the hosts by then`,
  ];
  if (installed.middle > 0) parts.push(`and is installed on ${rangeText(installed, String)} more`);
  const other = without
    .filter((each) => each.running < running.middle / 2 || each.running > 2 * running.middle)
    .map((each) => `without ${RULES[each.rule]} ${each.running}`);
  return [parts.join(", "), ...other].join("; ");
}

function waitsText({ isRestart, waits }: RolloutForecast): string {
  const shown = waits.filter(({ ppm }) => ppm >= WAIT_PPM_MIN);
  const names = isRestart ? { ...WAITS, reboot: "restart" } : WAITS;
  const text = shown.map(({ ppm, wait }) => `${names[wait]} ${Math.round(ppm / 10_000)} %`);
  return text.length === 0 ? "nothing" : text.join(", ");
}

function downText({ away, quorum }: RolloutForecast): string {
  const parts = [`${rangeText(away.most, String)} at once`];
  const [worst] = away.zones.toSorted((a, b) => b.most.middle / b.hosts - a.most.middle / a.hosts);
  if (worst !== undefined && away.zones.length > 1 && worst.most.middle > 0) {
    const { hosts, most, zone } = worst;
    const share =
      most.middle === hosts ? "the whole of" : `${most.middle} of the ${hosts} hosts in`;
    parts.push(`including ${share} zone ${printable(zone)}`);
  }
  if (quorum === null) return parts.join(", ");
  const { lostPpm, marginZero } = quorum;
  const text =
    lostPpm === 0
      ? "etcd keeps its quorum"
      : `etcd loses its quorum in ${percent(lostPpm)} of the runs`;
  const margin =
    marginZero.middle > 0
      ? `; for ${spanText(marginZero.middle)}, the failure of one more member would stop etcd`
      : "";
  const { down } = quorum;
  const dead = down.length === 0 ? "" : `; members that are down already: ${namesText(down)}`;
  return `${parts.join(", ")}; ${text}${margin}${dead}`;
}

export function limitText(limit: Limit): string {
  switch (limit.kind) {
    case "done":
      return `done within ${spanText(limit.within)}`;
    case "exposed": {
      const most =
        "ppm" in limit ? `${percent(limit.ppm)} of the hosts` : counted(limit.hosts, "host");
      return `at most ${most} run a bad release`;
    }
    case "down":
      return `at most ${counted(limit.hosts, "host")} down at once`;
    case "outages":
      return limit.workloads === 0
        ? "every workload keeps a ready pod"
        : `at most ${counted(limit.workloads, "workload")} without a ready pod`;
    case "quorum":
      return "etcd keeps its quorum";
    default:
      return limit satisfies never;
  }
}

export function rangeText({ high, low, middle }: Range, write: (value: number) => string): string {
  const [from, text, to] = [write(low), write(middle), write(high)];
  return from === to ? text : `${text} (${from} to ${to})`;
}

/** Writes times in the unit of the middle one. */
export function timesText({ high, low, middle }: Range): string {
  const unit = unitOf(middle);
  const [from, text, to] = [low, middle, high].map((span) => inUnit(span, unit));
  return from === to ? `${text} ${unit.name}` : `${text} ${unit.name} (${from} to ${to})`;
}

interface Unit {
  readonly name: string;
  readonly word: string;
  readonly size: Micros;
}

function unitOf(span: Micros): Unit {
  if (span >= 2 * DAY) return { name: "d", word: "day", size: DAY };
  if (span >= 2 * HOUR) return { name: "h", word: "hour", size: HOUR };
  return span > 0 && span < MINUTE
    ? { name: "s", word: "second", size: SECOND }
    : { name: "min", word: "minute", size: MINUTE };
}

function inUnit(span: Micros, { size }: Unit): string {
  const value = span / size;
  if (size === DAY) return value.toFixed(1);
  return value % 1 === 0 || value >= 10 ? String(Math.round(value)) : value.toFixed(1);
}

/** Writes a forecast in one unit, so that it can be compared with its range: `38 min`, `5 h` or `17.0 d`. */
export function spanText(span: Micros): string {
  const unit = unitOf(span);
  return `${inUnit(span, unit)} ${unit.name}`;
}

/** Like `spanText`, with the unit written out. */
export function spanWords(span: Micros): string {
  const unit = unitOf(span);
  const value = inUnit(span, unit);
  return `${value} ${value === "1" ? unit.word : `${unit.word}s`}`;
}
