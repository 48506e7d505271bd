/**
 * Self-checks watch Orrery's models during a run: each compares what a model does with the rules of the real program.
 * A violation is Orrery's fault, not that of the user's cluster. Each folder defines checks with `defineCheck`, and
 * `table.ts` lists them. `CheckRunner` gives every fact to the checks that need it.
 *
 * The trials use some of the same rules, which are exported for them.
 */
export {
  type CheckedFact,
  defineCheck,
  type RolloutOrder,
} from "./check.js";
export { inconsistencyOf, RetainedHistory } from "./etcd/index.js";
export {
  broken,
  canRun,
  conflict,
  isCrowded,
  isFor,
  isReplaced,
  listed,
  type RegisteredMachine,
  type RegisteredUnit,
  type Registry,
  registryIn,
  unbalanced,
} from "./fleet/index.js";
export { CheckRunner } from "./runner.js";
export {
  CHECKED_INVARIANTS,
  isEarlyWarning,
  SITUATIONS,
  type SituationName,
  selfChecks,
} from "./table.js";
export { RETIRED_INVARIANTS, TRIAL_INVARIANTS, type Trials } from "./trial-names.js";
