/** Reads a history of transactions from the claims that `isolated` judges. */
import type { Step, Transaction } from "../clients/transactions/index.js";
import type { Said } from "./claims.js";
import { fieldsOf } from "./fields.js";

/** Its times are the numbers of its claims in the log. */
export interface ClaimedTransaction extends Transaction {
  /** The server that its beginning names, or else the copy that has said it. */
  readonly server: string;
  readonly claims: readonly Said[];
}

export interface UnfitClaim {
  readonly claim: Said;
  readonly expected: string;
}

const STEPS = 'steps such as [{ op: "append", key: 1, value: 7 }, { op: "read", key: 2 }]';

const isNumbers = (list: unknown): list is number[] =>
  Array.isArray(list) && list.every((value) => typeof value === "number");

function isStep(step: unknown): step is Step {
  const { op, key, value } = fieldsOf(step);
  const hasKey = typeof key === "number" || typeof key === "string";
  return hasKey && (op === "read" || (op === "append" && typeof value === "number"));
}

/** The transactions in the order of their beginnings. One without an end has an unknown outcome. */
export function transactionsIn(
  begins: readonly Said[],
  ends: readonly Said[],
): ClaimedTransaction[] | UnfitClaim {
  const history: ClaimedTransaction[] = [];
  const open = new Map<string, number>();
  const hasOneSpeaker = begins.every(({ who }) => who === begins[0]?.who);
  const isEnd = new Set(ends);
  for (const claim of [...begins, ...ends].sort((a, b) => a.seq - b.seq)) {
    const { id, at, steps, outcome, lists } = fieldsOf(claim.value);
    const pair = JSON.stringify([claim.who, id]);
    if (!isEnd.has(claim)) {
      if (!Array.isArray(steps) || !steps.every(isStep)) return { claim, expected: STEPS };
      open.set(pair, history.length);
      const name = `T${id ?? history.length + 1}${hasOneSpeaker ? "" : ` of ${claim.who}`}`;
      const server = typeof at === "string" ? at : claim.who;
      history.push({ name, server, outcome: "unknown", steps, began: claim.seq, claims: [claim] });
      continue;
    }
    const index = open.get(pair) ?? -1;
    const begun = history[index];
    if (begun === undefined) return { claim, expected: "a beginning before it, with the same id" };
    open.delete(pair);
    if (outcome !== "committed" && outcome !== "aborted")
      return { claim, expected: 'the outcome "committed" or "aborted"' };
    const done: Step[] = [];
    for (const [i, step] of begun.steps.entries()) {
      const list: unknown = Array.isArray(lists) ? lists[i] : undefined;
      if (step.op === "append" || outcome === "aborted") done.push(step);
      else if (isNumbers(list)) done.push({ ...step, list });
      else return { claim, expected: `lists[${i}] with the numbers that step ${i} has read` };
    }
    const claims = [...begun.claims, claim];
    history[index] = { ...begun, outcome, steps: done, ended: claim.seq, claims };
  }
  return history;
}
