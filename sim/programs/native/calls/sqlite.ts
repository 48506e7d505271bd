/**
 * Shows the statements of SQLite to the trials of requests, which delay them. SQLite sends no message that could be held, and makes
 * its system calls under mutexes that would hold the other threads too. So a breakpoint stops a thread in `sqlite3_step`.
 */

import { type Hold, outside } from "../../runtime/index.js";
import {
  attached,
  breakAtFunction,
  holdThread,
  type Image,
  releaseThread,
  type Task,
  type Thread,
} from "../kernel/index.js";
import { addressesOfFunctions } from "../stacks/index.js";

/** A linker keeps them even if the program calls none, because the table for SQLite's extensions has them all. */
const FUNCTIONS = [
  "sqlite3_step",
  "sqlite3_sql",
  "sqlite3_stmt_busy",
  "sqlite3_stmt_readonly",
  "sqlite3_db_handle",
  "sqlite3_get_autocommit",
] as const;

type Functions = Readonly<Record<(typeof FUNCTIONS)[number], number>>;

/** The first lock on a database is on this byte. See "The Lock-Byte Page" in SQLite's file format. */
const PENDING_BYTE = 0x4000_0000;

/** The programs of each process in which SQLite has been looked for. */
const searched = attached((_: Task) => new WeakSet<Image>());

/** Sets the breakpoint at the first lock that looks like one of SQLite. A statement is prepared under such a lock before it runs. */
export function noteLock(thread: Thread, path: string, from: number): void {
  const { kernel, task } = thread;
  const { run, unit } = kernel.owner;
  // The client of the trials may start after the server. A line without a unit is Orrery's own, such as the one that rewinds the rows.
  if (run.simulation.scenario.workload?.trial === undefined || unit === "") return;
  const isOfSqlite = from === PENDING_BYTE || path.endsWith("-shm");
  if (!isOfSqlite || searched(task).has(task.image)) return;
  searched(task).add(task.image);
  for (const functions of outside(() => addressesOfFunctions(thread, FUNCTIONS)))
    breakAtFunction(thread, functions.sqlite3_step, (each) => reportStep(each, functions));
}

/** SQLite's structures differ between its versions, so its own functions are asked. Each only reads a field. */
function reportStep(thread: Thread, functions: Functions): void {
  const { real, memory, task, kernel } = thread;
  const { owner } = kernel;
  const { onSqliteStatement } = owner.run;
  if (onSqliteStatement === null) return;
  const call = (name: keyof Functions, argument: number, width: "int" | "long"): number =>
    real.callFunction(functions[name], argument, width);
  const statement = real.argument(0, "long");
  // A statement that is busy only fetches its next row.
  if (statement === 0 || call("sqlite3_stmt_busy", statement, "int") !== 0) return;
  const sql = call("sqlite3_sql", statement, "long");
  if (sql === 0) return;
  const database = call("sqlite3_db_handle", statement, "long");
  const helpers = helpersOf(thread);
  onSqliteStatement(owner, {
    sql: memory.bytesOfText(sql).toString(),
    mayWrite: call("sqlite3_stmt_readonly", statement, "int") === 0,
    isInTransaction: call("sqlite3_get_autocommit", database, "int") === 0,
    connection: `${task.pid} ${database}`,
    thread: holdOf([thread]),
    helpers: helpers.length > 0 ? holdOf(helpers) : undefined,
  });
}

/** Only a main thread may be an event loop. It never awaits the threads of V8, and would block on their locks if they were held. */
function helpersOf(thread: Thread): Thread[] {
  const { id, task } = thread;
  if (id !== task.pid) return [];
  return task.threads.filter(
    (each) => each !== thread && !each.isOver && !each.name.includes("V8"),
  );
}

const holdOf = (threads: readonly Thread[]): Hold => ({
  hold: () => threads.forEach(holdThread),
  release: () => threads.forEach(releaseThread),
});
