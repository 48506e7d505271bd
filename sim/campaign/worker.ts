import { parentPort, workerData } from "node:worker_threads";
import { formatDiagnostic } from "../../core/kernel/index.js";
import type { Scenario } from "../scenario/index.js";
import { loadPlugins, loadTrials } from "../simulation/index.js";
import type { WorkerMessage, WorkerSetup } from "./pool.js";
import { judge, verdictOfCrash } from "./run.js";

/** A worker thread of a campaign. It receives runs and returns verdicts. */
const { invariants: usual, progress } = workerData as WorkerSetup;
const counter = new Int32Array(progress);
const scenarios = new Map<number, Scenario>();
const onProgress = () => Atomics.add(counter, 0, 1);
const port = parentPort;
if (port === null) throw new Error("campaign/worker runs as a worker thread only");

port.on("message", async (message: WorkerMessage) => {
  const { id, scenario: given, seed, plan, ends, until, invariants = usual } = message;
  if (given !== null) scenarios.set(id, given);
  const scenario = scenarios.get(id);
  if (scenario === undefined) throw new RangeError(`no scenario ${id}`);
  await loadTrials(scenario, invariants);
  const loaded = await loadPlugins(scenario);
  if (!loaded.ok) {
    const reason = loaded.diagnostics.map(formatDiagnostic).join("\n");
    port.postMessage(verdictOfCrash(seed, `PluginError: ${reason}`));
    return;
  }
  const origin = { scenario, seed, invariants, ...(plan === null ? {} : { plan }) };
  port.postMessage(judge(origin, false, { ends, until: until ?? null, onProgress }));
});
onProgress();
