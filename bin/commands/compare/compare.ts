import { Command } from "commander";
import { modelOf } from "../../../adapters/explain/compare/index.js";
import { originOf } from "../../../adapters/explain/rerun/index.js";
import { compareWithModel } from "../../../core/checks/compare/index.js";
import { formatModelComparison } from "../../../viz/status/index.js";
import { readScenario } from "../../flags/scenario.js";
import { checkLog, openLogFile } from "../../input/open-log.js";
import { type DataFlags, formatOption, printData } from "../../terminal/data.js";
import { conclude } from "../../terminal/exit.js";
import { accept } from "../../terminal/refuse.js";

const VERDICTS = { same: "passed", different: "failed", unknown: "unknown" } as const;

interface CompareFlags extends DataFlags {
  readonly scenario?: string;
}

/** `orrery compare LOG`: says where a log leaves the model. */
export function compareCommand(): Command {
  return new Command("compare")
    .description(
      "say how real hosts differ from the simulation: invariants, settings and durations",
    )
    .argument("<log>", "a recording, an imported log, or the log of a run")
    .option(
      "--scenario <file>",
      "the model (default: the settings in the log, or the scenario of a run)",
    )
    .option("--json", "print all differences and durations as JSON")
    .addOption(formatOption())
    .addHelpText(
      "after",
      `
Compares how long each election, reboot, restart and failover took with the range of the model. A recording knows
times only as well as it polls, so a duration differs only if all times that it may have had are outside the range.
The time of a rollout is compared with its rehearsal.

Exit codes:
  0  no difference
  1  a difference
  2  invalid input
  3  nothing could be compared

Examples:
  orrery compare live.orlog
  orrery compare live.orlog --scenario cluster.yaml`,
    )
    .action(compare);
}

function compare(path: string, flags: CompareFlags): void {
  let reader = openLogFile(path);
  const { header } = reader;
  const scenario =
    flags.scenario !== undefined
      ? readScenario(flags.scenario, {})
      : header.kind === "run"
        ? accept(originOf(reader, path)).scenario
        : null;
  const records = () => {
    reader.close();
    reader = openLogFile(path);
    return reader.records();
  };
  const comparison = compareWithModel(header, records, scenario && modelOf(scenario));
  checkLog(path, reader.status);
  const source = scenario === null ? "the settings in the log" : `the scenario ${scenario.name}`;
  if (flags.json === true) printData(comparison, flags);
  else process.stdout.write(formatModelComparison(comparison, source));
  conclude(VERDICTS[comparison.verdict]);
}
