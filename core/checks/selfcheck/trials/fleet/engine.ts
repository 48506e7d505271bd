import {
  type Bugs,
  createGenerator,
  type Generator,
  nextBelow,
  permutation,
  pick,
} from "../../../../kernel/index.js";
import {
  type ClusterState,
  type EngineChange,
  type EngineJob,
  type EngineTask,
  FLEET_FIXES,
  type FleetBug,
  IncrementalEngine,
  listedOrder,
  orderCounts,
  passOrder,
  type Requirements,
  reconcilePass,
} from "../../../../models/fleet/index.js";
import { Difference, differenceIn } from "../difference.js";
import { checkAgents, checkPass } from "./pass.js";

/** Changes of the registry in one trial. */
const TURNS = 40;

/** Two of them have the same short ID. */
const IDS = ["aaaaaaaa1", "aaaaaaaa2", "bbbbbbbb1", "cccccccc1"];
const NAMES = ["a", "b", "c", "d", "e", "f", "g", "h"];
const DISKS = ["1", "2", "3"];

/**
 * Gives the engine of a fleetd one change of the registry after the other, and lets it decide. It must decide as it
 * would with a look at the whole registry, and leave nothing undone. Returns the first difference; null if there is none.
 */
export function tryEngine(seed: number, plantedBugs?: Bugs<FleetBug>): string | null {
  return differenceIn(() => {
    const g = createGenerator(seed, "fleet-engine");
    const profile = FLEET_FIXES[pick(g, ["faithful", "fixed"] as const)];
    const fixes = plantedBugs === undefined ? profile : { ...profile, plantedBugs };
    const engine = new IncrementalEngine(fixes);
    const registry = new Registry();
    for (let turn = 0; turn < TURNS; turn++) {
      for (const change of registry.change(g)) engine.change(change);
      const cluster = registry.cluster();
      const order = passOrder(orderCounts(cluster).map((count) => permutation(g, count)));
      const inOrder = nextBelow(g, 2) === 0;
      const tasks = reconcilePass(cluster, inOrder ? listedOrder(cluster) : order, fixes);
      const decided = engine.decide(inOrder ? null : order);
      if (JSON.stringify(decided) !== JSON.stringify(tasks)) {
        throw new Difference(`the engine decides ${show(decided)} instead of ${show(tasks)}`);
      }
      checkPass(cluster, tasks);
      checkAgents(cluster);
      registry.tasks = tasks;
    }
  });
}

function show(tasks: readonly EngineTask[]): string {
  if (tasks.length === 0) return "nothing";
  return tasks.map(({ type, unit, machine }) => `${type} ${unit} ${machine}`).join(", ");
}

class Registry {
  readonly #units = new Map<string, EngineJob>();
  readonly #machines = new Map<string, ClusterState["machines"][number]>();
  /** What the engine has decided last. */
  tasks: readonly EngineTask[] = [];

  /** Draws some changes, or carries out the tasks of the engine. */
  change(g: Generator): EngineChange[] {
    if (this.tasks.length > 0 && nextBelow(g, 3) > 0) return this.#carryOut(g);
    const changes: EngineChange[] = [];
    for (let i = 0; i <= nextBelow(g, 3); i++) changes.push(this.#draw(g));
    return changes;
  }

  #draw(g: Generator): EngineChange {
    const name = pick(g, NAMES);
    const id = pick(g, IDS);
    switch (nextBelow(g, 10)) {
      case 0:
        this.#units.delete(name);
        return { kind: "drop-unit", name };
      case 1:
        this.#machines.delete(id);
        return { kind: "drop-machine", id };
      case 2:
      case 3:
      case 4: {
        const machine = { id, metadata: { disk: pick(g, DISKS) } };
        this.#machines.set(id, machine);
        return { kind: "put-machine", machine };
      }
      default:
        return this.#put({
          name,
          targetState: pick(g, ["launched", "launched", "launched", "loaded", "inactive"]),
          machine: this.#units.get(name)?.machine ?? null,
          requirements: drawRequirements(g),
        });
    }
  }

  #put(unit: EngineJob): EngineChange {
    this.#units.set(unit.name, unit);
    return { kind: "put-unit", unit };
  }

  /** Some tasks fail. */
  #carryOut(g: Generator): EngineChange[] {
    return this.tasks.flatMap(({ type, unit: name, machine }) => {
      const unit = this.#units.get(name);
      const expected = type === "UnscheduleUnit" ? machine : null;
      if (unit === undefined || unit.machine !== expected || nextBelow(g, 8) === 0) return [];
      return this.#put({ ...unit, machine: type === "UnscheduleUnit" ? null : machine });
    });
  }

  cluster(): ClusterState {
    const units = [...this.#units.values()].sort((one, other) => (one.name < other.name ? -1 : 1));
    return {
      jobs: units.filter(({ requirements }) => !requirements.global),
      globals: units.filter(({ requirements }) => requirements.global),
      machines: [...this.#machines.values()].sort((one, other) => (one.id < other.id ? -1 : 1)),
    };
  }
}

function drawRequirements(g: Generator): Requirements {
  const none: Requirements = {
    requiredTarget: null,
    metadata: [],
    peers: [],
    conflicts: [],
    replaces: [],
    global: false,
  };
  switch (nextBelow(g, 8)) {
    case 0:
      return { ...none, requiredTarget: pick(g, ["aaaaaaaa", "aaaaaaaa2", "bbbbbbbb"]) };
    case 1: {
      const values = DISKS.filter(() => nextBelow(g, 2) === 0);
      return { ...none, metadata: [{ key: "disk", values: values.length > 0 ? values : ["1"] }] };
    }
    case 2:
      return { ...none, peers: [pick(g, NAMES)] };
    case 3:
    case 4:
      return { ...none, conflicts: [pick(g, [...NAMES, "[a-c]", "?"])] };
    case 5:
      return { ...none, replaces: [pick(g, NAMES)] };
    case 6:
      return { ...none, global: nextBelow(g, 2) === 0 };
    default:
      return none;
  }
}
