import { parentPort, workerData } from "node:worker_threads";
import { keepCompiledCode } from "../threads/index.js";
import { digestsOf } from "./forecast.js";
import type { Batch } from "./threads.js";

/** A thread that executes some runs of a plan, and ends. It sends null after each, and then their digests. */
const { count, first, plan, questions } = workerData as Batch;
if (parentPort === null) throw new Error("plan-worker runs as a worker thread only");
const digests = digestsOf(plan, questions, first, count, () => parentPort?.postMessage(null));
keepCompiledCode();
parentPort.postMessage(digests);
