import { interned, remembered } from "../../../kernel/index.js";
import { goJson } from "../../../text/go/index.js";
import type { EtcdReply, Revision, V2Node, V2Request } from "../../etcd/index.js";
import type { RegistryReply } from "./grpc-calls.js";
import { type MachinePresence, machineJson } from "./machine-record.js";
import type { UnitReport } from "./unit-report.js";
import { KNOWN_MAX, parseObject, textOf } from "./value.js";

/**
 * fleet's keys and values in etcd (package registry), as requests and as parsers of the replies.
 * `prefix` is the root without a trailing slash. TTLs are whole seconds.
 */

/** Key not found. */
const NOT_FOUND = 100;
/** Key already exists. */
const EXISTS = 105;

/** The keys that every pass reads. */
const directoriesOf = remembered(
  (prefix: string) => ({
    job: interned(`${prefix}/job`),
    unit: interned(`${prefix}/unit`),
    machines: interned(`${prefix}/machines`),
    states: interned(`${prefix}/states`),
  }),
  KNOWN_MAX,
);

/**
 * Reads `/job`: units, target states, schedule and heartbeats. The member answers from its own
 * store unless `quorum` is set.
 */
export function readJobs(prefix: string, quorum = false): V2Request {
  return list(directoriesOf(prefix).job, quorum);
}

/** Reads a directory recursively. fleet uses quorum reads only for unit files. */
function list(key: string, quorum: boolean): V2Request {
  return quorum
    ? { op: "get", key, recursive: true, sorted: true, quorum }
    : { op: "get", key, recursive: true, sorted: true };
}

/** Reads all unit files. These are fleet's only quorum reads. */
export function readUnitFiles(prefix: string): V2Request {
  return { op: "get", key: directoriesOf(prefix).unit, recursive: true, quorum: true };
}

/** Reads all machines. */
export function readMachines(prefix: string, quorum = false): V2Request {
  return list(directoriesOf(prefix).machines, quorum);
}

/** Reads one machine. */
export function readMachine(prefix: string, machine: string, quorum = false): V2Request {
  return list(`${prefix}/machines/${machine}`, quorum);
}

/**
 * Creates a unit file. Unit files are never overwritten; error 105 means that the file already
 * exists.
 */
export function createUnitFile(
  prefix: string,
  hash: string,
  text: string,
): V2Request & { readonly op: "put"; readonly value: string } {
  return {
    op: "put",
    key: `${prefix}/unit/${hash}`,
    value: goJson({ Raw: text }),
    prevExist: false,
  };
}

/** Writes the object of a unit, which names its file. */
export function writeJob(prefix: string, unit: string, hash: string): V2Request {
  const UnitHash = (hash.match(/../g) ?? []).map((byte) => Number.parseInt(byte, 16));
  return {
    op: "put",
    key: `${prefix}/job/${unit}/object`,
    value: goJson({ Name: unit, UnitHash }),
  };
}

/** Writes the target state of a unit. */
export function writeTargetState(prefix: string, unit: string, state: string): V2Request {
  return { op: "put", key: `${prefix}/job/${unit}/target-state`, value: state };
}

/**
 * Records that a unit ran and ended for the order whose target state was written at `order`. fleet
 * 1.0 has no such key.
 */
export function writeEnding(prefix: string, unit: string, order: Revision): V2Request {
  return { op: "put", key: `${prefix}/job/${unit}/ended`, value: String(order) };
}

/** Deletes a unit. */
export function deleteJob(prefix: string, unit: string): V2Request {
  return { op: "delete", key: `${prefix}/job/${unit}`, recursive: true };
}

/** Schedules a unit. Fails with 105 if it is already scheduled. */
export function schedule(prefix: string, unit: string, machine: string): V2Request {
  return { op: "put", key: `${prefix}/job/${unit}/target`, value: machine, prevExist: false };
}

/**
 * Unschedules a unit. Fails with 101 if it is scheduled to another machine. 100 counts as success.
 */
export function unschedule(prefix: string, unit: string, machine: string): V2Request {
  return { op: "delete", key: `${prefix}/job/${unit}/target`, prevValue: machine };
}

/** Records that `machine` runs the unit. */
export function heartbeat(prefix: string, unit: string, machine: string, ttl: number): V2Request {
  return { op: "put", key: `${prefix}/job/${unit}/job-state`, value: machine, ttl };
}

/**
 * Renews the heartbeat of `machine`. Fails with 100 or 101 if that machine has none. Watches don't
 * report renewals.
 */
export function renewHeartbeat(
  prefix: string,
  unit: string,
  machine: string,
  ttl: number,
): V2Request {
  const key = `${prefix}/job/${unit}/job-state`;
  return { op: "put", key, ttl, refresh: true, prevValue: machine };
}

/**
 * Deletes a unit's heartbeat.
 *
 * @param machine - only delete the heartbeat of this machine; fleet doesn't check that
 */
export function clearHeartbeat(prefix: string, unit: string, machine: string | null): V2Request {
  const key = `${prefix}/job/${unit}/job-state`;
  return machine === null ? { op: "delete", key } : { op: "delete", key, prevValue: machine };
}

/**
 * Writes a machine's record.
 *
 * @param exists - whether the key must already exist, must not exist, or must have the same value
 */
export function writeMachine(
  prefix: string,
  machine: MachinePresence,
  ttl: number,
  exists: boolean | "same",
): V2Request {
  const key = `${prefix}/machines/${machine.id}/object`;
  if (exists === "same") {
    const value = machineJson(machine);
    return { op: "put", key, value, ttl, prevValue: value };
  }
  return { op: "put", key, value: machineJson(machine), ttl, prevExist: exists };
}

/** Deletes a machine's record. */
export function deleteMachine(prefix: string, machine: string): V2Request {
  return { op: "delete", key: `${prefix}/machines/${machine}/object` };
}

/** Writes dynamic metadata. It outlives the machine's presence, and "" removes a static value. */
export function writeMachineMetadata(
  prefix: string,
  machine: string,
  key: string,
  value: string,
): V2Request {
  return { op: "put", key: `${prefix}/machines/${machine}/metadata/${key}`, value };
}

/**
 * The writes of SaveUnitState, in order: the old key, which all machines share, then the machine's
 * own key.
 */
export function saveUnitState(
  prefix: string,
  unit: string,
  machine: string,
  report: UnitReport,
  ttl: number,
): V2Request[] {
  const value = stateValue(machine, report);
  return [
    { op: "put", key: `${prefix}/state/${unit}`, value, ttl },
    { op: "put", key: `${prefix}/states/${unit}/${machine}`, value, ttl },
  ];
}

/** The last value of each report, because it is written again before its TTL ends. */
const stateValues = new WeakMap<UnitReport, { readonly machine: string; readonly value: string }>();

function stateValue(machine: string, report: UnitReport): string {
  const known = stateValues.get(report);
  if (known?.machine === machine) return known.value;
  const value = goJson({
    loadState: report.load,
    activeState: report.active,
    subState: report.sub,
    machineState: { ID: machine, PublicIP: "", Metadata: null, Capabilities: null, Version: "" },
    unitHash: report.hash,
  });
  stateValues.set(report, { machine, value });
  return value;
}

/**
 * The deletes of RemoveUnitState. fleet deletes the states of all machines.
 *
 * @param machine - delete only this machine's state; null for fleet's behaviour
 */
export function removeUnitState(prefix: string, unit: string, machine: string | null): V2Request[] {
  if (machine !== null) return [{ op: "delete", key: `${prefix}/states/${unit}/${machine}` }];
  return [
    { op: "delete", key: `${prefix}/state/${unit}` },
    { op: "delete", key: `${prefix}/states/${unit}`, recursive: true },
  ];
}

/** The engine version that fleet 1.0 writes and requires. */
export const ENGINE_VERSION = 1;

/** Reads the engine version. */
export function readEngineVersion(prefix: string): V2Request {
  return engineVersionRead(prefix);
}

// Every engine sends this request and the next one every few seconds.
const engineVersionRead = remembered(
  (prefix: string): V2Request => ({ op: "get", key: interned(`${prefix}/engine/version`) }),
  KNOWN_MAX,
);

/**
 * Writes the engine version.
 *
 * @param from - the version that was read; null if there was none
 */
export function writeEngineVersion(prefix: string, from: number | null): V2Request {
  const key = `${prefix}/engine/version`;
  const value = String(ENGINE_VERSION);
  if (from === null) return { op: "put", key, value, prevExist: false };
  return { op: "put", key, value, prevValue: String(from) };
}

/** The holder of the engine's lease, and the index of the write. */
export interface Lease {
  readonly machine: string;
  readonly version: number;
  readonly index: Revision;
}

/** Reads the lease. */
export function readLease(prefix: string): V2Request {
  return leaseRead(prefix);
}

const leaseRead = remembered(
  (prefix: string): V2Request => ({ op: "get", key: interned(`${prefix}/lease/engine-leader`) }),
  KNOWN_MAX,
);

/**
 * Takes, renews or steals the lease.
 *
 * @param index - of the lease to renew or steal; null to take a free one
 */
export function writeLease(
  prefix: string,
  machine: string,
  ttl: number,
  index: Revision | null,
): V2Request {
  const key = `${prefix}/lease/engine-leader`;
  const value = leaseValue(machine);
  if (index === null) return { op: "put", key, value, ttl, prevExist: false };
  return { op: "put", key, value, ttl, prevIndex: index };
}

const leaseValue = remembered(
  (machine: string) => goJson({ MachineID: machine, Version: ENGINE_VERSION }),
  KNOWN_MAX,
);

/** Releases the lease. */
export function releaseLease(prefix: string, index: Revision): V2Request {
  return { op: "delete", key: `${prefix}/lease/engine-leader`, prevIndex: index };
}

/** Parses the value of the lease. */
export function parseLease({ value = "", modifiedIndex }: V2Node): Lease {
  const { machine, version } = leaseIn(value);
  return { machine, version, index: modifiedIndex };
}

const leaseIn = remembered((value: string): Omit<Lease, "index"> => {
  const model = parseObject(value);
  if (model === null) return { machine: value, version: 0 };
  const version = typeof model.Version === "number" ? model.Version : 0;
  return { machine: textOf(model.MachineID), version };
}, KNOWN_MAX);

/**
 * A long poll on everything below `/job`.
 *
 * @param from - the first index to report; null for now
 */
export function watchJobs(prefix: string, from: Revision | null = null): V2Request {
  const key = directoriesOf(prefix).job;
  return from === null
    ? { op: "watch", key, recursive: true }
    : { op: "watch", key, recursive: true, waitIndex: from };
}

/** Deletes a unit file. Fails if the file was written again since `index`. */
export function deleteUnitFile(prefix: string, hash: string, index: Revision): V2Request {
  return { op: "delete", key: `${prefix}/unit/${hash}`, prevIndex: index };
}

/** Whether a change below `/job` can concern an agent. Heartbeats don't. */
export function isNews(key: string): boolean {
  return !key.endsWith("/job-state");
}

/** Whether an event wakes agents and engines: a write or delete of a schedule or a target state. */
export function isTrigger(key: string): boolean {
  return key.endsWith("/target") || key.endsWith("/target-state");
}

/** Whether the reply is etcd's "key not found". */
export function isNotFound(reply: RegistryReply): boolean {
  return !reply.ok && "errorCode" in reply && reply.errorCode === NOT_FOUND;
}

/** Whether the reply is etcd's "key already exists". */
export function isExisting(reply: EtcdReply): boolean {
  return !reply.ok && "errorCode" in reply && reply.errorCode === EXISTS;
}

/** The content of a job's directory, as far as it has been written. */
export interface JobDirectory {
  /** Value of `object`, or null. */
  object: string | null;
  /** Value of `target-state`, or "". */
  targetState: string;
}

/**
 * Reads a directory below `/job` into `into`. It runs for every unit in every pass of every host,
 * so it doesn't allocate.
 */
export function readJobDirectory(directory: V2Node, into: JobDirectory): void {
  into.object = null;
  into.targetState = "";
  const start = directory.key.length + 1;
  for (const { key, value } of directory.nodes ?? []) {
    if (value === undefined) continue;
    if (key.startsWith("object", start)) into.object = value;
    else if (key.startsWith("target-state", start)) into.targetState = value;
  }
}

/** The machine that a directory below `/job` is scheduled to, or null. */
export function readTarget(directory: V2Node): string | null {
  const start = directory.key.length + 1;
  for (const { key, value } of directory.nodes ?? []) {
    if (key.length === start + 6 && key.startsWith("target", start) && value) return value;
  }
  return null;
}

/** The machine with the last heartbeat for a unit, or "". Takes a directory below `/job`. */
export function readHeartbeat(directory: V2Node): string {
  const key = `${directory.key}/job-state`;
  return directory.nodes?.find((node) => node.key === key)?.value ?? "";
}

/** Reads all unit states of all machines, in the order of the member's reply. */
export function readUnitStates(prefix: string, quorum = false): V2Request {
  const key = directoriesOf(prefix).states;
  return quorum ? { op: "get", key, recursive: true, quorum } : { op: "get", key, recursive: true };
}

/** A unit's state as a machine has published it. */
export interface RegisteredState extends UnitReport {
  readonly unit: string;
  /** The machine whose key holds the state. */
  readonly reporter: string;
  /** The machine named in the value, or "". */
  readonly machine: string;
}

/** Parses a state in a key `/states/UNIT/MACHINE`. Null if it isn't fleet's JSON. */
export function parseUnitState({ key, value = "" }: V2Node): RegisteredState | null {
  const model = parseObject(value);
  if (model === null) return null;
  const [reporter = "", unit = ""] = key.split("/").reverse();
  const machine = model.machineState;
  const named = machine !== null && typeof machine === "object" && "ID" in machine;
  return {
    unit,
    reporter,
    machine: named ? textOf(machine.ID) : "",
    load: textOf(model.loadState),
    active: textOf(model.activeState),
    sub: textOf(model.subState),
    hash: textOf(model.unitHash),
  };
}

/** Parses a job's `object` into name and hash. Null if it isn't fleet's JSON. */
export function parseJobObject(
  value: string,
): { readonly name: string; readonly hash: string } | null {
  const model = parseObject(value);
  if (model === null || !Array.isArray(model.UnitHash) || model.UnitHash.length !== 20) return null;
  const hash = model.UnitHash.map((byte: unknown) => Number(byte).toString(16).padStart(2, "0"));
  return { name: textOf(model.Name), hash: hash.join("") };
}

/** The unit file's text in a value below `/unit`. Null if it isn't fleet's JSON. */
export function parseUnitValue(value: string): string | null {
  const model = parseObject(value);
  return model === null ? null : textOf(model.Raw);
}
