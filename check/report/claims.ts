/** What the built-in properties claim if they hold, in a check and in a single run. */
import type { JudgedProperty } from "../../core/kernel/index.js";

export const CLAIMS = {
  invariants: "no checked invariant is violated",
  writes: "no confirmed write is lost",
  service: "the service returns after the faults",
  trials: "each request ends as it does without faults",
  recovery: "no harm lasts",
  expectedHarm: "no unexpected harm lasts",
} as const;

export const heldProperty = ([name, detail]: readonly [string, string]): JudgedProperty => ({
  name,
  state: "held",
  detail,
});
