import { parentPort } from "node:worker_threads";
import { answerOf, bandOf } from "./service-answer.js";
import type { ServiceCase } from "./service-case.js";

/** The thread of a `ServiceForecaster`. It replies to each message with the result of one of these. */
const TASKS = { answer: answerOf, band: bandOf };

export type Tasks = typeof TASKS;

if (parentPort === null) throw new Error("service-worker runs as a worker thread only");
parentPort.on("message", ([task, asked]: readonly [keyof Tasks, ServiceCase]) =>
  parentPort?.postMessage(TASKS[task](asked)),
);
