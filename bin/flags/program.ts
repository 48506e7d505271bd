import { basename, resolve } from "node:path";
import { Option } from "commander";
import { cluster, type Settings } from "../../adapters/check/cluster/index.js";
import { readProgram, type Scenario } from "../../sim/scenario/index.js";
import { isSameFile, keepInput, statusOf } from "../output/index.js";
import {
  accept,
  loadCode,
  openScenario,
  refuse,
  type ScenarioFlags,
  withFlags,
} from "./scenario.js";

/** The options that `run` and `check` take in place of a scenario. */
export interface ProgramFlags {
  readonly program?: string;
  /** The file of its next version. */
  readonly upgradeTo?: string;
  /** False with `--no-etcd`. */
  readonly etcd?: boolean;
}

export function programOption(): Option {
  return new Option(
    "--program <file>",
    "in place of a scenario: run this JavaScript file or Go package on the hosts app-1 to app-3, beside three etcd members",
  );
}

export function upgradeOption(): Option {
  return new Option(
    "--upgrade-to <file>",
    "with --program: roll this next version out host by host, and in odd seeds roll it back",
  );
}

export function noEtcdOption(): Option {
  return new Option("--no-etcd", "with --program: leave out the etcd members and their faults");
}

/** Says why an option that goes with `--program` cannot be used; null if all that are given can. */
export function whyNotForProgram({ program, upgradeTo, etcd }: ProgramFlags): string | null {
  if (etcd === false && program === undefined) {
    return "option '--no-etcd' needs '--program <file>', because a scenario names its own hosts";
  }
  if (upgradeTo === undefined) return null;
  if (program === undefined) {
    return "option '--upgrade-to <file>' needs '--program <file>', the version that the hosts begin with";
  }
  return isSameFile(statusOf(program), statusOf(upgradeTo))
    ? "option '--upgrade-to <file>' names the same file as '--program <file>'; give it the file of the next version"
    : null;
}

/** Opens the scenario at `path`, or that of `--program`. Ends the program if it can't. */
export function openSubject(
  path: string | undefined,
  flags: ScenarioFlags & ProgramFlags,
  faults: Settings | "default" = "default",
): Promise<Scenario> {
  const { program, upgradeTo } = flags;
  if (program === undefined) return openScenario(path ?? "", flags);
  if (path !== undefined) {
    const position = { file: "--program", line: 1, column: 1 };
    const [found, expected] = [`also the scenario ${path}`, "a program or a scenario"];
    const advice = "A scenario names its programs under `programs:`.";
    refuse([{ code: "E_FLAG", severity: "error", position, found, expected, advice }]);
  }
  for (const file of upgradeTo === undefined ? [program] : [program, upgradeTo]) {
    accept(readProgram(file));
    keepInput(file);
  }
  const options = upgradeTo === undefined ? {} : { upgradeTo };
  const etcd = flags.etcd === false ? ({ etcd: false } as const) : {};
  const { scenario } = cluster({ faults, ...etcd }).program("app.service", program, options);
  return loadCode(
    withFlags({ ...scenario, name: basename(resolve(program)) }, flags),
    flags.invariants,
  );
}

/** Ends the program if the scenario has programs, for commands that act on a run from outside. */
export function refusePrograms({ programs }: Scenario, file: string): void {
  if (programs === undefined) return;
  const [found, expected] = ["a scenario with programs", "one without"];
  const advice = "Programs run with `orrery run` and `orrery check`.";
  const position = { file, line: 1, column: 1 };
  refuse([{ code: "E_PROGRAM", severity: "error", position, found, expected, advice }]);
}
