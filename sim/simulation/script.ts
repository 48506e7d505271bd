import { HOUR, type Micros } from "../../core/kernel/index.js";
import type { Action, BareStage, Fault, Scenario, ScriptStep } from "../scenario/index.js";

/** A test that goes on for longer probably never ends. */
const TEST_MAX: Micros = HOUR;

/** The faults of a test count down from this ID, so that they shift no ID of a seed's faults. A stalled stream has -1. */
const FIRST_FAULT_ID = -2;

export const isFaultOfTest = (id: number): boolean => id <= FIRST_FAULT_ID;

/** When a run with these steps ends. Until its test has ended, that is the limit of the test. */
export function endOfScript({ duration }: Scenario, steps: readonly ScriptStep[]): Micros {
  const last = steps.at(-1)?.does;
  return last?.kind === "end" ? last.endsAt : Math.max(duration, TEST_MAX);
}

/** A world, as the steps of a test need it. */
export interface ScriptStage extends Pick<BareStage, "record"> {
  operate(action: Action): void;
  /** Begins a fault now, and ends it after its duration. */
  strike(fault: Fault): void;
}

/**
 * The steps of a test in one run. They stay out of the agenda, whose order within a time depends on when an event was added: a test
 * adds its steps one by one, and a repeat of its run has them all from the start.
 */
export class Script {
  readonly steps: ScriptStep[];
  readonly #scenario: Scenario;
  readonly #stage: ScriptStage;
  #next = 0;

  constructor(scenario: Scenario, stage: ScriptStage) {
    this.steps = [...(scenario.script ?? [])];
    this.#scenario = scenario;
    this.#stage = stage;
  }

  get nextAt(): Micros {
    return this.steps[this.#next]?.at ?? Infinity;
  }

  get endsAt(): Micros {
    return endOfScript(this.#scenario, this.steps);
  }

  /** Performs the step that is due at `nextAt`. */
  performNext(): void {
    const stage = this.#stage;
    const step = this.#next++;
    const { at, text, does } = this.steps[step] as ScriptStep;
    // The engine for Node makes a call when it sees this fact.
    stage.record("", "test.acted", { step, text }, null);
    if (does.kind === "operate") stage.operate(does.action);
    if (does.kind === "fault")
      stage.strike({ id: FIRST_FAULT_ID - step, at, duration: does.duration, ...does.fault });
  }
}
