import {
  combinePlugins,
  FactMonitor,
  type InvariantName,
  type Violation,
} from "../../core/checks/cluster/index.js";
import type { FoldRecord } from "../../core/view/index.js";
import type { Scenario } from "../scenario/index.js";
import { peersOf, pluginsOf } from "../simulation/index.js";

/** The run, as its invariants need it. */
export interface CheckedWorld {
  readonly scenario: Scenario;
  readonly at: number;
  statesOf(program: string): unknown[];
  record(host: string, kind: string, data: unknown, cause: number | null): number;
}

/** Checks the invariants of plugins, and that no daemon throws. Most runs never need the view that this takes. */
export class DaemonInvariants {
  readonly violations: Violation[] = [];
  readonly #world: CheckedWorld;
  #monitor: FactMonitor | null = null;
  #seq = -1;

  constructor(world: CheckedWorld) {
    this.#world = world;
    if (pluginsOf(world.scenario).some(({ invariants }) => invariants !== undefined))
      this.#monitor = this.#createMonitor();
  }

  /** Whether `observe` needs a fact of this kind. */
  reads(kind: string): boolean {
    return (
      kind === "host.daemon-threw" || (this.#monitor !== null && kind !== "invariant.violated")
    );
  }

  observe(record: FoldRecord): void {
    this.#seq = record.seq;
    this.#monitor ??= this.#createMonitor();
    this.#monitor.observe(record);
  }

  /** Records only the first violation of an invariant by the same hosts. */
  violate(invariant: string, detail: string, names: readonly string[], seq = this.#seq): void {
    const { scenario, at } = this.#world;
    const hosts = names.map((name) => scenario.hosts.findIndex((host) => host.name === name));
    const isKnown = this.violations.some(
      (each) => each.invariant === invariant && each.hosts.join() === hosts.join(),
    );
    if (isKnown || scenario.skipInvariants?.includes(invariant)) return;
    this.violations.push({ invariant: invariant as InvariantName, detail, hosts, at, seq });
    const data = { invariant, detail, hosts: names };
    this.#world.record("", "invariant.violated", data, seq < 0 ? null : seq);
  }

  #createMonitor(): FactMonitor {
    const { scenario } = this.#world;
    const { invariants } = combinePlugins(pluginsOf(scenario), [], {
      peersOf: (program) => peersOf(scenario, program),
      statesOf: (program) => this.#world.statesOf(program),
      steps: "counted",
    });
    return new FactMonitor(
      { orrery: 1, kind: "run", origin: { scenario } },
      { more: invariants, violate: (name, detail, hosts) => this.violate(name, detail, hosts) },
    );
  }
}
