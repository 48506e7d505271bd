import { basename } from "node:path";
import {
  LOG_VERSION,
  LogDecoder,
  type LogHeader,
  type LogRecord,
  parseJson,
} from "../../core/kernel/index.js";
import { fieldsOf } from "../../core/view/index.js";
import { measureTimes } from "../../sim/twin/index.js";
import { type LogStatus, logProblem } from "../files/orlog/index.js";
import { isObject } from "./field.js";
import { type Problems, START } from "./problems.js";
import { type Described, describedHosts } from "./records.js";
import type { HostRow, Rows } from "./rows.js";
import { type ScenarioHost, scenarioHosts } from "./scenario.js";
import type { ColumnChoice } from "./table/index.js";
import { watchedHosts } from "./watched-hosts.js";

/** Whether a text is a log of Orrery. */
export const isLog = (text: string): boolean => /^\{"orrery":\d/.test(text);

/**
 * Reads the hosts that exist at the end of a log: those of a run with the versions that they booted, those that `orrery drive` managed,
 * the machines of fleet that `orrery observe` saw in etcd, or else the hosts whose status it has.
 */
export function readLog(text: string, choice: ColumnChoice, problems: Problems): Rows {
  const decoder = new LogDecoder();
  let hosts: LogHosts | null = null;
  let header: LogHeader | null = null;
  const kinds = new Set<string>();
  let at = 0;
  for (const { line, end } of linesOf(text)) {
    const decoded = decoder.line(line);
    if (!decoded.ok && decoded.problem === "version") {
      const advice = "Read it with the version of Orrery that wrote it, or a newer one.";
      const expected = `format version ${LOG_VERSION} or older`;
      problems.refuse(START, "E_LOG_VERSION", decoded.detail, expected, advice);
      return { hosts: [], pods: [], budgets: [], leftOut: [] };
    }
    if (!decoded.ok) {
      refuseLog({ kind: "damaged", place: placeOf(decoder, at), detail: decoded.detail }, problems);
      return { hosts: [], pods: [], budgets: [], leftOut: [] };
    }
    if ("header" in decoded) {
      header = decoded.header;
      hosts = hostsOf(header, choice, problems);
    } else {
      kinds.add(decoded.record.kind);
      hosts?.apply(decoded.record);
    }
    at = end + 1;
  }
  if (!decoder.ended) {
    refuseLog({ kind: "truncated", place: placeOf(decoder, at), torn: text.length - at }, problems);
  }
  const rows = { hosts: hosts?.rows() ?? [], pods: [], budgets: [], leftOut: [] };
  const wasDriven = kinds.has("rollout.started");
  if (header === null || !(wasDriven || kinds.has("status.seen"))) return rows;
  const found =
    rows.hosts.length > 0 ? { hosts: rows.hosts, doubts: [] } : watchedHosts(recordsOf(text));
  const times = measureTimes(basename(problems.file), header, () => recordsOf(text));
  return { ...rows, hosts: found.hosts, recorded: { times, wasDriven, doubts: found.doubts } };
}

function* linesOf(text: string): Generator<{ readonly line: string; readonly end: number }> {
  let at = 0;
  for (let end = text.indexOf("\n"); end >= 0; end = text.indexOf("\n", at)) {
    // Lines are ASCII without control characters, so a changed line end is no damage.
    yield { line: text.slice(at, text[end - 1] === "\r" ? end - 1 : end), end };
    at = end + 1;
  }
}

/** Decodes an intact log again, because its records would take several times the memory of its text. */
function* recordsOf(text: string): Generator<LogRecord> {
  const decoder = new LogDecoder();
  for (const { line } of linesOf(text)) {
    const decoded = decoder.line(line);
    if (decoded.ok && "record" in decoded) yield decoded.record;
  }
}

const placeOf = (decoder: LogDecoder, offset: number) => ({ ...decoder.place, offset });

/** A damaged log is refused. One that ends early is read up to there. */
function refuseLog(status: LogStatus, problems: Problems): void {
  const problem = logProblem(problems.file, status);
  if (problem?.severity === "warning") problems.warnings.push(problem);
  else if (problem !== null) problems.errors.push(problem);
}

/** The hosts of a log, as its records change them. */
interface LogHosts {
  apply(record: LogRecord): void;
  rows(): HostRow[];
}

function hostsOf({ kind, origin }: LogHeader, choice: ColumnChoice, problems: Problems): LogHosts {
  if (kind === "run") return new RunHosts(origin.scenario);
  return new RecordedHosts(origin.machines, choice, problems);
}

class RunHosts implements LogHosts {
  readonly #zones: readonly string[];
  readonly #hosts = new Map<string, ScenarioHost>();

  constructor(scenario: unknown) {
    const { hosts, zones } = isObject(scenario) ? scenario : {};
    this.#zones = Array.isArray(zones) ? zones.map(String) : [];
    for (const host of Array.isArray(hosts) ? (hosts as readonly unknown[]) : []) {
      const known = hostInHeader(host);
      if (known !== null) this.#hosts.set(known.name, known);
    }
  }

  apply({ type, kind, host, data }: LogRecord): void {
    if (type !== "fact" || !isObject(data)) return;
    const known = this.#hosts.get(host);
    if (kind === "host.up" && known !== undefined) {
      this.#hosts.set(host, { ...known, present: true, osVersion: textOf(data.version) });
    } else if (kind === "operator.action") {
      for (const name of removedBy(data)) this.#hosts.delete(name);
    }
  }

  rows(): HostRow[] {
    const present = [...this.#hosts.values()].filter((host) => host.present);
    return scenarioHosts(present, this.#zones);
  }
}

/** The hosts that an operator removes for good. */
function removedBy(action: Readonly<Record<string, unknown>>): string[] {
  if (action.do === "replace-host") return [textOf(action.host)];
  return action.do === "terminate" && Array.isArray(action.hosts) ? action.hosts.map(textOf) : [];
}

function hostInHeader(host: unknown): ScenarioHost | null {
  if (!isObject(host) || typeof host.name !== "string") return null;
  return {
    name: host.name,
    zone: Number(host.zone),
    updateGroup: textOf(host.updateGroup),
    osVersion: textOf(host.osVersion),
    member: host.member === true,
    cloudConfig: typeof host.cloudConfig === "string" ? host.cloudConfig : undefined,
    oemConfig: textOf(host.oemConfig),
    present: host.present !== false,
    metadata: textsOf(host.metadata),
    labels: textsOf(host.labels),
  };
}

/** The key of a machine in fleet's registry. */
const MACHINE_KEY = /\/machines\/[0-9a-f]{32}\/object$/;

class RecordedHosts implements LogHosts {
  readonly #choice: ColumnChoice;
  readonly #problems: Problems;
  readonly #driven = new Set<string>();
  readonly #machines = new Map<string, Described>();

  constructor(machines: unknown, choice: ColumnChoice, problems: Problems) {
    this.#choice = choice;
    this.#problems = problems;
    for (const machine of Array.isArray(machines) ? (machines as readonly unknown[]) : []) {
      if (isObject(machine) && machine.machine === "link") this.#driven.add(textOf(machine.host));
    }
  }

  apply({ kind, data }: LogRecord): void {
    if (!isObject(data) || !MACHINE_KEY.test(textOf(data.key))) return;
    const key = textOf(data.key);
    if (kind === "observed.delete") this.#machines.delete(key);
    if (kind !== "observed.put") return;
    const machine = fieldsOf(parseJson(textOf(data.value)));
    const values = new Map(Object.entries(textsOf(machine.Metadata)));
    this.#machines.set(key, { name: textOf(machine.ID), values, spot: () => START });
  }

  rows(): HostRow[] {
    const driven = [...this.#driven].map((name) => ({
      name,
      values: new Map(),
      spot: () => START,
    }));
    const hosts = driven.length > 0 ? driven : [...this.#machines.values()];
    return [...describedHosts(hosts, this.#choice, this.#problems).hosts];
  }
}

const textOf = (value: unknown): string => (typeof value === "string" ? value : "");

function textsOf(value: unknown): Readonly<Record<string, string>> {
  if (!isObject(value)) return {};
  return Object.fromEntries(Object.entries(value).map(([key, text]) => [key, textOf(text)]));
}
