import type { HostState } from "../../../host/index.js";
import type { Micros, NodeIndex } from "../../../kernel/index.js";
import type { Check, CheckDefinition, CheckedFact, Place } from "./check.js";

/** Receives what all checks of a run find. */
export interface RunnerFindings {
  violate(invariant: string, detail: string, hosts: readonly NodeIndex[]): void;
  reach(situation: string): void;
}

type Observer = (fact: CheckedFact, place: Place) => void;

/** Runs checks: gives each fact to those that need facts of its kind. */
export class CheckRunner {
  readonly #checks: readonly Check[];
  readonly #observers = new Map<string, Observer[]>();
  /** The checks that look at every step. */
  readonly #afterStep: readonly Check[];

  constructor(
    definitions: readonly CheckDefinition[],
    hosts: readonly HostState[],
    findings: RunnerFindings,
  ) {
    this.#checks = definitions.map((definition) => definition.create(hosts, findings));
    this.#afterStep = this.#checks.filter((check) => check.afterStep !== undefined);
    for (const { on } of this.#checks) {
      for (const [kind, observer] of Object.entries(on)) {
        const others = this.#observers.get(kind);
        // The key of an observer is the kind of the facts that it takes.
        if (others === undefined) this.#observers.set(kind, [observer as Observer]);
        else others.push(observer as Observer);
      }
    }
  }

  /** Whether a check needs facts of this kind. */
  needs(kind: string): boolean {
    return this.#observers.has(kind);
  }

  observe(fact: CheckedFact, node: NodeIndex, at: Micros): void {
    const observers = this.#observers.get(fact.kind);
    if (observers === undefined) return;
    const place = { node, at };
    for (const observer of observers) observer(fact, place);
  }

  afterStep(node: NodeIndex, at: Micros): void {
    const place = { node, at };
    for (const check of this.#afterStep) check.afterStep?.(place);
  }

  everySecond(at: Micros): void {
    for (const check of this.#checks) check.everySecond?.(at);
  }

  finish(at: Micros): void {
    for (const check of this.#checks) check.finish?.(at);
  }
}
