import type { OperatorSpec, Scenario } from "../scenario.js";
import type { RawOperator } from "../schema/timeline.js";
import { writeDuration } from "../values/quantity.js";
import type { Path, SourceDocument } from "../yaml/document.js";
import type { Names } from "./names.js";

/** Resolves the operators who run random commands. */
export function resolveOperators(
  source: SourceDocument,
  entries: readonly RawOperator[],
  names: Names,
  duration: number,
): Pick<Scenario, "operators"> {
  const operators = entries.map((entry, i): OperatorSpec => {
    const path: Path = ["operators", i];
    const { from, until, count, do: does, hosts = [] } = entry;
    if (until < from || until > duration) {
      source.report(
        [...path, "until"],
        "E_SCENARIO_VALUE",
        writeDuration(until),
        `a time from ${writeDuration(from)} to the end of the run, ${writeDuration(duration)}`,
        "Use another time, or make the run longer.",
      );
    }
    const fleet = does.filter((verb) => verb.startsWith("fleet-"));
    if (fleet.length < does.length && hosts.length === 0) {
      source.report(
        path,
        "E_SCENARIO_MISSING_KEY",
        "no hosts",
        "the hosts on which systemctl runs",
        "Add hosts, or use only commands such as fleet-start.",
      );
    }
    const templates = does.every((verb) => verb === "fleet-submit" || verb === "fleet-destroy");
    const units =
      fleet.length > 0
        ? names.unitList([...path, "units"], entry.units, templates)
        : entry.units.flatMap((unit, n) => names.expand([...path, "units", n], unit));
    return { from, until, count, does, units, hosts: names.hostList([...path, "hosts"], hosts) };
  });
  return operators.length === 0 ? {} : { operators };
}
