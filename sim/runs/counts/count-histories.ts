import type { Simulation } from "../../simulation/index.js";
import type { TestedHistories } from "./tested.js";

/**
 * Counts the requests of a run's clients.
 *
 * @param isDecided - whether the check of the history had a result; null if there was no check
 */
export function countHistory(
  { scenario, clients }: Simulation,
  isDecided: boolean | null,
): TestedHistories | null {
  if (scenario.clients.length === 0) return null;
  const { calls } = clients.history.history();
  const succeeded = calls.filter(({ response }) => response?.ok === true);
  return {
    decided: Number(isDecided === true),
    undecided: Number(isDecided === false),
    requests: calls.length,
    succeeded: succeeded.length,
    reads: succeeded.filter(({ request: { op } }) => op === "kv-range" || op === "kv-txn").length,
  };
}
