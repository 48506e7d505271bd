import { type Micros, nameMatches } from "../../../core/kernel/index.js";
import { factFields, fieldsOf } from "../../../core/view/index.js";
import { DaemonWorld } from "../../daemons/index.js";
import { hasMovingOutage, requestedGlobs, wantedFaults } from "../../faults/index.js";
import { type Fault, faultRow } from "../../scenario/index.js";
import { isFaultOfTest, type Run, Simulation } from "../../simulation/index.js";
import type { RunOrigin } from "../run.js";
import type { TestedFault, TestedStep } from "./tested.js";

/** Counts the faults of one run that find their target. A kill of a unit that doesn't run begins, but tests nothing. */
export class FaultCounter {
  /** How often a moving outage has moved. */
  moves = 0;
  readonly #origin: RunOrigin;
  readonly #simulation: Run;
  readonly #struck: Fault[];
  readonly #made = new Map<number, Fault>();
  /** Faults that have begun and not struck yet, by ID. */
  readonly #waiting = new Map<number, { readonly fault: Fault; readonly since: Micros }>();
  /** The units that the scenario declares, or that a host has had. */
  readonly #units: Set<string>;

  /** @param simulation - the run of `origin`, which has not advanced yet */
  constructor(origin: RunOrigin, simulation: Run) {
    this.#origin = origin;
    this.#simulation = simulation;
    this.#units = new Set(origin.scenario.units.map(({ name }) => name));
    // The world of daemons keeps its own lists.
    this.#struck = simulation instanceof DaemonWorld ? simulation.faults.struck : [];
    if (simulation instanceof Simulation)
      simulation.listen((host, kind, data) => this.#observe(simulation, host, kind, data));
  }

  /** The faults that a moving outage or a nemesis has made. Those that have ended have their real duration. Among daemons alone, all that have begun. */
  get made(): Fault[] {
    if (this.#simulation instanceof DaemonWorld) return this.#simulation.faults.begun;
    const waited = this.#simulation instanceof Simulation ? this.#simulation.stepFaults.made : null;
    return [...this.#made.values()].map((fault) => waited?.get(fault.id) ?? fault);
  }

  /** The kinds of steps that a nemesis of hosts has seen. Null in a run without one. */
  get steps(): readonly TestedStep[] | null {
    const run = this.#simulation;
    if (!(run instanceof Simulation) || run.plan.faults.every(({ kind }) => kind !== "nemesis"))
      return null;
    return [...run.stepFaults.strikes].map(([fact, struck]) => ({ fact, struck }));
  }

  get counts(): readonly TestedFault[] {
    const { scenario, plan } = this.#simulation;
    const count = (faults: readonly Fault[], kind: string): number =>
      faults.filter((fault) => fault.kind === kind).length;
    const wanted = new Map<string, number>();
    const want = (kind: string, more: number) => wanted.set(kind, (wanted.get(kind) ?? 0) + more);
    if (this.#origin.plan === undefined && scenario.faults.kind === "budget") {
      const { budget } = scenario.faults;
      const isReplaced = budget.peers !== undefined && hasMovingOutage(plan);
      for (const [allowance, drawn] of wantedFaults(budget, this.#origin.seed)) {
        if (allowance.count.high > 0) want(allowance.kind, isReplaced ? 0 : drawn);
      }
    } else for (const { kind } of plan.faults) want(kind, 1);
    const plannedIds = new Set(plan.faults.map(({ id }) => id));
    const made = this.made.filter(({ id }) => !plannedIds.has(id));
    for (const { kind } of made) want(kind, 1);
    // Its faults count under their own kinds, and its work shows in `steps`.
    if (this.#simulation instanceof Simulation) wanted.delete("nemesis");
    this.#noteUnits();
    return [...wanted].map(([kind, wanted]) => ({
      kind,
      wanted,
      planned: count(plan.faults, kind) + count(made, kind),
      struck: count(this.#struck, kind),
      ...this.#unknownUnits(kind),
    }));
  }

  #unknownUnits(kind: string): Pick<TestedFault, "unknownUnits"> {
    const unknownUnits = requestedGlobs(this.#origin.scenario, kind, "unit").filter(
      (glob) => ![...this.#units].some((name) => nameMatches(glob, name)),
    );
    return unknownUnits.length === 0 ? {} : { unknownUnits };
  }

  #noteUnits(): void {
    const run = this.#simulation;
    if (run instanceof DaemonWorld) for (const { place } of run.hosts) this.#units.add(place.unit);
    for (const { systemd } of run instanceof Simulation ? run.hosts : []) {
      for (const name of systemd.units.keys()) this.#units.add(name);
    }
  }

  #observe(simulation: Simulation, who: string, kind: string, data: unknown): void {
    if (kind === "fault.moved") this.moves++;
    if (kind === "fault.begin") {
      // Only the simulator records this kind, and it does so before the fault has any effect.
      const { fault } = data as { readonly fault: Fault };
      if (isFaultOfTest(fault.id)) return;
      if ("unit" in fault) this.#noteUnits();
      this.#waiting.set(fault.id, { fault, since: this.#simulation.at });
      if (!this.#simulation.plan.faults.some(({ id }) => id === fault.id))
        this.#made.set(fault.id, fault);
    }
    const ended = kind === "fault.end" ? Number(factFields(kind, data).id) : null;
    const made = ended !== null && this.#made.get(ended);
    if (made) this.#made.set(made.id, { ...made, duration: this.#simulation.at - made.at });
    if (this.#waiting.size === 0) return;
    for (const [id, { fault, since }] of this.#waiting) {
      const hasStruck = this.#strikes(simulation, fault, since, who, kind, data);
      if (hasStruck) this.#struck.push(fault);
      if (hasStruck || ended === id) this.#waiting.delete(id);
    }
  }

  #strikes(
    { hosts, at }: Simulation,
    fault: Fault,
    since: Micros,
    who: string,
    kind: string,
    data: unknown,
  ): boolean {
    const host = "host" in fault ? hosts[fault.host] : undefined;
    if (fault.kind === "moving-outage") return kind === "fault.moved";
    if (host === undefined) return true;
    const { hasTarget, isEffect } = faultRow(fault);
    if (isEffect === undefined) return host.power !== "off" && (hasTarget?.(fault, host) ?? true);
    const fields = fieldsOf(data);
    const isThere = who === host.config.name || fields.peer === host.config.name;
    return isThere && isEffect(fault, { kind, fields, after: at - since });
  }
}
