import { goJson } from "../../../text/go/index.js";
import type { V2Node, V2Request } from "../../etcd/index.js";
import { parseUnit, type UnitFile } from "../unit/index.js";
import type { JobState } from "./job-state.js";
import { parseMachine, publicIpOf } from "./machine-record.js";
import {
  isNotFound,
  type JobDirectory,
  parseJobObject,
  parseUnitState,
  parseUnitValue,
  type RegisteredState,
  readHeartbeat,
  readJobDirectory,
  readJobs,
  readTarget,
  readUnitFiles,
  readUnitStates,
} from "./registry.js";
import type { RegistryRead } from "./session.js";
import { baseName } from "./value.js";

/** etcd did not reply, or returned something unexpected. The API reports an internal error. */
export const BROKEN = "broken";

/** A unit with its schedule, as the API returns it. */
export interface ApiUnit extends Schedule {
  readonly name: string;
  readonly file: UnitFile;
  /** "" between two writes of its creation. */
  readonly desiredState: string;
}

/** A machine, as the API returns it. */
export interface ApiMachine {
  readonly id: string;
  readonly publicIp: string;
  readonly metadata: Readonly<Record<string, string>>;
}

/** Whether fleet's ParseJobState accepts the text. */
export function isJobState(text: string): text is JobState {
  return text === "inactive" || text === "loaded" || text === "launched";
}

/** The machine of a unit, and its state there. */
export interface Schedule {
  /** "" if the unit isn't scheduled. */
  readonly currentState: JobState | "";
  /** "" if the unit isn't scheduled. */
  readonly machine: string;
}

/** The schedule of a unit without a machine. */
export const NOWHERE: Schedule = { currentState: "", machine: "" };

/** A unit without its schedule. */
export type StoredUnit = Omit<ApiUnit, keyof Schedule>;

/** Reads one unit. Null if it doesn't exist, `BROKEN` if its file or target state is invalid. */
export function* etcdUnit(
  prefix: string,
  name: string,
): RegistryRead<StoredUnit | null | typeof BROKEN> {
  const job = yield readJob(prefix, name);
  if (!job.ok) return isNotFound(job) ? null : BROKEN;
  const directory: JobDirectory = { object: null, targetState: "" };
  readJobDirectory(job.node, directory);
  if (directory.object === null) return null;
  const model = parseJobObject(directory.object);
  if (model === null) return BROKEN;
  const stored = yield { op: "get", key: `${prefix}/unit/${model.hash}`, recursive: true };
  const file = stored.ok ? unitFileOf(stored.node) : null;
  const { targetState } = directory;
  if (file === null || (targetState !== "" && !isJobState(targetState))) return BROKEN;
  return { name: model.name, file, desiredState: targetState };
}

/** Reads the schedule of one unit. */
export function* etcdScheduledUnit(
  prefix: string,
  name: string,
): RegistryRead<Schedule | typeof BROKEN> {
  const job = yield readJob(prefix, name);
  if (!job.ok) return isNotFound(job) ? NOWHERE : BROKEN;
  const machine = readTarget(job.node) ?? "";
  let reported = false;
  if (machine !== "") {
    const state = yield { op: "get", key: `${prefix}/states/${name}/${machine}` };
    if (!state.ok && !isNotFound(state)) return BROKEN;
    if (state.ok && parseUnitState(state.node) === null) return BROKEN;
    reported = state.ok;
  }
  return { currentState: jobState(readHeartbeat(job.node), machine, reported), machine };
}

/** Derives the state of a job from its heartbeat and from the reports of its machine. */
function jobState(heartbeat: string, machine: string, reported: boolean): JobState {
  if (machine === "" || !reported) return "inactive";
  return heartbeat === machine ? "launched" : "loaded";
}

/** Reads all valid units, sorted by name. */
export function* etcdUnits(prefix: string): RegistryRead<StoredUnit[] | typeof BROKEN> {
  const jobs = yield readJobs(prefix);
  if (!jobs.ok) return isNotFound(jobs) ? [] : BROKEN;
  const stored = yield readUnitFiles(prefix);
  if (!stored.ok) return BROKEN;
  const files = new Map<string, UnitFile>();
  for (const node of stored.node.nodes ?? []) {
    const file = unitFileOf(node);
    if (file !== null) files.set(baseName(node.key), file);
  }
  const units: StoredUnit[] = [];
  const directory: JobDirectory = { object: null, targetState: "" };
  for (const node of jobs.node.nodes ?? []) {
    readJobDirectory(node, directory);
    const { object, targetState } = directory;
    const model = object === null ? null : parseJobObject(object);
    const file = model === null ? undefined : files.get(model.hash);
    if (model === null || file === undefined) continue;
    if (targetState !== "" && !isJobState(targetState)) continue;
    units.push({ name: model.name, file, desiredState: targetState });
  }
  return units;
}

/**
 * Reads the schedule by unit. Every directory below `/job` has an entry, including those of global
 * units.
 */
export function* etcdSchedule(prefix: string): RegistryRead<Map<string, Schedule> | typeof BROKEN> {
  const schedule = new Map<string, Schedule>();
  const jobs = yield readJobs(prefix);
  if (!jobs.ok) return isNotFound(jobs) ? schedule : BROKEN;
  const states = yield* etcdStates(prefix);
  if (states === BROKEN) return BROKEN;
  const reported = new Set(states.map(({ unit, reporter }) => `${unit} ${reporter}`));
  for (const node of jobs.node.nodes ?? []) {
    const name = baseName(node.key);
    const machine = readTarget(node) ?? "";
    const currentState = jobState(readHeartbeat(node), machine, reported.has(`${name} ${machine}`));
    schedule.set(name, { currentState, machine });
  }
  return schedule;
}

/** Reads all states that machines have reported, by unit and machine. */
export function* etcdStates(prefix: string): RegistryRead<RegisteredState[] | typeof BROKEN> {
  const read = yield readUnitStates(prefix);
  if (!read.ok) return isNotFound(read) ? [] : BROKEN;
  const states: RegisteredState[] = [];
  for (const directory of read.node.nodes ?? []) {
    for (const node of directory.nodes ?? []) {
      const state = parseUnitState(node);
      if (state !== null) states.push(state);
    }
  }
  const key = ({ unit, reporter }: RegisteredState) => `${unit}\u0000${reporter}`;
  return states.sort((left, right) => (key(left) < key(right) ? -1 : 1));
}

/** The machines whose presence has not expired. Null if the record of one isn't valid JSON. */
export function apiMachines(node: V2Node): ApiMachine[] | null {
  const machines: ApiMachine[] = [];
  for (const directory of node.nodes ?? []) {
    const machine = parseMachine(directory);
    if (machine === null) return null;
    const { id, metadata } = machine;
    if (id !== "") machines.push({ id, metadata, publicIp: publicIpOf(directory) });
  }
  return machines;
}

function readJob(prefix: string, name: string): V2Request {
  return { op: "get", key: `${prefix}/job/${name}`, recursive: true };
}

/** The unit file in a key below `/unit`. Null if it is invalid. */
export function unitFileOf(node: V2Node): UnitFile | null {
  const text = parseUnitValue(node.value ?? "");
  const parsed = text === null ? null : parseUnit(text);
  return parsed?.ok === true ? parsed.unit : null;
}

/** Formats a JSON object with its fields in this order, without empty ones. */
export function jsonFields(
  fields: readonly (readonly [name: string, value: string | readonly string[]])[],
): string {
  const present = fields.filter(([, value]) => value.length > 0);
  const texts = present.map(([name, value]) => {
    const json = typeof value === "string" ? goJson(value) : `[${value.join(",")}]`;
    return `${goJson(name)}:${json}`;
  });
  return `{${texts.join(",")}}`;
}
