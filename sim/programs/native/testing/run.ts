import { execFileSync } from "node:child_process";
import { writeFileSync } from "node:fs";
import { join } from "node:path";
import { fileURLToPath } from "node:url";
import { cluster, type Settings } from "../../../../check/cluster/index.js";
import { drawFaultPlan } from "../../../faults/index.js";
import { loadPlugins, type Scenario, Simulation } from "../../../index.js";
import { withRulesAndDate } from "../../../scenario/index.js";
import { programThread } from "../../../simulation/index.js";

/** Builds a C file of this folder into another one, and returns the executable. */
export function compile(name: string, folder: string, ...options: string[]): string {
  const source = fileURLToPath(new URL(`${name}.c`, import.meta.url));
  execFileSync("cc", ["-w", "-pthread", "-o", join(folder, name), source, ...options]);
  return join(folder, name);
}

/** What one process of a line has printed, and how it has ended. */
interface Life {
  printed: string;
  ending?: unknown;
}

interface Options {
  readonly seed?: number;
  readonly faults?: Settings[];
  /** The run stops when so many processes have ended. */
  readonly lives?: number;
}

/** Runs a command as the line `app` of a Procfile in that folder. */
export async function runLine(
  folder: string,
  command: string,
  options: Options = {},
): Promise<{ lives: Life[]; violations: string[] }> {
  const { seed = 1, faults = [], lives: wanted = 1 } = options;
  writeFileSync(join(folder, "Procfile"), `app: ${command}`);
  const { scenario } = cluster({
    faults: faults.length === 0 ? "none" : { plan: faults },
  }).procfile(join(folder, "Procfile"));
  return runLives(withRulesAndDate(scenario), seed, wanted);
}

/** Runs a scenario with one program until so many of its processes have ended. */
export async function runLives(
  scenario: Scenario,
  seed: number,
  wanted: number,
): Promise<{ lives: Life[]; violations: string[] }> {
  const loaded = await loadPlugins(scenario);
  if (!loaded.ok) throw new Error(JSON.stringify(loaded.diagnostics));
  const lives: Life[] = [];
  const simulation = new Simulation({
    scenario,
    seed,
    plan: drawFaultPlan(scenario, seed),
    observer: {
      record({ kind, data }) {
        if (kind === "program.started") lives.push({ printed: "" });
        const life = lives.at(-1);
        if (life && kind === "program.printed") life.printed += `${Object(data).text}\n`;
        if (life && kind === "program.ended") life.ending = data;
      },
    },
  });
  while (lives[wanted - 1]?.ending === undefined && simulation.advance(simulation.at + 500_000));
  // The thread runs ahead, and would use files that the next test replaces.
  programThread(null);
  return {
    lives: lives.slice(0, wanted),
    violations: simulation.finish(false).violations.map(({ detail }) => detail),
  };
}
