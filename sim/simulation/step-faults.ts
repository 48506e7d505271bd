/** Begins the faults that wait for a step of a host: those of a plan with `when`, and those of a nemesis. */
import type { HostFact } from "../../core/host/index.js";
import type { Micros, NodeIndex } from "../../core/kernel/index.js";
import { fieldsOf, formatDuration } from "../../core/view/index.js";
import { HostNemesis, hostsAway } from "../faults/index.js";
import type { Fault, FaultPlan, Trigger } from "../scenario/index.js";
import type { World } from "../world/index.js";
import type { FaultSchedule } from "./fault-schedule.js";

type Triggered = Fault & { readonly when: Trigger };

/**
 * Facts that are no target of a nemesis. Some exist only in a run that is logged, and the others repeat what another fact of their
 * step says, or are so many that they would take all of its faults.
 */
const UNAIMED = /^(?:host\.daemon-stepped|systemd\.job|raft\.(?!became-candidate|vote-cast))/;

/** The kind of a fact with its state, such as `update.status FINALIZING`. */
function nameOfFact(fact: HostFact): string {
  const { state, status, role, task, active, what } = fieldsOf(fact);
  const word = state ?? status ?? role ?? task ?? active ?? what;
  // Other words could not be written in a plan without quotes.
  return typeof word === "string" && /^[a-z_-]+$/i.test(word) ? `${fact.kind} ${word}` : fact.kind;
}

export class StepFaults {
  /** The faults of the nemesis, by ID. As a plan, they repeat the run without it. */
  readonly made = new Map<number, Fault>();
  /** The kinds of steps that a nemesis has seen, and how many of its faults came after each. */
  readonly strikes = new Map<string, number>();

  readonly #world: World;
  readonly #schedule: FaultSchedule;
  readonly #prepare: (at: Micros) => void;
  readonly #nemeses: readonly HostNemesis[];
  #waiting: readonly Triggered[];
  /** A shrunk plan must leave the end of a run as calm as the budget does. */
  readonly #waitsUntil: Micros;
  /** By host and kind of step, the time of the last such step. */
  readonly #lastSeen: Map<string, Micros>[];

  /** @param prepare - gets the time at which a fault will begin */
  constructor(
    world: World,
    { seed, plan }: { readonly seed: number; readonly plan: FaultPlan },
    schedule: FaultSchedule,
    prepare: (at: Micros) => void,
  ) {
    const { scenario } = world;
    this.#world = world;
    this.#schedule = schedule;
    this.#prepare = prepare;
    this.#nemeses = plan.faults.flatMap((fault) =>
      fault.kind === "nemesis" ? new HostNemesis(fault, scenario, seed, plan) : [],
    );
    this.#waiting = plan.faults.filter((fault): fault is Triggered => fault.when !== undefined);
    this.#waitsUntil = scenario.faults.kind === "budget" ? scenario.faults.budget.until : Infinity;
    this.#lastSeen = scenario.hosts.map(() => new Map());
  }

  /** Call it after each step of a host that has facts. */
  afterStep(node: NodeIndex, facts: readonly HostFact[]): void {
    const { at, scenario } = this.#world;
    const isDue = (fault: Triggered): boolean =>
      fault.at <= at &&
      hostsAway(scenario, fault).includes(node) &&
      facts.some((fact) => [fact.kind, nameOfFact(fact)].includes(fault.when.fact));
    if (this.#waiting.length > 0 && at < this.#waitsUntil) {
      const due = this.#waiting.filter(isDue);
      this.#waiting = this.#waiting.filter((fault) => !due.includes(fault));
      for (const fault of due) this.#begin(node, fault);
    }
    const nemesis = this.#nemeses.find(({ from, until }) => from <= at && at < until);
    if (nemesis !== undefined) this.#offer(nemesis, node, facts);
  }

  #offer(nemesis: HostNemesis, node: NodeIndex, all: readonly HostFact[]): void {
    const { at, hosts } = this.#world;
    const lastSeen = this.#lastSeen[node] as Map<string, Micros>;
    // A plan could not name the second such step within one µs.
    const facts = [
      ...new Set(all.filter(({ kind }) => !UNAIMED.test(kind)).map(nameOfFact)),
    ].filter((fact) => lastSeen.get(fact) !== at);
    const units = () =>
      [...(hosts[node]?.systemd.processes.values() ?? [])].map(({ unit }) => unit);
    const fault = nemesis.strikeAt({ node, at, facts, units }, this.#schedule.nextId);
    if (fault?.when !== undefined) {
      // It waits from as early as possible, so that it still finds its step when shrinking has dropped the faults before it.
      const since = (lastSeen.get(fault.when.fact) ?? nemesis.from - 1) + 1;
      this.made.set(fault.id, { ...fault, at: since });
      this.#begin(node, { ...fault, when: fault.when });
    }
    for (const fact of facts) {
      lastSeen.set(fact, at);
      this.strikes.set(fact, (this.strikes.get(fact) ?? 0) + (fault === null ? 0 : 1));
    }
  }

  #begin(node: NodeIndex, { when: { fact, wait }, ...fault }: Triggered): void {
    const at = this.#world.at + wait;
    const step = `${this.#world.name(node)}'s ${fact}`;
    this.#prepare(at);
    this.#schedule.add(
      { ...fault, at },
      wait === 0 ? step : `${step} and ${formatDuration(wait)} more`,
    );
  }
}
