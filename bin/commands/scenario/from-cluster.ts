import { basename } from "node:path";
import type { Micros } from "../../../core/kernel/index.js";
import { FILE_BYTES_MAX, loadScenario } from "../../../sim/scenario/index.js";
import { scenarioFromCluster } from "../../../sim/twin/index.js";
import { isStream, saveOutput } from "../../output/index.js";
import { commandLine } from "../../terminal/invocation.js";
import { accept } from "../../terminal/refuse.js";
import { openInventory } from "../plan/inventory.js";

/** Writes the scenario of a Kubernetes cluster, and its snapshot beside it. `reject` ends the program. */
export function writeCluster(
  path: string,
  { duration, out }: { readonly duration?: Micros; readonly out?: string },
  reject: (found: string, advice: string, expected: string) => never,
): void {
  if (out === undefined || isStream(out)) {
    const advice = "Add --out cluster.yaml. The pods go into a second file beside it.";
    reject("a Kubernetes cluster", advice, "a file for the scenario");
  }
  const { controllers = [], doubts = [], kubernetes } = openInventory(path, {});
  if (kubernetes === undefined) {
    reject("a list of hosts", "Use the output of kubectl get -o json.", "objects of Kubernetes");
  }
  const beside = `${out.replace(/\.ya?ml$/, "")}.snapshot.json`;
  const { scenario, snapshot } = scenarioFromCluster(kubernetes, {
    source: basename(path),
    file: basename(beside),
    duration,
    controller: controllers[0]?.settings.name,
    doubts: doubts.map(({ reason }) => reason),
  });
  const bytes = Buffer.byteLength(snapshot);
  if (bytes > FILE_BYTES_MAX) {
    const found = `${kubernetes.pods.length} pods, whose snapshot has ${bytes} bytes`;
    reject(found, "`orrery plan` takes larger clusters.", `at most ${FILE_BYTES_MAX} bytes`);
  }
  const isSaved = saveOutput(
    { path: beside, kind: "file", content: snapshot },
    { path: out, kind: "file", content: scenario },
  );
  if (!isSaved) return;
  console.log(`Wrote ${out} and ${beside}. Run it:\n\n  ${commandLine("run", out)}`);
  accept(loadScenario(out));
}
