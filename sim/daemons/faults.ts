import { JsonCopier } from "../../core/checks/guard/index.js";
import { createGenerator, type Micros, nameMatches } from "../../core/kernel/index.js";
import { listNames } from "../../core/view/index.js";
import {
  type BareStage,
  type Fault,
  type FaultKind,
  type FaultPlan,
  faultPlan,
  faultRow,
  type Scenario,
} from "../scenario/index.js";
import { LOST } from "../world/index.js";
import type { Copy, Letter, Step } from "./copy.js";
import { DEED_TABLE, type Filter, type Outcome } from "./deeds.js";
import { type AtStep, Nemesis } from "./nemesis.js";
import { kindOf, siteText } from "./sites.js";

/** The world, as its faults need it. */
export interface FaultyWorld extends BareStage {
  readonly scenario: Pick<Scenario, "faults">;
  readonly hosts: readonly Copy[];
  readonly scenarioEndsAt: Micros;
  /** Whether the run is logged, and so needs words for its steps. */
  readonly isLogged: boolean;
  /** Lets a message arrive after a delay. */
  post(letter: Letter, delay: Micros): void;
}

/** Shorter than any link, so that a repeated message comes right after the step. */
const REPEAT_DELAY: Micros = 50;

/** Begins and ends the faults of a `DaemonWorld`, and keeps the list of those that have struck. */
export class DaemonFaults {
  /** As a plan, these repeat the run without a nemesis. */
  readonly begun: Fault[] = [];
  /** Those of them that have found a target. */
  readonly struck: Fault[] = [];
  readonly nemeses: Nemesis[] = [];

  readonly #world: FaultyWorld;
  /** The faults at steps that have not struck yet, in order of time. */
  readonly #waiting: AtStep[] = [];
  /** By receiver and kind, untouched copies of all messages. Null if no fault repeats any. */
  readonly #mail: Map<number, Letter[]>[] | null;
  /** By the IDs of their faults. */
  readonly #filters = new Map<number, Filter>();
  readonly #copier = new JsonCopier();
  readonly #aimsUntil: Micros;

  constructor(world: FaultyWorld, { faults }: FaultPlan) {
    this.#world = world;
    let nextId = Math.max(-1, ...faults.map(({ id }) => id)) + 1;
    const places = world.hosts.map(({ place }) => place);
    const source = world.scenario.faults;
    const except = (source.kind === "budget" && source.budget.except) || [];
    const timed: Fault[] = [];
    for (const fault of faults) {
      if (fault.kind === "at-step") this.#waiting.push(fault);
      else if (fault.kind !== "nemesis") timed.push(fault);
      else {
        const nemesis = new Nemesis(fault, places, () => nextId++, except);
        this.nemeses.push(nemesis);
        timed.push(...nemesis.blind);
        this.struck.push(fault);
      }
    }
    for (const fault of faultPlan(timed).faults) {
      let end = (): void => {};
      world.schedule(fault.at, () => {
        end = this.#beginTimed(fault);
      });
      world.schedule(fault.at + fault.duration, () => end());
    }
    this.#aimsUntil = Math.max(0, ...this.nemeses.map(({ until }) => until));
    const repeats =
      this.#waiting.some(({ does }) => does === "repeat") ||
      this.nemeses.some(({ deeds }) => deeds.includes("repeat"));
    this.#mail = repeats ? places.map(() => new Map()) : null;
  }

  /** Whether a fault may begin at a step of this time, so that its site is needed. */
  isAimingAt(at: Micros): boolean {
    return at < this.#aimsUntil || (this.#waiting[0]?.at ?? Infinity) <= at;
  }

  /** Takes each message that is sent, and may set its delay. */
  noteLetter(letter: Letter): void {
    if (this.#filters.size > 0) this.#applyFilters(letter);
    const mail = this.#mail?.[letter.to];
    if (mail === undefined || (letter.sentAt >= this.#aimsUntil && this.#waiting.length === 0))
      return;
    const kind = kindOf(letter.message);
    const kept = this.duplicateOf(letter);
    const earlier = mail.get(kind);
    if (earlier === undefined) mail.set(kind, [kept]);
    else earlier.push(kept);
  }

  #applyFilters(letter: Letter): void {
    const kind = kindOf(letter.message);
    for (const filter of this.#filters.values()) {
      if (filter.kind !== kind || (filter.from ?? letter.from) !== letter.from) continue;
      if (letter.delay === LOST || filter.to?.includes(letter.to) === false) continue;
      letter.delay = filter.delay === LOST ? LOST : Math.max(letter.delay, filter.delay);
    }
  }

  /** With a message of its own, because a daemon may change what it gets. */
  duplicateOf(letter: Letter): Letter {
    const { from, to, sentAt, cause, isPastCuts } = letter;
    const message = this.#copier.copy("message", letter.message);
    const original = letter.original ?? letter;
    return { from, to, message, sentAt, cause, delay: 0, isPastCuts, original, arrivals: 0 };
  }

  /** Lets a fault act on a step, if one is due. Returns what begins it once the messages and stores of the step have left. */
  strike(step: Step): (() => void) | null {
    const world = this.#world;
    const { at } = world;
    const { node } = step.copy;
    const fault = this.#dueAt(step, at);
    if (fault === null || at > world.scenarioEndsAt) return null;
    const { id, duration, does, draw } = fault;
    const outcome = DEED_TABLE[does]({
      copy: step.copy,
      sent: step.sent,
      at,
      duration,
      random: createGenerator(draw, "deed"),
      hostCount: world.hosts.length,
      mail: this.#mail?.[node]?.values() ?? [],
      filter: (filter) => void this.#filters.set(id, filter),
      repeat: (letter) =>
        world.post({ ...this.duplicateOf(letter), isPastCuts: true }, REPEAT_DELAY),
    });
    if (outcome === null) return null;
    const struck = { ...fault, at, host: node, anyHost: false };
    this.begun.push(struck);
    this.struck.push(struck);
    const after = world.isLogged ? this.#stepText(step, outcome) : "";
    return () => {
      const shown = { id, at, duration, ...outcome };
      world.record("", "fault.begin", { id, fault: shown, after }, step.seq);
      const end = this.#beginOutcome(shown);
      world.schedule(at + duration, () => this.#end(id, end));
    };
  }

  #stepText({ copy, stimulus, effects, sent }: Step, outcome: Outcome): string {
    const lost = "messages" in outcome ? [] : sent.filter(({ delay }) => delay === LOST);
    const missed = listNames([...new Set(lost.map(({ to }) => this.#world.name(to)))]);
    return `${copy.name} ${siteText(stimulus, effects)}${missed && ` (its message to ${missed} was lost)`}`;
  }

  #dueAt(step: Step, at: Micros): AtStep | null {
    const waiting = this.#waiting;
    for (let i = 0; i < waiting.length; i++) {
      const fault = waiting[i] as AtStep;
      if (fault.at > at) break;
      if (fault.step !== step.site || (fault.host !== step.copy.node && !fault.anyHost)) continue;
      waiting.splice(i, 1);
      return fault;
    }
    for (const nemesis of this.nemeses) {
      const isActive = nemesis.from <= at && at < nemesis.until;
      const fault = isActive ? nemesis.strikeAt(step, at) : null;
      if (fault !== null) return fault;
    }
    return null;
  }

  #beginOutcome(outcome: Outcome & Pick<Fault, "id" | "at" | "duration">): () => void {
    if ("messages" in outcome) return () => void this.#filters.delete(outcome.id);
    if (outcome.kind !== "stall-syncs") return this.#begin(outcome);
    const { host, at, crashAfter } = outcome;
    if (crashAfter === undefined) return () => {};
    this.#world.schedule(at + crashAfter, () => this.#world.beginOutage(host, undefined, false));
    return () => this.#world.endOutage(host);
  }

  /** Begins a fault of a test, which counts neither as begun nor as struck, because no plan must repeat it. */
  beginOwn(fault: Fault): void {
    this.#world.record("", "fault.begin", { id: fault.id, fault }, null);
    const end = this.#begin(fault);
    this.#world.schedule(fault.at + fault.duration, () => this.#end(fault.id, end));
  }

  #beginTimed(planned: Fault): () => void {
    const world = this.#world;
    if (world.at > world.scenarioEndsAt) return () => {};
    const fault = planned.kind === "kill-process" ? this.#withProcess(planned) : planned;
    this.begun.push(planned);
    if (fault !== null && this.#hasTarget(fault)) this.struck.push(planned);
    world.record("", "fault.begin", { id: planned.id, fault: fault ?? planned }, null);
    const end = this.#begin(fault ?? planned);
    return () => this.#end(planned.id, end);
  }

  /** The kill of a running process; null if there is none. A glob looks on all hosts, its own first. */
  #withProcess(fault: Extract<Fault, { readonly kind: "kill-process" }>): Fault | null {
    const { hosts } = this.#world;
    const searched = faultRow(fault).searches?.(fault) === true ? hosts.length : 1;
    for (let i = 0; i < searched; i++) {
      const { node, process, place } = hosts[(fault.host + i) % hosts.length] as Copy;
      if (process !== null && nameMatches(fault.unit, place.unit))
        return { ...fault, host: node, unit: place.unit };
    }
    return null;
  }

  #hasTarget(fault: FaultKind): boolean {
    // It has struck once it has recorded `fault.struck`.
    if (fault.kind === "crash-at-sync") return false;
    return !("host" in fault) || this.#world.hosts[fault.host]?.power !== "off";
  }

  /** Takes the fact `fault.struck`. */
  noteStrike(id: unknown): void {
    this.struck.push(...this.begun.filter((fault) => fault.id === id));
  }

  #begin(fault: Fault): () => void {
    const { beginWithoutOs } = faultRow(fault);
    if (beginWithoutOs === undefined) throw new RangeError(`the fault ${fault.kind} needs an OS`);
    return beginWithoutOs(fault, this.#world);
  }

  #end(id: number, revert: () => void): void {
    this.#world.record("", "fault.end", { id }, null);
    revert();
  }
}
