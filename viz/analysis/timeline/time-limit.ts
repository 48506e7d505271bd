import { createContext, Script } from "node:vm";

const sandbox = createContext({ task: null });
const call = new Script("task()");

/**
 * Runs a task and stops it after a time limit, even inside a regular expression that backtracks without
 * end. A stopped task may have done half of its work. A call takes about 0.2 ms, so test many texts in one.
 *
 * @param limitMs - whole milliseconds, at least 1
 * @returns false if the task was stopped
 * @throws what the task throws
 */
export function runWithin(limitMs: number, task: () => void): boolean {
  sandbox.task = task;
  try {
    call.runInContext(sandbox, { timeout: limitMs });
    return true;
  } catch (error) {
    if (isTimeout(error)) return false;
    throw error;
  } finally {
    sandbox.task = null;
  }
}

function isTimeout(error: unknown): boolean {
  if (typeof error !== "object" || error === null || !("code" in error)) return false;
  return error.code === "ERR_SCRIPT_EXECUTION_TIMEOUT";
}
