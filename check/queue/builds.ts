import { readFileSync } from "node:fs";
import { basename } from "node:path";
import { formatDiagnostic } from "../../core/kernel/index.js";
import type { GoProgram } from "../../sim/go/index.js";
import { isGoProgram, type Scenario } from "../../sim/scenario/index.js";
import { loadPlugins, pathsOf } from "../../sim/simulation/index.js";

/** Builds the Go programs of a scenario, and names each build. The hash of a program's source covers neither Go nor its imports. */
export async function buildsOf(scenario: Scenario): Promise<string[]> {
  const programs =
    scenario.programs?.filter(
      ({ module, engine }) => engine === undefined && isGoProgram(module),
    ) ?? [];
  const loaded = await loadPlugins({
    ...scenario,
    programs,
    procfile: undefined,
    workload: undefined,
  });
  if (!loaded.ok) throw new Error(loaded.diagnostics.map(formatDiagnostic).join("\n"));
  return Object.entries(pathsOf(loaded.value)).map(([module, manifest]) => {
    const { go, sha256 }: GoProgram = JSON.parse(readFileSync(manifest, "utf8"));
    return `${basename(module)} built by ${go} with SHA-256 ${sha256}`;
  });
}
