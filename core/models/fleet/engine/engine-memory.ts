import type { FleetState, JobEntry } from "../process/index.js";
import { FLEET_FIXES, type FleetFixes } from "../profile.js";
import type { MachineState } from "../registry/index.js";
import type { EngineJob } from "../schedule/index.js";
import { type Engine, IncrementalEngine, wholeEngine } from "../schedule/index.js";
import type { Requirements } from "../unit/index.js";
import { emptyReadingMemory, type ReadingMemory } from "./reading-memory.js";

type Demands = (entry: JobEntry) => Requirements;

/**
 * Keeps data of the registry between the passes of an engine, so that a pass costs only what has
 * changed. It is not part of the state, because every reading contains the same information: `look`
 * brings the memory in line with the reading, whatever it held before, and the decisions don't
 * depend on it. Without it, the next pass is only slower.
 */
class EngineMemory {
  readonly reading = emptyReadingMemory();
  readonly #fixes: FleetFixes;
  readonly #engine: IncrementalEngine;
  #entries: readonly JobEntry[] = [];
  #machines: readonly MachineState[] = [];
  /** Number of units on each machine, as the registry has them. */
  readonly #targets = new Map<string, number>();

  constructor(fixes: FleetFixes) {
    this.#fixes = fixes;
    this.#engine = new IncrementalEngine(fixes);
  }

  /**
   * Returns false if two units have the same name or two machines the same ID. fleet never writes
   * that.
   */
  take(entries: readonly JobEntry[], machines: readonly MachineState[], demands: Demands): boolean {
    const taken = this.#takeUnits(entries, demands) && this.#takeMachines(machines);
    if (taken) [this.#entries, this.#machines] = [entries, machines];
    return taken;
  }

  get engine(): Engine {
    return this.#engine;
  }

  /** Machines that units are scheduled to. */
  targets(): Iterable<string> {
    return this.#targets.keys();
  }

  /** Compares the last reading with the new one, entry by entry. */
  #takeUnits(entries: readonly JobEntry[], demands: Demands): boolean {
    const before = this.#entries;
    let at = 0;
    let last: string | null = null;
    for (const entry of entries) {
      const { name } = entry;
      let old = before[at];
      while (old !== undefined && old.name !== name && old.name < name) {
        this.#drop(old);
        old = before[++at];
      }
      if (old?.name === name) {
        at++;
        if (old !== entry && !isSame(old, entry)) this.#put(old, entry, demands);
      } else {
        if (last !== null && name <= last) return false;
        this.#put(null, entry, demands);
      }
      last = name;
    }
    for (; at < before.length; at++) this.#drop(before[at] as JobEntry);
    return true;
  }

  #put(old: JobEntry | null, entry: JobEntry, demands: Demands): void {
    if (old !== null) this.#count(old.machine, -1);
    this.#count(entry.machine, 1);
    const unit = engineUnit(entry, demands(entry));
    if (isIgnoredGlobal(unit, this.#fixes))
      this.#engine.change({ kind: "drop-unit", name: unit.name });
    else this.#engine.change({ kind: "put-unit", unit });
  }

  #drop({ name, machine }: JobEntry): void {
    this.#count(machine, -1);
    this.#engine.change({ kind: "drop-unit", name });
  }

  #count(machine: string | null, by: number): void {
    if (machine === null) return;
    const units = (this.#targets.get(machine) ?? 0) + by;
    if (units === 0) this.#targets.delete(machine);
    else this.#targets.set(machine, units);
  }

  #takeMachines(machines: readonly MachineState[]): boolean {
    const before = this.#machines;
    let at = 0;
    let last: string | null = null;
    for (const machine of machines) {
      const { id } = machine;
      if (last !== null && id <= last) return false;
      last = id;
      let old = before[at];
      while (old !== undefined && old.id < id) {
        this.#engine.change({ kind: "drop-machine", id: old.id });
        old = before[++at];
      }
      if (old?.id === id) at++;
      else old = undefined;
      if (old === undefined || !sameMetadata(old, machine)) {
        this.#engine.change({ kind: "put-machine", machine });
      }
    }
    for (; at < before.length; at++) {
      this.#engine.change({ kind: "drop-machine", id: (before[at] as MachineState).id });
    }
    return true;
  }
}

/**
 * The memory of each engine, keyed by its part of the state. A copied state or an immer draft has
 * none and gets a new one. Only the duration of a pass depends on it; see `EngineMemory`.
 */
const memories = new WeakMap<object, EngineMemory>();

function memoryOf({ engine, config }: Pick<FleetState, "engine" | "config">): EngineMemory {
  const known = memories.get(engine);
  if (known !== undefined) return known;
  const memory = new EngineMemory(FLEET_FIXES[config.profile]);
  memories.set(engine, memory);
  return memory;
}

/** The memory of the engine's last reading of the registry. */
export function readingMemory(state: FleetState): ReadingMemory {
  return memoryOf(state).reading;
}

/** The part of the registry that a pass needs for its decisions. */
export interface RegistryView {
  readonly engine: Engine;
  /** IDs of machines that units are scheduled to, live or not. May contain duplicates. */
  targets(): Iterable<string>;
}

/**
 * The registry as a pass has read it.
 *
 * @param demands - returns the requirements of a unit; only called for changed units
 */
export function registryView({ engine, config }: FleetState, demands: Demands): RegistryView {
  const { entries } = engine.units;
  const memory = memoryOf({ engine, config });
  if (memory.take(entries, engine.machines, demands)) return memory;
  const fixes = FLEET_FIXES[config.profile];
  memories.delete(engine);
  const units = entries
    .map((entry) => engineUnit(entry, demands(entry)))
    .filter((unit) => !isIgnoredGlobal(unit, fixes));
  const cluster = {
    jobs: units.filter(({ requirements: { global } }) => !global),
    globals: units.filter(({ requirements: { global } }) => global),
    machines: engine.machines,
  };
  const targets = entries.flatMap(({ machine }) => machine ?? []);
  return { engine: wholeEngine(cluster, fixes), targets: () => targets };
}

/** Drops the memory of an engine that lost the lead or must read all requirements again. */
export function forgetRegistry({ engine }: FleetState): void {
  memories.delete(engine);
}

function engineUnit({ name, targetState, machine }: JobEntry, demands: Requirements): EngineJob {
  return { name, targetState, machine, requirements: demands };
}

/** `inactiveIsNowhere`: whether the engine ignores a global unit because it is inactive. */
function isIgnoredGlobal({ targetState, requirements }: EngineJob, fixes: FleetFixes): boolean {
  if (!fixes.inactiveIsNowhere || !requirements.global) return false;
  return targetState === "inactive" || targetState === "";
}

function isSame(old: JobEntry, entry: JobEntry): boolean {
  return (
    old.machine === entry.machine &&
    old.targetState === entry.targetState &&
    old.hash === entry.hash
  );
}

function sameMetadata({ metadata: old }: MachineState, { metadata }: MachineState): boolean {
  if (old === metadata) return true;
  const keys = Object.keys(metadata);
  return (
    keys.length === Object.keys(old).length &&
    keys.every((key) => Object.hasOwn(old, key) && old[key] === metadata[key])
  );
}
