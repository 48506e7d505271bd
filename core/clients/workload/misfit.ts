import { SECOND } from "../../kernel/index.js";
import { describeRequest, describeResult } from "./describe.js";
import type { StoreOperation } from "./evidence.js";
import { perform } from "./perform.js";
import { replay } from "./replay.js";
import { EMPTY_STORE } from "./request.js";

/**
 * Names the operation that does not fit into any order: the first to return of those that the longest partial
 * order leaves out, with what it returned and what was possible after that order.
 */
export function findMisfit(
  operations: readonly StoreOperation[],
  partial: readonly number[],
): { readonly detail: string; readonly misfit?: Misfit } {
  const placed = new Set(partial);
  let misfit: StoreOperation | null = null;
  for (const [index, operation] of operations.entries()) {
    if (placed.has(index) || operation.return === null) continue;
    if (misfit === null || operation.return < (misfit.return ?? 0)) misfit = operation;
  }
  const all = `no order explains the ${operations.length} operations`;
  if (misfit === null) return { detail: all };
  const { states, last } = replay(operations, partial);
  const { input, output, call, return: returned } = misfit;
  const possible = perform(states.get(last) ?? EMPTY_STORE, input);
  const told =
    output === null
      ? "an unknown result"
      : resultText(output.refusal, output.result, output.revision);
  const expected = resultText(possible.refusal, possible.result, possible.state.revision);
  const request = describeRequest(input);
  const [from, to] = [call / SECOND, (returned ?? call) / SECOND];
  return {
    detail:
      `${all}: ${request} from ${from.toFixed(3)} s to ${to.toFixed(3)} s returned ${told}, ` +
      `but after the ${partial.length} operations that fit, ${expected} was possible`,
    misfit: { request, from, to, found: spelledOut(told), possible: spelledOut(expected) },
  };
}

/** An operation that fits into no order. Times are in seconds, and results are spelled out. */
export interface Misfit {
  readonly request: string;
  readonly from: number;
  readonly to: number;
  readonly found: string;
  readonly possible: string;
}

const MISFIT =
  /operations: (.+) from ([\d.]+) s to ([\d.]+) s returned (.+), but after the \d+ operations that fit, (.+) was possible$/s;

/** Reads the detail of a violation, which is all that a log stores. Its times are rounded to ms. */
export function parseMisfit(detail: string): Misfit | null {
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
