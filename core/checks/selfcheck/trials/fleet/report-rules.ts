import { type Micros, SECOND } from "../../../../kernel/index.js";
import { Difference } from "../difference.js";
import type { TrialHost, TrialWorld } from "./world.js";

/** An agent polls systemd every second, so it knows of a change after this time. */
const NOTICED_WITHIN: Micros = 1.5 * SECOND;

/** Rules for the states of units that agents write to the registry. */
export class ReportRules {
  readonly #world: TrialWorld;
  readonly #since: Micros;
  /** When a unit last changed, by unit and machine. */
  readonly #changedAt = new Map<string, Micros>();
  /** The states that were removed, by unit and machine. */
  readonly #removed = new Set<string>();
  /** The units that were loaded and have not been reported since, by unit and machine. */
  readonly #unreported = new Set<string>();

  constructor(world: TrialWorld) {
    this.#world = world;
    this.#since = world.now;
  }

  changed({ config }: TrialHost, unit: string): void {
    this.#changedAt.set(`${unit} ${config.machineId}`, this.#world.now);
  }

  loaded({ config }: TrialHost, unit: string): void {
    this.#unreported.add(`${unit} ${config.machineId}`);
  }

  /** An agent begins to write a state. It must be the latest one, even if the write has waited in a queue. */
  begun({ config, systemd }: TrialHost, unit: string, json: string): void {
    const changedAt = this.#changedAt.get(`${unit} ${config.machineId}`) ?? this.#since;
    const { activeState } = systemd.status(unit);
    if (this.#world.now - changedAt < NOTICED_WITHIN) return;
    if (json.includes(`"activeState":"${activeState}"`)) return;
    throw new Difference(`an agent reports an outdated state of ${unit}, which is ${activeState}`);
  }

  /** etcd has changed a state. With profile `fixed`, a removed state must not return unless its machine has the unit, or had it again. */
  written(unit: string, machine: string | undefined, op: "put" | "delete"): void {
    const key = `${unit} ${machine}`;
    if (op === "delete") {
      this.#removed.add(key);
      return;
    }
    const isFirst = this.#unreported.delete(key);
    if (this.#removed.delete(key) && !isFirst && this.#lacks(machine, unit)) {
      throw new Difference(`the state of ${unit} returns after its machine has removed it`);
    }
  }

  #lacks(machine: string | undefined, unit: string): boolean {
    const host = this.#world.hosts.find(({ config }) => config.machineId === machine);
    return host?.systemd.files.has(unit) === false;
  }
}
