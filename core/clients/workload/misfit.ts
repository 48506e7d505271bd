import { type Micros, SECOND } from "../../kernel/index.js";
import { describeRequest, describeResult } from "./describe.js";
import type { StoreOperation } from "./evidence.js";
import { perform } from "./perform.js";
import { replay } from "./replay.js";
import { EMPTY_STORE } from "./request.js";

/**
 * Names the operation that does not fit into any order: the first to return of those that the longest partial
 * order leaves out, with what it returned and what was possible after that order.
 */
export function misfitOf(
  operations: readonly StoreOperation[],
  partial: readonly number[],
): string {
  const placed = new Set(partial);
  let misfit: StoreOperation | null = null;
  for (const [index, operation] of operations.entries()) {
    if (placed.has(index) || operation.return === null) continue;
    if (misfit === null || operation.return < (misfit.return ?? 0)) misfit = operation;
  }
  const all = `no order explains the ${operations.length} operations`;
  if (misfit === null) return all;
  const { states, last } = replay(operations, partial);
  const { input, output, call, return: returned } = misfit;
  const possible = perform(states.get(last) ?? EMPTY_STORE, input);
  const told =
    output === null
      ? "an unknown result"
      : resultText(output.refusal, output.result, output.revision);
  const expected = resultText(possible.refusal, possible.result, possible.state.revision);
  const when = `${seconds(call)} to ${seconds(returned ?? call)}`;
  return (
    `${all}: ${describeRequest(input)} from ${when} returned ${told}, ` +
    `but after the ${partial.length} operations that fit, ${expected} was possible`
  );
}

/** What `misfitOf` has put into words. Times are in seconds, rounded to ms. */
export interface Misfit {
  readonly request: string;
  readonly from: number;
  readonly to: number;
  readonly found: string;
  readonly possible: string;
}

const MISFIT =
  /operations: (.+) from ([\d.]+) s to ([\d.]+) s returned (.+), but after the \d+ operations that fit, (.+) was possible$/s;

/** Reads the detail of a violation, which is all that a log stores. Results that are short there are spelled out. */
export function misfitIn(detail: string): Misfit | null {
  const [, request, from, to, found = "", possible = ""] = MISFIT.exec(detail) ?? [];
  if (request === undefined) return null;
  return {
    request,
    from: Number(from),
    to: Number(to),
    found: spelledOut(found),
    possible: spelledOut(possible),
  };
}

function spelledOut(result: string): string {
  return result
    .replace(/^absent at/, "nothing at")
    .replace(/^then at/, "success at")
    .replace(/^else at/, "its other branch at");
}

function resultText(
  refusal: string | null,
  result: Parameters<typeof describeResult>[0],
  revision: number | null,
): string {
  if (refusal !== null) return JSON.stringify(refusal);
  return `${describeResult(result)}at revision ${revision ?? "unknown"}`;
}

function seconds(at: Micros): string {
  return `${(at / SECOND).toFixed(3)} s`;
}
