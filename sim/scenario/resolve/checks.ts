import {
  RETIRED_BUGS,
  RETIRED_CHECKS,
  RETIRED_SITUATIONS,
  SITUATIONS,
} from "../../../core/checks/cluster/index.js";
import type { Scenario } from "../scenario.js";
import type { RawScenario } from "../schema/schema.js";
import { BUGS } from "../spec/catalogue.js";
import type { SourceDocument } from "../yaml/document.js";
import type { Names } from "./names.js";

/**
 * Resolves the keys that list bugs, situations and invariants by name. A retired name gets a warning.
 *
 * @param invariants - names of all invariants; without them, any name is accepted
 */
export function resolveChecks(
  source: SourceDocument,
  raw: RawScenario,
  names: Names,
  invariants: readonly string[] | undefined,
): Pick<Scenario, "bugs" | "skipInvariants"> {
  const lists = [
    { key: "bugs", what: "bug", known: Object.keys(BUGS), retired: RETIRED_BUGS },
    {
      key: "sometimes",
      what: "situation",
      known: Object.keys(SITUATIONS),
      retired: RETIRED_SITUATIONS,
    },
    { key: "skip_invariants", what: "invariant", known: invariants, retired: RETIRED_CHECKS },
  ] as const;
  for (const { key, what, known, retired } of lists) {
    for (const [i, name] of raw[key].entries()) {
      if (retired.has(name)) source.warnOfRetired([key, i], name);
      else if (known?.includes(name) === false) names.unknown([key, i], what, name, known);
    }
  }
  const { bugs, skip_invariants: skipInvariants } = raw;
  return { bugs: [...new Set(bugs)].sort(), ...(skipInvariants.length > 0 && { skipInvariants }) };
}
