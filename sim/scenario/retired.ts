import {
  RETIRED_BUGS,
  RETIRED_CHECKS,
  RETIRED_SITUATIONS,
} from "../../core/checks/cluster/index.js";
import type { Scenario } from "./scenario.js";

/** Returns what a scenario asks for and no run does any more: self-checks, deliberate bugs, situations, and `explore`. */
export function retiredIn({ expect, bugs, sometimes = [], clients }: Scenario): string[] {
  const expected = expect.flatMap((each) => (each.kind === "invariant" ? each.name : []));
  return [
    ...new Set(expected.filter((name) => RETIRED_CHECKS.has(name))),
    ...bugs.filter((name) => RETIRED_BUGS.has(name)),
    ...sometimes.filter((name) => RETIRED_SITUATIONS.has(name)),
    ...(clients.some(({ explored }) => explored) ? ["explore"] : []),
  ];
}
