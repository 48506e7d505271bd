import type { HostState } from "../../../../host/index.js";
import { nameMatches, remembered } from "../../../../kernel/index.js";
import type { V2Store } from "../../../../models/etcd/index.js";

/**
 * fleet's registry as the most advanced etcd member has it, read without fleet's own code, so that a mistake
 * there doesn't mislead the check.
 */
export interface Registry {
  readonly units: ReadonlyMap<string, RegisteredUnit>;
  /** The live machines by ID. */
  readonly machines: ReadonlyMap<string, RegisteredMachine>;
  /** ID of the machine whose engine holds the lease, or null. */
  readonly leader: string | null;
  /** Index at which the lease was taken. Renewals keep it. 0 without a leader. */
  readonly leaseIndex: number;
  /** The units whose file is missing. `units` lacks them. */
  readonly withoutFile: readonly string[];
}

/** A machine whose presence has not expired. */
export interface RegisteredMachine {
  readonly id: string;
  readonly metadata: ReadonlyMap<string, string>;
  /** Index at which its presence was created. Heartbeats keep it. */
  readonly createdIndex: number;
}

/** A unit with its file. */
export interface RegisteredUnit {
  readonly name: string;
  readonly hash: string;
  readonly text: string;
  /** `inactive`, `loaded`, `launched`, or anything else that was written. */
  readonly targetState: string;
  /** The machine it is scheduled to, or null. */
  readonly machine: string | null;
  /** The machine with the last heartbeat, or null. Those of a global unit take turns, so it may be any of them. */
  readonly heartbeat: string | null;
  /** The active state that each machine has reported. */
  readonly reports: ReadonlyMap<string, string>;
  /** The sub state and the hash of the file that each machine has reported. */
  readonly details: ReadonlyMap<string, string>;
  readonly needs: Needs;
}

/** The options in a unit's section [X-Fleet]. */
export interface Needs {
  readonly machineId: string | null;
  /** Accepted values by key. */
  readonly metadata: ReadonlyMap<string, ReadonlySet<string>>;
  readonly peers: readonly string[];
  readonly conflicts: readonly string[];
  readonly replaces: readonly string[];
  readonly global: boolean;
}

const ROOT = ["_coreos.com", "fleet"];

type Tree = V2Store["root"];

/**
 * Reads the registry. Null if no etcd member runs, or if the hosts run members of several clusters.
 *
 * @param last - an earlier result. It is returned again if nothing has changed, or else its unchanged units are used.
 */
export function readRegistry(
  hosts: readonly HostState[],
  last: Registry | null = null,
): Registry | null {
  let store: V2Store | null = null;
  let cluster: string | null = null;
  let applied = -1;
  for (const { member } of hosts) {
    const run = member?.run ?? null;
    if (run === null) continue;
    if (cluster !== null && cluster !== run.clusterId) return null;
    cluster = run.clusterId;
    if (run.stores.applied.index <= applied) continue;
    applied = run.stores.applied.index;
    store = run.stores.v2;
  }
  return store === null ? null : registryIn(store, last);
}

/** The registry in a store. Null if fleet has never written there. */
export function registryIn(store: V2Store, last: Registry | null = null): Registry | null {
  const root = at(store.root, ...ROOT);
  if (root === undefined) return null;
  const machines = new Map<string, RegisteredMachine>();
  for (const [id, machine] of at(root, "machines")?.children ?? []) {
    const object = at(machine, "object");
    if (object === undefined) continue;
    const metadata = metadataOf(textOf(object), at(machine, "metadata"));
    machines.set(id, { id, metadata, createdIndex: object.shown.createdIndex });
  }
  const units = new Map<string, RegisteredUnit>();
  const withoutFile: string[] = [];
  for (const [name, job] of at(root, "job")?.children ?? []) {
    const unit = unitOf(root, name, job, last?.units.get(name));
    if (unit !== null) units.set(name, unit);
    else if (at(job, "object") !== undefined) withoutFile.push(name);
  }
  const lease = at(root, "lease", "engine-leader");
  const leader = lease === undefined ? null : holderOf(textOf(lease));
  const leaseIndex = lease?.shown.createdIndex ?? 0;
  const registry = { units, machines, leader, leaseIndex, withoutFile };
  return last !== null && isSame(last, registry) ? last : registry;
}

/** Whether nothing has changed. Unchanged units are the same objects. */
function isSame(last: Registry, registry: Registry): boolean {
  const { units, machines, leader, leaseIndex, withoutFile } = registry;
  if (last.leader !== leader || last.leaseIndex !== leaseIndex) return false;
  if (last.units.size !== units.size || last.machines.size !== machines.size) return false;
  if (last.withoutFile.length + withoutFile.length > 0) return false;
  const lastUnits = last.units.values();
  for (const unit of units.values()) if (lastUnits.next().value !== unit) return false;
  const lastMachines = last.machines.values();
  for (const { id, metadata, createdIndex } of machines.values()) {
    const before = lastMachines.next().value;
    if (before?.id !== id || before.createdIndex !== createdIndex) return false;
    if (before.metadata !== metadata) return false;
  }
  return true;
}

function unitOf(
  root: Tree,
  name: string,
  job: Tree,
  last: RegisteredUnit | undefined,
): RegisteredUnit | null {
  const object = at(job, "object");
  if (object === undefined) return null;
  const hash = hashOf(textOf(object));
  const file = hash === null ? undefined : at(root, "unit", hash);
  if (hash === null || file === undefined) return null;
  const text = rawOf(textOf(file));
  const targetState = textOf(at(job, "target-state"));
  const machine = textOf(at(job, "target")) || null;
  const heartbeat = textOf(at(job, "job-state")) || null;
  const states = at(root, "states", name)?.children ?? NO_STATES;
  if (
    last !== undefined &&
    last.hash === hash &&
    last.text === text &&
    last.targetState === targetState &&
    last.machine === machine &&
    (last.heartbeat === heartbeat || last.needs.global) &&
    hasStates(last, states)
  ) {
    return last;
  }
  const reports = new Map<string, string>();
  const details = new Map<string, string>();
  for (const [reporter, state] of states) {
    const json = textOf(state);
    reports.set(reporter, activeStateOf(json));
    details.set(reporter, detailsOf(json));
  }
  const needs = needsOf(name, text);
  return { name, hash, text, targetState, machine, heartbeat, reports, details, needs };
}

const NO_STATES: ReadonlyMap<string, Tree> = new Map();

/** Whether the machines report the same as before. A report that is written again moves to the end of the others. */
function hasStates(unit: RegisteredUnit, states: ReadonlyMap<string, Tree>): boolean {
  if (unit.reports.size !== states.size) return false;
  for (const [machine, state] of states) {
    const json = textOf(state);
    if (unit.reports.get(machine) !== activeStateOf(json)) return false;
    if (unit.details.get(machine) !== detailsOf(json)) return false;
  }
  return true;
}

function at(node: Tree, ...path: readonly string[]): Tree | undefined {
  let found: Tree | undefined = node;
  for (const name of path) found = found?.children?.get(name);
  return found;
}

function textOf(node: Tree | undefined): string {
  return node?.shown.value ?? "";
}

/** The fields of a JSON object, given as text or parsed. */
function fields(json: unknown): Record<string, unknown> {
  if (typeof json === "string") {
    try {
      return fields(JSON.parse(json));
    } catch {
      return {};
    }
  }
  return json !== null && typeof json === "object" ? { ...json } : {};
}

function texts([key, value]: [string, unknown]): [string, string] {
  return [key, String(value)];
}

// The registry mostly has the same texts as a second ago.
const KNOWN_MAX = 10_000;

const textField = (name: string) =>
  remembered((json: string) => String(fields(json)[name] ?? ""), KNOWN_MAX);
const activeStateOf = textField("activeState");
const detailsOf = remembered((json: string) => {
  const { subState, unitHash } = fields(json);
  return `${subState ?? ""} ${unitHash ?? ""}`;
}, KNOWN_MAX);
const holderOf = textField("MachineID");
const rawOf = textField("Raw");

/** The hash of a unit's file, in hexadecimal digits. */
const hashOf = remembered((json: string) => {
  const bytes = fields(json).UnitHash;
  if (!Array.isArray(bytes)) return null;
  return bytes.map((byte) => Number(byte).toString(16).padStart(2, "0")).join("");
}, KNOWN_MAX);

const initialMetadataOf = remembered(
  (json: string): ReadonlyMap<string, string> =>
    new Map(Object.entries(fields(fields(json).Metadata)).map(texts)),
  KNOWN_MAX,
);

/** The metadata that a machine registered with, and what was changed since then. */
function metadataOf(json: string, changes: Tree | undefined): ReadonlyMap<string, string> {
  const initial = initialMetadataOf(json);
  if (changes === undefined) return initial;
  const metadata = new Map(initial);
  for (const [key, value] of changes.children ?? []) {
    if (textOf(value) === "") metadata.delete(key);
    else metadata.set(key, textOf(value));
  }
  return metadata;
}

/** What the file of each unit needs, by the unit's name: specifiers in the file stand for parts of the name. */
const needsByName = remembered(
  (text: string) => remembered((name: string) => parseNeeds(name, text), KNOWN_MAX),
  KNOWN_MAX,
);

function needsOf(name: string, text: string): Needs {
  return needsByName(text)(name);
}

/** Parses the section [X-Fleet] as fleet's documentation describes it. */
export function parseNeeds(name: string, text: string): Needs {
  const options: [key: string, value: string][] = [];
  let section = "";
  for (const line of text.split("\n")) {
    const header = /^\[(.*)\]\s*$/.exec(line);
    if (header !== null) section = header[1] ?? "";
    const [, key = "", value = ""] = /^([^#;[=]+)=(.*)$/.exec(line) ?? [];
    if (section !== "X-Fleet" || key === "") continue;
    for (const part of partsOf(value.trim())) options.push([key.trim(), specified(part, name)]);
  }
  const valuesOf = (...keys: readonly string[]): string[] =>
    options.flatMap(([key, value]) => (keys.includes(key) ? [value] : []));
  const namesOf = (...keys: readonly string[]): string[] =>
    valuesOf(...keys).flatMap((value) => value.split(/\s+/).filter((part) => part !== ""));
  const metadata = new Map<string, Set<string>>();
  for (const pair of valuesOf("MachineMetadata", "X-ConditionMachineMetadata")) {
    const [key = "", value = "", ...more] = pair.split("=");
    if (key === "" || value === "" || more.length > 0) continue;
    metadata.set(key, (metadata.get(key) ?? new Set()).add(value));
  }
  const ids = ["MachineID", "X-ConditionMachineID", "X-ConditionMachineBootID"];
  return {
    machineId: ids.flatMap((key) => valuesOf(key).slice(0, 1))[0] ?? null,
    metadata,
    peers: namesOf("MachineOf", "X-ConditionMachineOf"),
    conflicts: namesOf("Conflicts", "X-Conflicts"),
    replaces: namesOf("Replaces"),
    global: /^(true|yes|1|on|t)$/i.test(valuesOf("Global").at(-1) ?? ""),
  };
}

/** `"a" "b"` are two values. */
function partsOf(value: string): string[] {
  return /^".*"$/.test(value)
    ? [...value.matchAll(/"([^"]*)"/g)].map(([, part = ""]) => part)
    : [value];
}

function specified(value: string, name: string): string {
  const stem = name.slice(0, name.lastIndexOf("."));
  const [prefix = "", ...instance] = stem.split("@");
  return value
    .replaceAll("%n", name)
    .replaceAll("%N", stem)
    .replaceAll("%p", prefix)
    .replaceAll("%i", instance.join("@"));
}

/** Whether one of the globs matches the name. */
export function listed(globs: readonly string[], name: string): boolean {
  return globs.some((glob) => nameMatches(glob, name));
}

/** Whether one of the units lists the other in Conflicts=. */
export function conflict(left: RegisteredUnit, right: RegisteredUnit): boolean {
  if (left.name === right.name) return false;
  return listed(left.needs.conflicts, right.name) || listed(right.needs.conflicts, left.name);
}

/** Whether one of the units lists the other in Replaces=. */
export function replacement(left: RegisteredUnit, right: RegisteredUnit): boolean {
  if (left.name === right.name) return false;
  return listed(left.needs.replaces, right.name) || listed(right.needs.replaces, left.name);
}

/** Whether a machine has the ID and the metadata that a unit requires. */
export function suits({ needs }: RegisteredUnit, { id, metadata }: RegisteredMachine): boolean {
  if (needs.machineId !== null && needs.machineId !== id && needs.machineId !== id.slice(0, 8)) {
    return false;
  }
  return [...needs.metadata].every(([key, values]) => values.has(metadata.get(key) ?? ""));
}
