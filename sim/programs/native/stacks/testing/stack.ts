import { execSync } from "node:child_process";
import { mkdirSync, writeFileSync } from "node:fs";
import { dirname, join } from "node:path";
import { cluster } from "../../../../../check/cluster/index.js";
import { drawFaultPlan } from "../../../../faults/index.js";
import { loadPlugins, Simulation } from "../../../../index.js";
import { programThread } from "../../../../simulation/index.js";
import type { Site } from "../../../runtime/index.js";

/** Writes files into a folder, and runs a command there. */
export function build(folder: string, files: Record<string, string>, command = "true"): void {
  for (const [name, text] of Object.entries(files)) {
    mkdirSync(dirname(join(folder, name)), { recursive: true });
    writeFileSync(join(folder, name), text);
  }
  execSync(command, { cwd: folder });
}

/** Runs a line of a Procfile, and returns the site that the log has for its first call that matches a glob. */
export async function siteOfFirst(call: string, folder: string, command: string): Promise<Site> {
  writeFileSync(join(folder, "Procfile"), `app: ${command}`);
  const fault = {
    kind: "fail-at-call",
    host: "app",
    unit: "server.service",
    at: "1ms",
    for: "20s",
    call,
  };
  const { scenario } = cluster({ faults: { plan: [fault] } }).procfile(join(folder, "Procfile"));
  const loaded = await loadPlugins(scenario);
  if (!loaded.ok) throw new Error(JSON.stringify(loaded.diagnostics));
  const sites: Site[] = [];
  const simulation = new Simulation({
    scenario,
    seed: 1,
    plan: drawFaultPlan(scenario, 1),
    observer: {
      record({ kind, data }) {
        const { place, frames } = Object(data);
        if (kind === "program.struck") sites.push({ place, frames });
      },
    },
  });
  while (sites.length === 0 && simulation.advance(simulation.at + 100_000));
  simulation.finish(false);
  // The thread runs ahead, and would start the executable while the next test builds it.
  programThread(null);
  if (sites[0] === undefined) throw new Error(`${command} made no call like "${call}"`);
  return sites[0];
}
