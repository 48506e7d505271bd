/** The `write` and `read` of a module that only exports `transact`. Each key of the client gets a list, whose last number is its value. */
import type { Step } from "../../../core/clients/transactions/index.js";
import type { Entry, Server } from "../exchange.js";
import type { Sessions } from "./sessions.js";

/** Above the lists of the transactions, and within 32 bits. By the letter with which the client's keys begin. */
const FIRST_LIST = { k: 1_000_000_000, r: 2_000_000_000 } as const;
const DIGITS = 6;

const numberOf = (text: string): number => Number(text.slice(-DIGITS));

const listOf = (key: string): number => FIRST_LIST[key.startsWith("r") ? "r" : "k"] + numberOf(key);

async function commit(sessions: Sessions, server: Server, step: Step): Promise<number | undefined> {
  const ending = await sessions.transact(server, [step]);
  if (ending.outcome === "unknown") throw ending.error;
  if (ending.outcome === "aborted") throw new Error("the transaction was aborted");
  return ending.lists[0]?.at(-1);
}

export async function writeEntry(sessions: Sessions, server: Server, entry: Entry): Promise<void> {
  const value = numberOf(entry.value);
  await commit(sessions, server, { op: "append", key: listOf(entry.key), value });
}

export async function readEntry(
  sessions: Sessions,
  server: Server,
  { key }: Entry,
): Promise<string | null> {
  const last = await commit(sessions, server, { op: "read", key: listOf(key) });
  return last === undefined ? null : `vq${String(last).padStart(DIGITS, "0")}`;
}
