/** Finds the id of what a request has made, although its reply was lost. */

import { parseJson } from "../../../../core/kernel/index.js";
import { valueIn } from "../../../client/index.js";
import { executionsIn, type Look } from "./views/index.js";

/** A transaction that was rolled back has used up an id too. */
const IDS_AHEAD = 3;

/** The field of the outermost item of a JSON list that has the words of this execution only. */
export function idInList({ reply, execution }: Look, name: string): string | undefined {
  const queue = [parseJson(reply.body)];
  for (const value of queue) {
    if (typeof value !== "object" || value === null) continue;
    const text = JSON.stringify(value);
    const executions = executionsIn(text);
    if (!executions.has(execution)) continue;
    if (executions.size === 1 && Object.hasOwn(value, name))
      return valueIn({ outcome: "ok", body: text }, name);
    for (const each of Object.values(value)) queue.push(each);
  }
  return undefined;
}

/** The ids that follow one that ends in a number, such as `17` or `/notes/17`. */
export function idsAfter(latest: string): string[] {
  const [, before, number, after] = /^(|.*\/)(\d{1,15})(\/?)$/.exec(latest) ?? [];
  if (number === undefined) return [];
  return Array.from({ length: IDS_AHEAD }, (_, i) => `${before}${Number(number) + i + 1}${after}`);
}
