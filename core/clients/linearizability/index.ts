/**
 * Checks whether a history of concurrent operations is linearizable: whether some order of them respects real time
 * and explains all results.
 *
 * ```ts
 * const history: History<RegisterInput, RegisterOutput> = [
 *   { client: 1, input: { op: "write", value: 1 }, output: { value: null }, call: 0, return: 5 },
 *   { client: 2, input: { op: "read" }, output: { value: null }, call: 6, return: 7 },
 * ];
 * checkLinearizable(register, history).verdict; // "not-linearizable": the read misses the write
 * ```
 *
 * Models: `register` and `casRegister`. Write others as a `Model`.
 * The search needs memory; `CheckOptions` limits it.
 */
export {
  type CheckOptions,
  type CheckResult,
  checkLinearizable,
  type PartitionResult,
} from "./check.js";
export {
  type History,
  ILLEGAL,
  type Model,
  type Operation,
  type Step,
} from "./model.js";
export {
  type CasRegisterInput,
  type CasRegisterOutput,
  casRegister,
  type RegisterInput,
  type RegisterOutput,
  register,
} from "./models/register.js";
