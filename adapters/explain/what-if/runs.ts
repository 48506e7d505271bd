import type { RunOrigin } from "../../../sim/runs/index.js";
import { type Problem, problemsIn } from "../../../viz/analysis/incident/index.js";
import { cutShort, type Timeline } from "../../../viz/analysis/timeline/index.js";
import type { Budget } from "./budget.js";
import { execute, type Turn } from "./execute.js";
import type { WhatIfOptions } from "./other-runs.js";
import type { Removable } from "./removable.js";
import { suspectsOf, without } from "./suspects.js";

/** Ends a test that cannot go on. The message says why. */
export class Stopped extends Error {}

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

  /** @throws Stopped if the budget is spent */
  problems(gone: readonly Removable[], budget: Budget, turn?: Turn): readonly Problem[] {
    const key = JSON.stringify([this.suspects.map((one) => Number(gone.includes(one))), turn]);
    const known = this.#done.get(key);
    if (known !== undefined) return known;
    const problems = problemsIn(this.execute(gone, budget, turn));
    this.#done.set(key, problems);
    return problems;
  }

  /** Logs are large, so only their problems are kept. @throws Stopped if the budget is spent */
  execute(gone: readonly Removable[], budget: Budget, turn?: Turn): Timeline {
    this.#onProgress?.(`testing the cause: run ${this.#done.size + 1}`);
    const end = { at: this.#timeline.duration, isFinal: cutShort(this.#timeline) === null };
    const other = execute(without(this.#origin, gone), budget, turn, end);
    if (other === null)
      throw new Stopped("the budget for runs is spent; give them time with --for");
    return other;
  }
}
