import { type HostState, pendingStores } from "../../core/host/index.js";
import { type Generator, type NodeIndex, nextBelow } from "../../core/kernel/index.js";
import { pendingWrites } from "../../core/models/etcd/index.js";
import type { PowerSupply } from "./power.js";
import type { HostSteps } from "./steps.js";

/** The parts of a run that a change of power concerns. */
export interface SwitchParts {
  readonly power: PowerSupply;
  readonly steps: HostSteps;
  /** Decides which writes survive. */
  readonly draws: Generator;
  /** Drops what a host without power was doing. */
  readonly forget: (node: NodeIndex) => void;
}

/** Boots hosts that get power, and stops those that lose it. `Simulation` describes the arguments. */
export class PowerSwitches {
  readonly #hosts: readonly HostState[];
  readonly #parts: SwitchParts;
  /** The `loseUnsyncedPpm` of each host's last power loss. */
  readonly losses = new Map<NodeIndex, number | undefined>();

  constructor(hosts: readonly HostState[], parts: SwitchParts) {
    this.#hosts = hosts;
    this.#parts = parts;
  }

  on(node: NodeIndex): void {
    this.#parts.power.turn(node, true);
    this.#bringPower(node);
  }

  off(node: NodeIndex, loseUnsyncedPpm: number | undefined, diskLost: boolean): void {
    this.#parts.power.turn(node, false);
    this.#takePower(node, loseUnsyncedPpm, diskLost);
  }

  beginOutage(node: NodeIndex, loseUnsyncedPpm: number | undefined, diskLost: boolean): void {
    this.#parts.power.beginOutage(node);
    this.#takePower(node, loseUnsyncedPpm, diskLost);
  }

  endOutage(node: NodeIndex): void {
    this.#parts.power.endOutage(node);
    this.#bringPower(node);
  }

  isOn(node: NodeIndex): boolean {
    return this.#parts.power.isOn(node);
  }

  #bringPower(node: NodeIndex): void {
    if (this.#hosts[node]?.power !== "off" || !this.#parts.power.hasPower(node)) return;
    this.#parts.steps.step(node, { kind: "power-on" }, -1);
  }

  #takePower(node: NodeIndex, loseUnsyncedPpm: number | undefined, diskLost: boolean): void {
    const host = this.#hosts[node];
    if (host === undefined) return;
    if (host.power === "off" && !diskLost) {
      // The host may be between two boots.
      this.#parts.forget(node);
      return;
    }
    this.losses.set(node, loseUnsyncedPpm);
    const losesPpm = loseUnsyncedPpm ?? 1_000_000;
    const surviving = (pending: number): number => {
      let count = 0;
      while (count < pending && nextBelow(this.#parts.draws, 1_000_000) >= losesPpm) count++;
      return count;
    };
    const survivingWrites = surviving(host.member === null ? 0 : pendingWrites(host.member.disk));
    const stores = pendingStores(host);
    const ofStores = stores === 0 ? {} : { survivingStores: surviving(stores) };
    this.#parts.forget(node);
    this.#parts.steps.step(
      node,
      { kind: "power-loss", survivingWrites, ...ofStores, diskLost },
      -1,
    );
  }
}
