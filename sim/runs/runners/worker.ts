import { Console } from "node:console";
import { parentPort, workerData } from "node:worker_threads";
import type { Scenario } from "../../scenario/index.js";
import { adoptProgramThread } from "../../simulation/index.js";
import { keepCompiledCode } from "../../threads/index.js";
import { verdictOfCrash } from "../judges/judge.js";
import { PropertyMistake } from "../properties/property.js";
import { importPropertySet } from "../properties/property-module.js";
import type { WorkerMessage, WorkerReply, WorkerSetup } from "./pool.js";
import { execute } from "./runner.js";

/** A worker thread of a campaign. It receives runs and returns verdicts. */
const { progress, programs } = workerData as WorkerSetup;
if (programs !== null) adoptProgramThread(programs);
const counter = new Int32Array(progress);
const scenarios = new Map<number, Scenario>();
const onProgress = () => void Atomics.add(counter, 0, 1);
const port = parentPort;
if (port === null) throw new Error("campaign/worker runs as a worker thread only");
// Standard output is for the report, not for what properties and plugins print.
globalThis.console = new Console(process.stderr);

async function replyTo(message: WorkerMessage): Promise<WorkerReply> {
  const { id, scenario: given, properties: modules, ...run } = message;
  if (given !== null) scenarios.set(id, given);
  const scenario = scenarios.get(id);
  if (scenario === undefined) throw new RangeError(`no scenario ${id}`);
  const properties =
    modules === null ? undefined : await importPropertySet(modules).catch(() => null);
  if (properties === null) return { cannotLoad: true };
  try {
    return await execute({ ...run, scenario, properties }, { onProgress, mayDelegate: true });
  } catch (error) {
    if (error instanceof PropertyMistake) return { mistake: error.message };
    return verdictOfCrash(run.seed, String(error));
  }
}

port.on("message", async (message: WorkerMessage) => {
  const reply = await replyTo(message);
  keepCompiledCode();
  port.postMessage(reply);
});
onProgress();
