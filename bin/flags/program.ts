import { basename } from "node:path";
import { Option } from "commander";
import { cluster, type Settings } from "../../adapters/check/cluster/index.js";
import { readText, type Scenario } from "../../sim/scenario/index.js";
import { keepInput } from "../output/index.js";
import {
  accept,
  loadCode,
  openScenario,
  refuse,
  type ScenarioFlags,
  withFlags,
} from "./scenario.js";

/** The option that `run` and `check` take in place of a scenario. */
export interface ProgramFlags {
  readonly program?: string;
}

export function programOption(): Option {
  return new Option(
    "--program <file>",
    "in place of a scenario: run this JavaScript program on the hosts app-1 to app-3, beside three etcd members",
  );
}

/** Opens the scenario at `path`, or that of `--program`. Ends the program if it can't. */
export function openSubject(
  path: string | undefined,
  flags: ScenarioFlags & ProgramFlags,
  faults: Settings | "default" = "default",
): Promise<Scenario> {
  const { program } = flags;
  if (program === undefined) return openScenario(path ?? "", flags);
  if (path !== undefined) {
    const position = { file: "--program", line: 1, column: 1 };
    const [found, expected] = [`also the scenario ${path}`, "a program or a scenario"];
    const advice = "A scenario names its programs under `programs:`.";
    refuse([{ code: "E_FLAG", severity: "error", position, found, expected, advice }]);
  }
  accept(readText(program, "a program"));
  keepInput(program);
  const { scenario } = cluster({ faults }).program("app.service", program);
  return loadCode(withFlags({ ...scenario, name: basename(program) }, flags), flags.invariants);
}

/** Ends the program if the scenario has programs, for commands that act on a run from outside. */
export function refusePrograms({ programs }: Scenario, file: string): void {
  if (programs === undefined) return;
  const [found, expected] = ["a scenario with programs", "one without"];
  const advice = "Programs run with `orrery run` and `orrery check`.";
  const position = { file, line: 1, column: 1 };
  refuse([{ code: "E_PROGRAM", severity: "error", position, found, expected, advice }]);
}
