import type { SeedHooks } from "../../search/index.js";
import { asSeed, EARLY_AUDITS } from "../early-audit.js";
import { findingOfTrialRun } from "../findings.js";
import { withFirstRun } from "../first-run.js";
import { isSearch, type ProgramSearch } from "../limits.js";
import type { DrillPhases } from "./drill-phases.js";
import type { FirstRunPhase } from "./first-run-phase.js";
import type { SweepPhases } from "./sweep-phases.js";

/** How the other phases of programs change their seeds. */
export function seedHooksOf(
  search: ProgramSearch,
  first: FirstRunPhase,
  drills: DrillPhases,
  sweep: SweepPhases,
): SeedHooks {
  return {
    // Only a search ends its seeds early.
    asSeed: (task) => (isSearch(search.limits) ? asSeed(task) : task),
    around(seeds) {
      const { result } = first;
      const made = new Map(result && [[result.subject.scenario, Promise.resolve(result.verdict)]]);
      return withFirstRun(seeds, search.again ?? search.seeds, made);
    },
    // The drills have shown it at a fraction of the cost.
    isKnownToRepeat: () => drills.count > 0,
    sharesTime: (tally) => sweep.isDue(tally),
    findingOf: findingOfTrialRun,
    shortcuts: EARLY_AUDITS,
  };
}
