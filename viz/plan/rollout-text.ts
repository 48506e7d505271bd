import { DAY, HOUR, MINUTE, type Micros } from "../../core/kernel/index.js";
import type { Limit, Range, RolloutForecast, Rule, Wait } from "../../core/plan/index.js";
import { counted, printable } from "../../core/view/index.js";

/** What hosts wait for, in a few words. */
export const WAITS: Readonly<Record<Wait, string>> = {
  check: "next check",
  wave: "wave",
  cap: "cap",
  "office-hours": "office hours",
  disabled: "disabled updates",
  install: "installation",
  window: "window",
  others: "other hosts",
  budget: "budget",
  reboot: "reboot",
};

const RULES: Readonly<Record<Rule, string>> = {
  window: "the window",
  waves: "the waves",
  throttle: "the throttle",
  cap: "the cap",
  "office-hours": "office hours",
  "safe-mode": "safe mode",
  lock: "the limit of reboots",
};

/** Waits below this share are left out. */
const WAIT_PPM_MIN = 5_000;

/** Writes a forecast for the terminal. The answer is first, then the evidence. */
export function rolloutText(forecast: RolloutForecast): string {
  const { hosts, policy, version } = forecast;
  const title = `${counted(hosts, "host")} to ${printable(version)}, ${printable(policy)}, ${counted(forecast.futures, "seed")}`;
  const rows = rolloutRows(forecast);
  const lines = rows.map(([name, text], i) => {
    const label = rows[i - 1]?.[0] === name ? "" : name;
    return `  ${label.padEnd(12)}${text}`;
  });
  return [title, ...lines].join("\n");
}

/** Returns the lines of the report, each with its name. Remarks on the line above have none. */
export function rolloutRows(forecast: RolloutForecast): readonly (readonly [string, string])[] {
  const { hosts, never } = forecast;
  return [
    ["done", doneText(forecast)],
    ["bad release", badText(forecast)],
    ["waits for", waitsText(forecast)],
    ...forecast.remarks.map((remark) => ["", printable(remark)] as const),
    ["down", downText(forecast)],
    ...never.map(
      ({ hosts: names, why }) =>
        ["never", `${namesText(names, hosts)}: ${printable(why)}`] as const,
    ),
    ...forecast.limits.map(
      ({ holds, limit }) =>
        ["limits", `${limitText(limit)}: ${holds ? "holds" : "BROKEN"}`] as const,
    ),
    ["assumed", forecast.assumptions.map(({ value, what }) => `${what} ${value}`).join(", ")],
    ...forecast.leftOut.map((what) => ["left out", printable(what)] as const),
  ];
}

function doneText({
  all,
  done,
  half,
  hosts,
  missing,
  start,
  unfinishedPpm,
  windows,
  without,
}: RolloutForecast): string {
  if (done === hosts) return "all hosts run it already";
  if (missing.low >= hosts - done) return "no host ever gets it";
  const parts = [
    `half ${spanText(half.middle)}, all ${timesText(all)} on ${dateText(start + all.middle)}`,
  ];
  if (windows !== null) parts.push(counted(windows.middle, "window"));
  if (done > 0) parts.push(`${done} before`);
  if (unfinishedPpm > 0) parts.push(`without ${rangeText(missing, String)} hosts`);
  const costly = without
    .filter((other) => other.all < 0.8 * all.middle)
    .map((other) => `without ${RULES[other.rule]} ${spanText(other.all)}`);
  return [parts.join(", "), ...costly].join("; ");
}

/** Writes the day of an instant, in UTC. */
function dateText(micros: Micros): string {
  return new Date(micros / 1_000).toISOString().slice(0, 10);
}

function badText({ bad, without }: RolloutForecast): string {
  const { foundAfter, installed, running } = bad;
  const parts = [`found after ${spanText(foundAfter)}: ${rangeText(running, String)} hosts run it`];
  if (installed.middle > 0) parts.push(`${rangeText(installed, String)} more have it installed`);
  const other = without
    .filter((each) => each.running < running.middle / 2 || each.running > 2 * running.middle)
    .map((each) => `without ${RULES[each.rule]} ${each.running}`);
  return [parts.join(", "), ...other].join("; ");
}

function waitsText({ waits }: RolloutForecast): string {
  const shown = waits.filter(({ ppm }) => ppm >= WAIT_PPM_MIN);
  const text = shown.map(({ ppm, wait }) => `${WAITS[wait]} ${Math.round(ppm / 10_000)} %`);
  return text.length === 0 ? "nothing" : text.join(", ");
}

function downText({ away, quorum }: RolloutForecast): string {
  const parts = [`${rangeText(away.most, String)} at once`];
  const [worst] = [...away.zones].sort((a, b) => b.most.middle / b.hosts - a.most.middle / a.hosts);
  if (worst !== undefined && away.zones.length > 1 && worst.most.middle > 0) {
    parts.push(`${worst.most.middle} of ${worst.hosts} in zone ${printable(worst.zone)}`);
  }
  if (quorum === null) return parts.join(", ");
  const { lostPpm, marginZero } = quorum;
  const text =
    lostPpm === 0
      ? "etcd keeps quorum"
      : `etcd loses its quorum in ${percent(lostPpm)} of the futures`;
  const margin = marginZero.middle > 0 ? `, margin 0 for ${spanText(marginZero.middle)}` : "";
  return `${parts.join(", ")}; ${text}${margin}`;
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
    case "quorum":
      return "etcd keeps its quorum";
    default:
      return limit satisfies never;
  }
}

export function percent(ppm: number): string {
  return `${ppm < 100_000 ? Number((ppm / 10_000).toPrecision(2)) : Math.round(ppm / 10_000)} %`;
}

/** Names in the terminal. The JSON output has all of them. */
const NAMES_MAX = 12;

function namesText(names: readonly string[], hosts: number): string {
  if (names.length === hosts) return "all hosts";
  const shown = names.slice(0, NAMES_MAX).map(printable).join(", ");
  return names.length > NAMES_MAX ? `${shown} and ${names.length - NAMES_MAX} more` : shown;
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
  readonly size: Micros;
}

function unitOf(span: Micros): Unit {
  if (span >= 2 * DAY) return { name: "d", size: DAY };
  return span >= 2 * HOUR ? { name: "h", size: HOUR } : { name: "min", size: MINUTE };
}

function inUnit(span: Micros, { size }: Unit): string {
  const value = span / size;
  if (size === DAY) return value.toFixed(1);
  return value % 1 === 0 || value >= 10 ? String(Math.round(value)) : value.toFixed(1);
}

/** Writes a time span in its largest unit, such as `38 min`, `5 h` or `17.0 d`. */
export function spanText(span: Micros): string {
  const unit = unitOf(span);
  return `${inUnit(span, unit)} ${unit.name}`;
}
