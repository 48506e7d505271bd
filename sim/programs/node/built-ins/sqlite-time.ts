/** SQLite asks the real machine for the time and for random numbers. A function of the application takes precedence over its own. */
import { randomBytes } from "node:crypto";
import type { DatabaseSync, SQLInputValue, SQLOutputValue } from "node:sqlite";
import { outside } from "../../runtime/index.js";

/** Its functions of dates, with the places of their time values (sqlite.org/lang_datefunc.html). */
const OF_DATES: Readonly<Record<string, readonly number[]>> = {
  date: [0],
  time: [0],
  datetime: [0],
  julianday: [0],
  unixepoch: [0],
  strftime: [1],
  timediff: [0, 1],
};

const KEYWORDS = { current_date: "date", current_time: "time", current_timestamp: "datetime" };

/** A connection that still has SQLite's own functions. */
let plain: DatabaseSync | undefined;

function callAtSimulatedTime(name: string, given: readonly SQLOutputValue[]): SQLInputValue {
  const now = new Date().toISOString();
  const values = [...given];
  for (const place of OF_DATES[name] ?? []) {
    const word = place === values.length ? "now" : String(values[place]).toLowerCase();
    if (word === "now") values[place] = now;
    // This modifier may stand in place of the time.
    else if (/^subsec(?:ond)?$/.test(word)) values.splice(place, 0, now);
  }
  return outside(() => {
    const sql = `select ${name}(${values.map(() => "?")}) as value`;
    return plain?.prepare(sql, { readBigInts: true }).get(...values)?.value ?? null;
  });
}

/** Lets a connection see the clock and the chance of the process whose turn it is. */
export function simulateTime(database: DatabaseSync, Database: typeof DatabaseSync): void {
  plain ??= outside(() => new Database(":memory:"));
  // SQLite's own are allowed in indexes too.
  const options = { deterministic: true, varargs: true, useBigIntArguments: true };
  for (const name of Object.keys(OF_DATES))
    database.function(name, options, (...given) => callAtSimulatedTime(name, given));
  for (const [keyword, name] of Object.entries(KEYWORDS))
    database.function(keyword, () => callAtSimulatedTime(name, []));
  database.function("random", () => randomBytes(8).readBigInt64LE());
  database.function("randomblob", (size) =>
    randomBytes(Math.max(1, Math.trunc(Number(size)) || 1)),
  );
}
