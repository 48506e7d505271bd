import { SELF_CHECK_ADVICE } from "../../core/cluster/index.js";
import type { Micros } from "../../core/kernel/index.js";
import { counted, formatDuration, formatTime, printable } from "../../core/view/index.js";
import type { Report, ReportEvent, ReportFault, ReportLeader, ReportLoss } from "./data.js";

const WIDTH = 100;
/** Most rows of a table. The others are only counted; `--json` has them all. */
const ROWS_MAX = 24;

/** Options of `formatReport`. */
export interface TextOptions {
  /** Whether to use the colours of a terminal. */
  readonly colour: boolean;
}

type Tone = "good" | "bad" | "warn" | "dim" | "bold";
const CODES: Readonly<Record<Tone, string>> = {
  good: "32",
  bad: "1;31",
  warn: "33",
  dim: "2",
  bold: "1",
};

/** Formats a report as text with at most 100 columns. */
export function formatReport(report: Report, options: TextOptions): string {
  const tone = (text: string, as: Tone): string =>
    options.colour && text !== "" ? `\u001b[${CODES[as]}m${text}\u001b[0m` : text;
  const lines = [
    ...(report.cutShort === undefined ? [] : [tone(report.cutShort, "warn"), ""]),
    ...summary(report, tone),
    ...verdicts(report, tone),
    ...problems(report, tone),
    ...violations(report, tone),
    ...expectations(report, tone),
    ...leaders(report, tone),
    ...units(report, tone),
    ...hosts(report, tone),
    ...faults(report, tone),
    ...events("operator", "action", report.operations, tone),
    ...events("daemons", "fact", report.daemons ?? [], tone),
    ...tail(report),
  ];
  return `${lines.join("\n")}\n`;
}

type Toner = (text: string, as: Tone) => string;

function summary(report: Report, tone: Toner): string[] {
  const seed = report.seed === null ? "" : `, seed ${report.seed}`;
  const title = clip(printable(`${report.scenario}${seed}`), WIDTH);
  const real =
    report.wall === null ? "" : `, in ${formatDuration(report.wall)}${ratio(report.speed)}`;
  const events = report.events === null ? "" : `${count(report.events)} events, `;
  return [
    tone(title, "bold"),
    `${formatDuration(report.duration)}${report.log === "run" ? " simulated" : " recorded"}${real}; ` +
      `${events}${count(report.records)} records`,
  ];
}

function ratio(speed: number | null): string {
  if (speed === null) return "";
  const times = speed < 10_000 ? (speed / 1000).toFixed(1) : count(Math.round(speed / 1000));
  return ` (${times} times real time)`;
}

/** Losses before the others are only counted. */
const LOSSES_MAX = 8;

/** The two verdicts: how the cluster fared, and whether the run went as its scenario expected. */
function verdicts(report: Report, tone: Toner): string[] {
  const { state, losses } = report.cluster;
  const colours = { healthy: "good", recovered: "warn", unhealthy: "bad" } as const;
  const others = losses.length - LOSSES_MAX;
  return [
    "",
    `${tone("cluster", "bold")}   ${tone(state.toUpperCase(), colours[state])}`,
    ...losses.slice(0, LOSSES_MAX).flatMap((loss) => paragraph(`  ${lossText(loss)}`, 4)),
    ...(others > 0 ? [`  and ${count(others)} more (--json lists all)`] : []),
    ...(report.log === "run" ? [scenarioVerdict(report, tone)] : []),
  ];
}

function scenarioVerdict(report: Report, tone: Toner): string {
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
  const title = tone("scenario", "bold");
  if (all === 0 && report.verdict === "held") return `${title}  NO EXPECTATIONS  ${invariants}`;
  const [verdict, as] = SCENARIO_VERDICTS[report.verdict] ?? SCENARIO_VERDICTS.incomplete;
  return `${title}  ${tone(verdict, as)}  ${all === 0 ? "" : `${expected}, `}${invariants}`;
}

const SCENARIO_VERDICTS: Readonly<Record<string, readonly [string, Tone]>> & {
  readonly incomplete: readonly [string, Tone];
} = {
  held: ["AS EXPECTED", "good"],
  violated: ["NOT AS EXPECTED", "bad"],
  stopped: ["STOPPED", "warn"],
  incomplete: ["INCOMPLETE", "warn"],
};

function lossText({ what, name, times, duration, longest, since }: ReportLoss): string {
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
  const total = times === 1 ? "" : `, ${times} times, at most ${formatDuration(longest)}`;
  const end = since === null ? "" : `; since ${formatTime(since)}`;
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

function violations(report: Report, tone: Toner): string[] {
  if (report.violations.length === 0) return [];
  const lines = ["", `${tone("invariants", "bold")}  ${tone("violated", "bad")}`];
  for (const violation of report.violations.slice(0, ROWS_MAX)) {
    lines.push(...paragraph(`  ✗ ${violation.text}`, 4).map((line) => tone(line, "bad")));
    lines.push(...paragraph(`    ${where(violation)}`, 4));
  }
  const advice = report.isOrrerysFault === true ? paragraph(`  ${SELF_CHECK_ADVICE}`, 2) : [];
  return [...lines, ...rest(report.violations.length), ...advice];
}

function where(event: ReportEvent): string {
  const hosts = event.hosts.length > 0 ? event.hosts.join(", ") : event.host;
  return `at ${formatTime(event.at)}, #${event.seq}${hosts === "" ? "" : `, on ${printable(hosts)}`}`;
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

function leaders(report: Report, tone: Toner): string[] {
  if (report.reigns.length === 0) return [];
  const head = `${counted(report.elections, "election")}, without a leader for ${formatDuration(report.leaderless)}`;
  const rows = report.reigns.map((reign: ReportLeader) => [
    printable(reign.host),
    `term ${reign.term}`,
    formatTime(reign.from),
    until(reign.to),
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

function units(report: Report, tone: Toner): string[] {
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
    formatDuration(unit.downtime),
    String(unit.outages),
    formatDuration(unit.longestOutage),
    String(unit.moves),
    unit.firstActive === null ? "never" : formatTime(unit.firstActive),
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

function hosts(report: Report, tone: Toner): string[] {
  if (report.hosts.length === 0) return [];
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
    formatDuration(host.downtime),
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
  const head = [`${tone("hosts", "bold")}  ${printable(versions)}`, restarts].filter(
    (s) => s !== "",
  );
  return ["", ...paragraph(head.join("; "), 2), ...table(columns, rows, tone)];
}

function faults(report: Report, tone: Toner): string[] {
  if (report.faults.length === 0) return [];
  const rows = report.faults.map((fault: ReportFault) => [
    formatTime(fault.from),
    until(fault.to),
    formatDuration(fault.duration),
    fault.text,
  ]);
  const columns = [right("from"), right("to"), right("for"), left("fault")];
  return ["", `${tone("faults", "bold")}  ${report.faults.length}`, ...table(columns, rows, tone)];
}

function events(title: string, column: string, all: readonly ReportEvent[], tone: Toner): string[] {
  if (all.length === 0) return [];
  const rows = all.map((event) => [formatTime(event.at), `#${event.seq}`, event.text]);
  return ["", tone(title, "bold"), ...table([right("at"), right("seq"), left(column)], rows, tone)];
}

function tail(report: Report): string[] {
  const lines = [""];
  if (report.dropped > 0) {
    lines.push(
      `${count(report.dropped)} entries are missing in these lists because there were too many.`,
    );
  }
  if (report.sum !== null) lines.push(`log hash    ${printable(report.sum)}`);
  if (report.state !== null) lines.push(`state hash  ${printable(report.state)}`);
  if (report.replay !== null) lines.push(`replay      ${report.replay}`);
  return lines;
}

interface Column {
  readonly title: string;
  readonly align: "left" | "right";
}

function left(title: string): Column {
  return { title, align: "left" };
}

function right(title: string): Column {
  return { title, align: "right" };
}

/** Formats a table. The widest columns are shortened until a line fits. */
function table(columns: readonly Column[], all: readonly string[][], tone: Toner): string[] {
  const rows = all.slice(0, ROWS_MAX);
  const widths = columns.map((column, i) =>
    Math.max(column.title.length, ...rows.map((row) => row[i]?.length ?? 0)),
  );
  narrow(widths, columns);
  const line = (cells: readonly string[]): string =>
    `  ${columns
      .map((column, i) => {
        const cell = clip(cells[i] ?? "", widths[i] ?? 0);
        return column.align === "left"
          ? cell.padEnd(widths[i] ?? 0)
          : cell.padStart(widths[i] ?? 0);
      })
      .join("  ")}`.trimEnd();
  const titles = tone(line(columns.map((column) => column.title)), "dim");
  return [titles, ...rows.map(line), ...rest(all.length)];
}

function narrow(widths: number[], columns: readonly Column[]): void {
  const room = WIDTH - 2 * columns.length;
  for (;;) {
    const excess = widths.reduce((sum, width) => sum + width, 0) - room;
    if (excess <= 0) return;
    const widest = widths.indexOf(Math.max(...widths));
    const next = Math.max(4, (widths[widest] ?? 0) - excess);
    if (next === widths[widest]) return;
    widths[widest] = next;
  }
}

function rest(total: number): string[] {
  return total > ROWS_MAX ? [`  and ${count(total - ROWS_MAX)} more (--json lists all)`] : [];
}

function clip(text: string, width: number): string {
  return text.length <= width ? text : `${text.slice(0, Math.max(0, width - 1))}…`;
}

/** Breaks a text at spaces into lines of at most 100 columns, and indents those after the first. */
function paragraph(text: string, indent: number): string[] {
  const lines: string[] = [];
  let restText = text;
  while (restText.length > WIDTH) {
    const space = restText.lastIndexOf(" ", WIDTH);
    const cut = space > indent + 20 ? space : WIDTH;
    lines.push(restText.slice(0, cut));
    restText = " ".repeat(indent) + restText.slice(cut).trimStart();
  }
  return [...lines, restText];
}

function until(to: Micros | null): string {
  return to === null ? "end" : formatTime(to);
}

function count(value: number): string {
  return String(value).replace(/\B(?=(\d{3})+$)/g, ",");
}
