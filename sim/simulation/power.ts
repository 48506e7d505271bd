import type { NodeIndex } from "../../core/kernel/index.js";

/**
 * The power supply of the hosts. A host has power if its switch, which operators control, is on and no
 * outage affects it. Outages are faults and may overlap.
 */
export class PowerSupply {
  readonly #switchedOn: Uint8Array;
  readonly #outages: Int32Array;

  constructor(hosts: number) {
    this.#switchedOn = new Uint8Array(hosts);
    this.#outages = new Int32Array(hosts);
  }

  /** Turns a host's switch on or off. */
  turn(node: NodeIndex, on: boolean): void {
    this.#switchedOn[node] = on ? 1 : 0;
  }

  beginOutage(node: NodeIndex): void {
    this.#outages[node] = (this.#outages[node] as number) + 1;
  }

  endOutage(node: NodeIndex): void {
    this.#outages[node] = (this.#outages[node] as number) - 1;
  }

  isOn(node: NodeIndex): boolean {
    return this.#switchedOn[node] === 1;
  }

  /** Whether a host has power. */
  hasPower(node: NodeIndex): boolean {
    return this.isOn(node) && this.#outages[node] === 0;
  }
}
