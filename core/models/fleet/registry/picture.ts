import type { EtcdReply } from "../../etcd/index.js";
import type { UnitFile } from "../unit/index.js";
import {
  type ApiMachine,
  type ApiUnit,
  apiMachines,
  BROKEN,
  etcdStates,
  isJobState,
  unitFileOf,
} from "./api-registry.js";
import type { MachineState } from "./machine.js";
import { hasGrpc } from "./machine-record.js";
import {
  isNotFound,
  type JobDirectory,
  parseJobObject,
  parseLease,
  type RegisteredState,
  readHeartbeat,
  readJobDirectory,
  readJobs,
  readLease,
  readMachines,
  readTarget,
  readUnitFiles,
} from "./registry.js";
import type { RegistryRead } from "./session.js";
import { baseName } from "./value.js";

/** Everything that the registry says about a fleet, as far as the reader can access it. */
export interface FleetPicture {
  /** Sorted by name. */
  readonly units: readonly PicturedUnit[];
  readonly machines: readonly PicturedMachine[];
  readonly engine: PicturedEngine;
}

/** The leading engine, which fleet's API doesn't show. */
export type PicturedEngine =
  | { readonly known: false }
  /** Null if no engine leads. */
  | {
      readonly known: true;
      readonly machine: string | null;
      /**
       * With `enable_grpc` the engine keeps the registry in memory, and etcd has only a part of it.
       */
      readonly grpc: boolean;
    };

/** A live machine. */
export interface PicturedMachine extends MachineState {
  readonly publicIp: string;
}

/** Why fleet cannot read a unit's record, and therefore doesn't see the unit. */
export type UnitDefect =
  /**
   * A directory without an object, which remains when a late heartbeat arrives for a destroyed
   * unit.
   */
  | "no-object"
  | "no-file"
  | "unknown-state"
  /** Read through the API, which gives no details. */
  | "unreadable";

/** A unit as the registry lists it. */
export interface PicturedUnit {
  readonly name: string;
  readonly defect: UnitDefect | null;
  /** Null if the registry has no readable file. */
  readonly file: UnitFile | null;
  /** As written. "" between two writes of a unit's creation; any text in a corrupt record. */
  readonly targetState: string;
  /** "" if the unit isn't scheduled. */
  readonly machine: string;
  readonly launched: boolean;
  /** The states that machines have reported. */
  readonly reports: readonly RegisteredState[];
}

/** Reads a picture directly from etcd. */
export function* readPicture(prefix: string): RegistryRead<FleetPicture | typeof BROKEN> {
  const jobs = yield readJobs(prefix);
  const stored = yield readUnitFiles(prefix);
  const states = yield* etcdStates(prefix);
  const present = yield readMachines(prefix);
  const lease = yield readLease(prefix);
  for (const reply of [jobs, stored, present, lease]) {
    if (!reply.ok && !isNotFound(reply)) return BROKEN;
  }
  const machines = present.ok ? apiMachines(present.node) : [];
  if (states === BROKEN || machines === null) return BROKEN;
  const files = new Map<string, UnitFile>();
  for (const node of (stored.ok ? stored.node.nodes : undefined) ?? []) {
    const file = unitFileOf(node);
    if (file !== null) files.set(baseName(node.key), file);
  }
  const units: PicturedUnit[] = [];
  const directory: JobDirectory = { object: null, targetState: "" };
  for (const node of (jobs.ok ? jobs.node.nodes : undefined) ?? []) {
    readJobDirectory(node, directory);
    const { object, targetState } = directory;
    const model = object === null ? null : parseJobObject(object);
    const name = model?.name ?? baseName(node.key);
    const file = model === null ? null : (files.get(model.hash) ?? null);
    const machine = readTarget(node) ?? "";
    units.push({
      name,
      defect: defectOf(object, file, targetState),
      file,
      targetState,
      machine,
      launched: machine !== "" && readHeartbeat(node) === machine,
      reports: states.filter(({ unit }) => unit === name),
    });
  }
  const machine = lease.ok ? parseLease(lease.node).machine : null;
  const engine = { known: true, machine, grpc: isGrpc(present, machine) } as const;
  return { units, machines, engine };
}

/** Whether the engine uses gRPC, or if its machine is gone, whether any machine does. */
function isGrpc(present: EtcdReply, leader: string | null): boolean {
  if (!present.ok || leader === null) return false;
  const directories = present.node.nodes ?? [];
  const own = directories.find(({ key, nodes }) => {
    return baseName(key) === leader && nodes?.some((node) => node.key.endsWith("/object"));
  });
  return own === undefined ? directories.some(hasGrpc) : hasGrpc(own);
}

function defectOf(
  object: string | null,
  file: UnitFile | null,
  targetState: string,
): UnitDefect | null {
  if (object === null) return "no-object";
  if (file === null) return "no-file";
  return targetState === "" || isJobState(targetState) ? null : "unknown-state";
}

/**
 * Builds a picture from the responses of fleet's API. It has no engine and no unreadable units.
 *
 * @param unreadable - names of units for which the API returns an internal error
 */
export function pictureOfApi(
  listed: readonly ApiUnit[],
  reports: readonly RegisteredState[],
  machines: readonly ApiMachine[],
  unreadable: readonly string[],
): FleetPicture {
  const ofUnit = (name: string) => reports.filter(({ unit }) => unit === name);
  const units = listed.map(
    ({ name, file, desiredState, currentState, machine }): PicturedUnit => ({
      name,
      defect: null,
      file,
      targetState: desiredState,
      machine,
      launched: currentState === "launched",
      reports: ofUnit(name),
    }),
  );
  const broken = unreadable.map(
    (name): PicturedUnit => ({
      name,
      defect: "unreadable",
      file: null,
      targetState: "",
      machine: "",
      launched: false,
      reports: ofUnit(name),
    }),
  );
  return { units: [...units, ...broken], machines, engine: { known: false } };
}
