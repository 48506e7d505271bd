import { basename, resolve, sep } from "node:path";
import { cluster, type Settings } from "../../adapters/check/cluster/index.js";
import { programNames } from "../../core/host/index.js";
import { RESERVED_NAMES, readProgram, type Scenario } from "../../sim/scenario/index.js";
import { keepInput } from "../output/index.js";
import { type ProgramFlags, programsOf } from "./program-options.js";
import {
  accept,
  loadCode,
  openScenario,
  refuse,
  type ScenarioFlags,
  withFlags,
} from "./scenario.js";

/** The words of scenarios, and the names of the cluster's own hosts and units. */
const RESERVED = [...RESERVED_NAMES, "host", "etcd", "etcd2", "fleet"];

/** Names the unit and the hosts of each program after its file. A single program is `app`. */
function groupNames(files: readonly string[]): string[] {
  if (files.length === 1) return ["app"];
  const names: string[] = [];
  for (const file of programNames(files.map((each) => resolve(each).replaceAll(sep, "/")))) {
    const words = file
      .toLowerCase()
      .replace(/\.(?:[cm]?[jt]sx?|go|wasm)$/, "")
      .match(/[a-z0-9]+/g) ?? ["app"];
    // A group `worker-1` would be confused with the first host of `worker`.
    const stem = words
      .join("-")
      .replace(/-(?=\d)/g, "")
      .replace(/^(?=\d)/, "app");
    const wanted = RESERVED.includes(stem) ? `${stem}-app` : stem;
    let name = wanted;
    for (let count = 2; names.includes(name); count++) name = `${wanted}${count}`;
    names.push(name);
  }
  return names;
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
  const groups = groupNames(program);
  let hosts = cluster({ faults, ...(flags.etcd === false ? ({ etcd: false } as const) : {}) });
  for (const [i, { file, ...options }] of programsOf(flags).entries()) {
    for (const version of options.upgradeTo === undefined ? [file] : [file, options.upgradeTo]) {
      accept(readProgram(version));
      keepInput(version);
    }
    hosts = hosts.program(`${groups[i]}.service`, file, options);
  }
  const name = program.map((file) => basename(resolve(file))).join("+");
  return loadCode(withFlags({ ...hosts.scenario, name }, flags), flags.invariants);
}

/** Ends the program if the scenario has programs, for commands that act on a run from outside. */
export function refusePrograms({ programs }: Scenario, file: string): void {
  if (programs === undefined) return;
  const [found, expected] = ["a scenario with programs", "one without"];
  const advice = "Programs run with `orrery run` and `orrery check`.";
  const position = { file, line: 1, column: 1 };
  refuse([{ code: "E_PROGRAM", severity: "error", position, found, expected, advice }]);
}
