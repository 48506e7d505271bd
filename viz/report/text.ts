import type { Micros } from "../../core/kernel/index.js";
import {
  counted,
  formatCount,
  formatDuration,
  formatTime,
  judgementText,
  listNames,
  printable,
} from "../../core/view/index.js";
import type { Report, ReportEvent, ReportFault, ReportLeader, ReportLoss } from "./data.js";
import {
  type Column,
  clip,
  left,
  paragraph,
  ROWS_MAX,
  rest,
  right,
  type TextOptions,
  type Tone,
  type Toner,
  table,
  tonerOf,
  WIDTH,
} from "./layout.js";
import { noteSubject } from "./notes.js";
import { quietSentences } from "./quiet.js";
import { serviceLines } from "./service.js";

type Time = (at: Micros) => string;

/** Formats a report as text with at most 100 columns. */
export function formatReport(report: Report, options: TextOptions): string {
  const tone = tonerOf(options);
  const { time = formatTime } = options;
  const lines = [
    ...(report.judgement === undefined ? [] : [judgementText(report.judgement)]),
    ...(report.cutShort === undefined ? [] : [tone(report.cutShort, "warn"), ""]),
    ...(report.answer === undefined ? [] : [...paragraph(`${printable(report.answer)}.`, 2), ""]),
    ...summary(report, tone),
    ...verdicts(report, tone, time),
    ...failure(report, time),
    ...problems(report, tone),
    ...notes(report, tone, time),
    ...violations(report, tone, time),
    ...expectations(report, tone),
    ...leaders(report, tone, time),
    ...units(report, tone, time),
    ...hosts(report, tone, options),
    ...faults(report, tone, time),
    ...events("operator", "action", report.operations, tone, time),
    ...events("daemons", "fact", report.daemons ?? [], tone, time),
    ...reportTail(report),
  ];
  return `${lines.join("\n")}\n`;
}

/** What a log is called. Real logs have no name, but their hosts have. */
export function titleOf({ hosts, log, scenario }: Report): string {
  if (log === "run" || scenario !== "import") return scenario;
  return hosts.length === 0 ? "Logs" : `Logs of ${listNames(hosts.map(({ host }) => host))}`;
}

/** The name of the run, and how long it took. */
export function summary(report: Report, tone: Toner, width = WIDTH): string[] {
  const seed = report.seed === null ? "" : `, seed ${report.seed}`;
  const title = clip(printable(`${titleOf(report)}${seed}`), width);
  const real =
    report.wall === null ? "" : `, in ${formatDuration(report.wall)}${ratio(report.speed)}`;
  const events = report.events === null ? "" : `${formatCount(report.events)} events, `;
  const { unobserved } = report;
  const gaps =
    unobserved === undefined ? "" : `, of which ${formatDuration(unobserved)} are unknown`;
  const time = `${formatDuration(report.duration)}${report.log === "run" ? " simulated" : " recorded"}${gaps}${real}`;
  const whole = `${time}; ${events}${formatCount(report.records)} records`;
  const quiet = quietSentences(report).flatMap((line) => paragraph(line, 4, width));
  return [tone(title, "bold"), whole.length > width ? time : whole, ...quiet];
}

function notes(report: Report, tone: Toner, time: Time): string[] {
  const lines = (report.notes ?? []).flatMap((note) => [
    ...paragraph(`  ${printable(noteSubject(note, time))}`, 2).map((line) => tone(line, "dim")),
    ...paragraph(`    ${printable(note.text)}`, 4),
  ]);
  return lines.length === 0 ? [] : ["", tone("notes", "bold"), ...lines];
}

function ratio(speed: number | null): string {
  if (speed === null) return "";
  const times = speed < 10_000 ? (speed / 1000).toFixed(1) : formatCount(Math.round(speed / 1000));
  return ` (${times} times real time)`;
}

/** Losses before the others are only counted. */
const LOSSES_MAX = 8;

/** The two verdicts: how the cluster fared, and whether the run went as its scenario expected. */
function verdicts(report: Report, tone: Toner, time: Time): string[] {
  const { service } = report;
  if (service !== undefined) {
    return [
      `from ${time(0)} to ${time(report.duration)}`,
      "",
      ...service.answers
        .slice(0, ROWS_MAX)
        .flatMap((answer) => paragraph(`${printable(answer)}.`, 2)),
      ...rest(service.answers.length),
      ...service.notKnown.flatMap((gap) => paragraph(`not known: ${gap}`, 2)),
      ...serviceLines(service, time, ROWS_MAX, tone),
    ];
  }
  const { losses, doubt } = report.cluster;
  const others = losses.length - LOSSES_MAX;
  return [
    "",
    healthVerdict(report, tone),
    ...(doubt === undefined ? [] : paragraph(`  ${printable(doubt)}`, 4)),
    ...losses.slice(0, LOSSES_MAX).flatMap((loss) => paragraph(`  ${lossText(loss, time)}`, 4)),
    ...(others > 0 ? [`  and ${formatCount(others)} more (--json lists all)`] : []),
    ...(report.log === "run" ? scenarioVerdict(report, tone, Number.POSITIVE_INFINITY) : []),
  ];
}

/** How the cluster fared. */
export function healthVerdict({ cluster: { state } }: Report, tone: Toner): string {
  const colours = {
    healthy: "good",
    recovered: "warn",
    recovering: "warn",
    unhealthy: "bad",
    unknown: "dim",
  } as const;
  return `${tone("cluster", "bold")}   ${tone(state.toUpperCase(), colours[state])}`;
}

/** Whether the run went as its scenario expected. */
export function scenarioVerdict(report: Report, tone: Toner, width: number): string[] {
  const { failure, hasOnlyServers, violations, expectations } = report;
  const property =
    failure === undefined
      ? []
      : [`${tone("property", "bold")}  ${tone("VIOLATED", "bad")}  ${printable(failure.property)}`];
  // "All invariants held" is about the simulated hosts, and would pass for a verdict on the user's programs.
  const isBesideThePoint =
    (failure !== undefined || hasOnlyServers === true) &&
    report.verdict === "held" &&
    violations.length + expectations.length === 0;
  return [...property, ...(isBesideThePoint ? [] : expectationVerdict(report, tone, width))];
}

/** The story of a violated property. */
function failure({ failure }: Report, time: Time): string[] {
  if (failure === undefined) return [];
  const rows = failure.steps.map(({ at, text }) => `  ${time(at)}  ${printable(text)}`);
  return [
    "",
    ...paragraph(printable(failure.sentence), 0),
    ...rows.flatMap((row) => paragraph(row, 15)),
  ];
}

function expectationVerdict(report: Report, tone: Toner, width: number): string[] {
  const failed = report.expectations.filter(({ met }) => !met).length;
  const all = report.expectations.length;
  const expected =
    failed === 0
      ? `${counted(all, "expectation")} met`
      : `${failed} of ${counted(all, "expectation")} failed`;
  const broken = report.violations.length;
  const skipped = printable(report.skippedInvariants?.join(", ") ?? "");
  const result =
    broken === 0
      ? `${skipped === "" ? "all" : "the checked"} invariants held`
      : `${counted(broken, "invariant")} violated`;
  const invariants = skipped === "" ? result : `${result}; not checked: ${skipped}`;
  const [verdict, as] =
    all === 0 && report.verdict === "held"
      ? (["NO EXPECTATIONS", null] as const)
      : (SCENARIO_VERDICTS[report.verdict] ?? SCENARIO_VERDICTS.incomplete);
  const head = `scenario  ${verdict}`;
  const toned = `${tone("scenario", "bold")}  ${as === null ? verdict : tone(verdict, as)}`;
  const text = `${head}  ${all === 0 ? "" : `${expected}, `}${invariants}`;
  return paragraph(text, 10, width).map((line) => line.replace(head, toned));
}

const SCENARIO_VERDICTS: Readonly<Record<string, readonly [string, Tone]>> & {
  readonly incomplete: readonly [string, Tone];
} = {
  held: ["AS EXPECTED", "good"],
  violated: ["NOT AS EXPECTED", "bad"],
  stopped: ["STOPPED", "warn"],
  incomplete: ["INCOMPLETE", "warn"],
};

function lossText(
  { what, name, times, duration, longest, since, text }: ReportLoss,
  time: Time,
): string {
  if (what === "other" || text !== undefined) return printable(text ?? name);
  const thing = {
    quorum: name === "" ? "etcd: no quorum" : `etcd (${name}): no quorum`,
    leader: "etcd: no leader",
    requests: "users: requests failed",
    clients: `clients of ${name}: errors or no reply`,
    lease: `${name}: its lease ran out`,
    unit: `${name}: down`,
  }[what];
  if (what === "lease") return printable(times === 1 ? thing : `${thing} ${times} times`);
  if (times === 0) return printable(what === "unit" ? `${name}: never ran` : `${thing} yet`);
  const total = times === 1 ? "" : ` in total (${times} times, at most ${formatDuration(longest)})`;
  const end = since === null ? "" : `; since ${time(since)}`;
  return printable(`${thing} for ${formatDuration(duration)}${total}${end}`);
}

function problems(report: Report, tone: Toner): string[] {
  if (report.problems.length === 0) return [];
  const lines = report.problems.slice(0, ROWS_MAX).flatMap(({ hosts, text }) => {
    const more = hosts.length > 4 ? ` and ${hosts.length - 4} more` : "";
    const where = hosts.length === 0 ? "" : `${hosts.slice(0, 4).join(", ")}${more}: `;
    return paragraph(`  ! ${printable(where + text)}`, 4).map((line) => tone(line, "warn"));
  });
  return ["", tone("problems", "bold"), ...lines, ...rest(report.problems.length)];
}

function violations(report: Report, tone: Toner, time: Time): string[] {
  if (report.violations.length === 0) return [];
  const lines = ["", `${tone("invariants", "bold")}  ${tone("violated", "bad")}`];
  for (const violation of report.violations.slice(0, ROWS_MAX)) {
    lines.push(...paragraph(`  ✗ ${violation.text}`, 4).map((line) => tone(line, "bad")));
    lines.push(...paragraph(`    ${where(violation, time)}`, 4));
  }
  return [...lines, ...rest(report.violations.length)];
}

function where(event: ReportEvent, time: Time): string {
  const hosts = event.hosts.length > 0 ? event.hosts.join(", ") : event.host;
  return `at ${time(event.at)}, #${event.seq}${hosts === "" ? "" : `, on ${printable(hosts)}`}`;
}

/** Logs contain texts such as `1 leaders by 60 s`. */
function singular(expectation: string): string {
  return expectation.replace(
    /^((?:at (?:least|most) )?1 (?:\w+ )?(?:leader|member|holder|host|key))s\b/,
    "$1",
  );
}

function expectations(report: Report, tone: Toner): string[] {
  if (report.expectations.length === 0) return [];
  const lines = ["", tone("expectations", "bold")];
  for (const expectation of report.expectations.slice(0, ROWS_MAX)) {
    const sign = expectation.met ? "✓" : "✗";
    const text = paragraph(`  ${sign} ${singular(expectation.text)}`, 4);
    lines.push(...text.map((line) => (expectation.met ? line : tone(line, "bad"))));
  }
  return [...lines, ...rest(report.expectations.length)];
}

function leaders(report: Report, tone: Toner, time: Time): string[] {
  if (report.reigns.length === 0) return [];
  const gaps =
    report.leaderless === 0 ? "" : `, without a leader for ${formatDuration(report.leaderless)}`;
  const head = `${counted(report.elections, "election")}${gaps}`;
  const rows = report.reigns.map((reign: ReportLeader) => [
    printable(reign.host),
    `term ${reign.term}`,
    time(reign.from),
    until(reign.to, time),
    formatDuration(reign.duration),
  ]);
  const columns: Column[] = [
    left("leader"),
    left("term"),
    right("from"),
    right("to"),
    right("for"),
  ];
  return ["", `${tone("leaders", "bold")}  ${head}`, ...table(columns, rows, tone)];
}

function units(report: Report, tone: Toner, time: Time): string[] {
  if (report.units.length === 0) return [];
  const rows = report.units.map((unit) => [
    printable(unit.unit),
    unit.activeOn.length > 0
      ? printable(unit.activeOn.join(" "))
      : unit.wanted
        ? unit.completed
          ? "completed"
          : "nowhere"
        : "stopped",
    lost(unit.downtime),
    String(unit.outages),
    lost(unit.longestOutage),
    String(unit.moves),
    unit.firstActive === null ? "never" : time(unit.firstActive),
  ]);
  const columns = [
    left("unit"),
    left("active on"),
    right("down"),
    right("outages"),
    right("longest"),
    right("moves"),
    right("first active"),
  ];
  return ["", tone("units", "bold"), ...table(columns, rows, tone)];
}

function hosts(report: Report, tone: Toner, options: TextOptions): string[] {
  const hidesOs =
    options.hidesOs === true || report.hasOnlyServers === true || report.hasOnlyDaemons === true;
  // The recording of a daemon does not know when its host has booted.
  if (report.hosts.length === 0 || (report.hasOnlyDaemons && report.log !== "run")) return [];
  const versions = report.versions.map(({ version, hosts: n }) => `${n} on ${version}`).join(", ");
  const restarts = `${counted(report.reboots, "reboot")}, ${counted(report.crashes, "crash", "crashes")}`;
  const rows = report.hosts.map((host) => [
    printable(host.host),
    printable(host.zone),
    host.power,
    printable(host.version) + (host.staged === "" ? "" : ` (next ${printable(host.staged)})`),
    printable(host.slot),
    host.role === "none" ? "" : host.role,
    String(host.boots),
    lost(host.downtime),
  ]);
  const columns = [
    left("host"),
    left("zone"),
    left("is"),
    left("OS"),
    left("slot"),
    left("etcd"),
    right("boots"),
    right("down"),
  ];
  const head = [hidesOs ? "" : printable(versions), restarts].filter(Boolean).join("; ");
  const hasEtcd = report.hosts.some(({ role }) => role !== "none");
  const [OS, SLOT, ETCD] = [3, 4, 5];
  const hidden = [...(hidesOs ? [OS, SLOT] : []), ...(hasEtcd ? [] : [ETCD])];
  const shown = <Cell>(row: Cell[]): Cell[] => row.filter((_, i) => !hidden.includes(i));
  const lines = table(shown(columns), rows.map(shown), tone);
  return ["", ...paragraph(`${tone("hosts", "bold")}  ${head}`, 2), ...lines];
}

function faults(report: Report, tone: Toner, time: Time): string[] {
  if (report.faults.length === 0) return [];
  const rows = report.faults.map((fault: ReportFault) => [
    time(fault.from),
    until(fault.to, time),
    formatDuration(fault.duration),
    `#${printable(fault.id)} ${fault.sentence}`,
  ]);
  const columns = [right("from"), right("to"), right("for"), left("fault")];
  return ["", `${tone("faults", "bold")}  ${report.faults.length}`, ...table(columns, rows, tone)];
}

function events(
  title: string,
  column: string,
  all: readonly ReportEvent[],
  tone: Toner,
  time: Time,
): string[] {
  if (all.length === 0) return [];
  const rows = all.map((event) => [time(event.at), `#${event.seq}`, event.sentence ?? event.text]);
  return ["", tone(title, "bold"), ...table([right("at"), right("seq"), left(column)], rows, tone)];
}

/** The hashes, and how to replay the log. */
export function reportTail(report: Report): string[] {
  const lines = [""];
  if (report.dropped > 0) {
    lines.push(
      `${formatCount(report.dropped)} entries are missing in these lists because there were too many.`,
    );
  }
  if (report.sum !== null) lines.push(`log hash    ${printable(report.sum)}`);
  if (report.state !== null) lines.push(`state hash  ${printable(report.state)}`);
  if (report.replay !== null) lines.push(`replay      ${report.replay}`);
  return lines;
}

function lost(time: Micros): string {
  return time === 0 ? "-" : formatDuration(time);
}

function until(to: Micros | null, time: Time): string {
  return to === null ? "end" : time(to);
}
