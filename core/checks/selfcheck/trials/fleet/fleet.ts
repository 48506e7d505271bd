import {
  type Bugs,
  createGenerator,
  type Generator,
  MILLISECOND,
  type Micros,
  nextBelow,
  nextBetween,
  pick,
  SECOND,
} from "../../../../kernel/index.js";
import {
  FLEET_DEFAULTS,
  type FleetBug,
  type FleetConfig,
  type FleetctlCommand,
  type FleetFact,
  fleetctl,
  writeMachineMetadata,
} from "../../../../models/fleet/index.js";
import { type Registry, registryIn } from "../../checks/index.js";
import { Difference, differenceIn } from "../difference.js";
import { TrialRules } from "./rules.js";
import { checkRenewed, checkSettled } from "./settled.js";
import { drawFile, IDS, NAMES } from "./units.js";
import { type TrialHost, TrialWorld } from "./world.js";

/** Runs draw their trial of a whole fleet from this many seeds. Any seed must hold. */
export const FLEET_TRIALS = 1_000_000;

/** How long operators are active and everything can fail. */
const TROUBLE: Micros = 40 * SECOND;
/** Longer than fleet needs to recover. The last part of it must be quiet. */
const RECOVERY: Micros = 55 * SECOND;
const QUIET: Micros = 10 * SECOND;

/** How connections fail. */
const LINKS = ["cut", "unheard", "lossy", "lossy", "lossy", "lossy"] as const;

const COMMANDS: readonly FleetctlCommand[] = [
  "start",
  "start",
  "start",
  "start",
  "load",
  "stop",
  "unload",
  "destroy",
  "submit",
];

/** The state of a unit after each command; null if it is gone. */
const STATES: Readonly<Record<FleetctlCommand, string | null>> = {
  submit: "inactive",
  load: "loaded",
  start: "launched",
  stop: "loaded",
  unload: "inactive",
  destroy: null,
};
/** The commands that create a unit if there is none. */
const CREATING: ReadonlySet<FleetctlCommand> = new Set(["submit", "load", "start"]);

/**
 * Lets a few machines run fleet while operators give commands, connections fail, and processes and machines stop. After
 * some time without trouble, nothing may be left to do. Returns the first difference from that; null if there is none.
 */
export function tryFleet(seed: number, plantedBugs?: Bugs<FleetBug>): string | null {
  return differenceIn(() => new FleetTrial(createGenerator(seed, "fleet"), plantedBugs).run());
}

/** The rules while nothing happens: fleet doesn't do anything either. */
class QuietRules extends TrialRules {
  override told(_host: TrialHost, { kind }: FleetFact): void {
    throw new Difference(`${kind} although nothing has happened for a minute`);
  }
}

class FleetTrial {
  readonly #g: Generator;
  readonly #world: TrialWorld;
  readonly #config: FleetConfig;
  /** Units that have ended by themselves, and have not been stopped since. */
  readonly #ended = new Set<string>();

  constructor(g: Generator, plantedBugs: Bugs<FleetBug> | undefined) {
    this.#g = g;
    this.#config = {
      ...FLEET_DEFAULTS,
      machineId: "",
      profile: pick(g, ["faithful", "fixed"]),
      agentTtl: pick(g, [5, 8]) * SECOND,
      engineReconcileInterval: pick(g, [1, 2]) * SECOND,
      ...(plantedBugs === undefined ? {} : { plantedBugs }),
    };
    const configs = IDS.slice(0, 2 + nextBelow(g, 2)).map((machineId) => {
      const metadata = { disk: pick(g, ["ssd", "hdd"]), zone: pick(g, ["a", "b"]) };
      return { ...this.#config, machineId, metadata };
    });
    this.#world = new TrialWorld(g, configs, Math.floor(this.#config.agentTtl / 3));
  }

  run(): void {
    const world = this.#world;
    world.observer = new TrialRules(world);
    for (const host of world.hosts) world.later(this.#upTo(2 * SECOND), () => world.start(host));
    for (const name of NAMES) {
      if (nextBelow(this.#g, 3) > 0) world.later(SECOND, () => this.#command("start", name));
    }
    for (let at = 3 * SECOND; at < TROUBLE; at += this.#upTo(2 * SECOND)) {
      world.later(at, () => this.#act());
    }
    world.run(TROUBLE + RECOVERY - QUIET);
    world.observer = new QuietRules(world);
    const before = this.#look();
    while (world.now < TROUBLE + RECOVERY) {
      world.run(world.now + SECOND);
      checkRenewed(before, this.#look());
    }
  }

  #look(): Registry {
    const registry = registryIn(this.#world.store);
    if (registry === null) throw new Difference("fleet has never written to the registry");
    checkSettled(this.#world, registry, this.#ended);
    return registry;
  }

  #upTo(limit: Micros): Micros {
    return nextBetween(this.#g, 10 * MILLISECOND, limit);
  }

  #act(): void {
    const g = this.#g;
    const world = this.#world;
    const host = pick(g, world.hosts);
    switch (nextBelow(g, 14)) {
      case 0:
        world.disturb(host, pick(g, LINKS), this.#upTo(9 * SECOND));
        return;
      case 1: {
        const link = pick(g, LINKS);
        const duration = this.#upTo(9 * SECOND);
        for (const each of world.hosts) world.disturb(each, link, duration);
        return;
      }
      case 2:
        world.stop(host, "SIGTERM");
        this.#startAgain(host, 10 * SECOND);
        return;
      case 3:
        world.stop(host, "SIGKILL");
        this.#startAgain(host, 2 * SECOND);
        return;
      case 4:
        world.losePower(host);
        this.#startAgain(host, 9 * SECOND);
        return;
      case 5:
        this.#end(host, pick(g, NAMES));
        return;
      case 6: {
        const [key, value] = pick(g, ["disk=ssd", "disk=hdd", "zone=a", "zone=b"]).split("=");
        const { keyPrefix, machineId } = host.config;
        world.etcd(writeMachineMetadata(keyPrefix, machineId, key ?? "", value ?? ""));
        return;
      }
      case 7:
        this.#replaceFile(pick(g, [...host.systemd.running().keys(), pick(g, NAMES)]));
        return;
      default:
        this.#command(pick(g, COMMANDS), pick(g, NAMES));
    }
  }

  #end(host: TrialHost, unit: string): void {
    if (host.systemd.end(unit)) this.#ended.add(unit);
  }

  #startAgain(host: TrialHost, limit: Micros): void {
    const start = () => {
      // systemd starts fleetd only when the old process has ended.
      if (host.runs) this.#world.later(SECOND, start);
      else this.#world.start(host);
    };
    this.#world.later(this.#upTo(limit), start);
  }

  #command(command: FleetctlCommand, unit: string): void {
    // A start doesn't change a unit that is launched already.
    if (command !== "submit" && command !== "start") this.#ended.delete(unit);
    const { keyPrefix, profile } = this.#config;
    const session = fleetctl(keyPrefix, command, unit, drawFile(this.#g, unit), profile);
    const before = this.#stateOf(unit);
    const output = this.#world.converse(session);
    const isMissing = before === null && !CREATING.has(command);
    const expected = isMissing
      ? null
      : command === "submit" && before !== null
        ? before
        : STATES[command];
    const after = this.#stateOf(unit);
    // A heartbeat can outlive its unit, and is destroyed too.
    const isDenied = command === "destroy" ? isMissing : output.includes("does not exist");
    if (after !== expected || isDenied !== isMissing) {
      throw new Difference(`fleetctl ${command} ${unit}: ${output}, and it is ${after}`);
    }
  }

  /** The target state of a unit; null if it doesn't exist. */
  #stateOf(unit: string): string | null {
    return registryIn(this.#world.store)?.units.get(unit)?.targetState ?? null;
  }

  #replaceFile(unit: string): void {
    this.#ended.delete(unit);
    this.#world.replaceFile(unit, drawFile(this.#g, unit), "launched");
  }
}
