import type { Micros } from "../../../core/kernel/index.js";
import type { RunOrigin } from "../../../sim/runs/index.js";
import type { Scenario } from "../../../sim/scenario/index.js";
import { allowsLockstep } from "../../../sim/simulation/index.js";
import { type Problem, problemsIn } from "../../../viz/analysis/incident/index.js";
import { cutShort, type Timeline } from "../../../viz/analysis/timeline/index.js";
import type { Budget } from "./budget.js";
import { execute, type Turn } from "./execute.js";
import type { WhatIfOptions } from "./other-runs.js";
import type { Removable } from "./removable.js";
import { suspectsOf, without } from "./suspects.js";

/** Ends a test that cannot go on. The message says why. */
export class Stopped extends Error {}

/** How much of a run an experiment needs. */
export interface Scope {
  /** Whether to skip quiet time, although the log did not. */
  readonly isQuick: boolean;
  /** Null for the end of the log. */
  readonly until: Micros | null;
}

export const WHOLE: Scope = { isQuick: false, until: null };

/** The runs of one scenario without some of its suspects. Each is done once, and serves all problems. */
export class Runs {
  readonly suspects: readonly Removable[];
  readonly #timeline: Timeline;
  readonly #origin: Required<RunOrigin>;
  readonly #onProgress: WhatIfOptions["onProgress"];
  readonly #done = new Map<string, readonly Problem[]>();

  constructor(
    timeline: Timeline,
    origin: Required<RunOrigin>,
    onProgress: WhatIfOptions["onProgress"],
  ) {
    this.#timeline = timeline;
    this.#origin = origin;
    this.#onProgress = onProgress;
    this.suspects = suspectsOf(origin, timeline);
  }

  /** Whether the scenario names no mode, and would be much faster in another. */
  get canBeQuick(): boolean {
    const { scenario } = this.#origin;
    return scenario.quietTime === undefined && allowsLockstep({ ...scenario, quietTime: "skip" });
  }

  /** @throws Stopped if the budget is spent */
  problems(
    gone: readonly Removable[],
    budget: Budget,
    scope: Scope,
    turn?: Turn,
  ): readonly Problem[] {
    const key = JSON.stringify([
      this.suspects.map((one) => Number(gone.includes(one))),
      scope,
      turn,
    ]);
    return this.#done.getOrInsertComputed(key, () =>
      problemsIn(this.execute(gone, budget, scope, turn)),
    );
  }

  /** Logs are large, so only their problems are kept. @throws Stopped if the budget is spent */
  execute(
    gone: readonly Removable[],
    budget: Budget,
    { isQuick, until }: Scope,
    turn?: Turn,
  ): Timeline {
    this.#onProgress?.(`testing the cause: run ${this.#done.size + 1}`);
    const at = until ?? this.#timeline.duration;
    const end = { at, isFinal: until === null && cutShort(this.#timeline) === null };
    const origin = without(this.#origin, gone);
    const scenario: Scenario = isQuick
      ? { ...origin.scenario, quietTime: "skip" }
      : origin.scenario;
    const other = execute({ ...origin, scenario }, budget, turn, end);
    if (other === null)
      throw new Stopped("the budget for runs is spent; give them time with --for");
    return other;
  }
}
