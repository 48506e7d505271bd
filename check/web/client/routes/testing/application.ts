/** An application and its database in memory. Each statement passes the wire, so that trials can delay, reset or kill it. */
import { SECOND } from "../../../../../core/kernel/index.js";
import type { Reply } from "../../../../client/protocols.js";
import { callOf, scriptedCommand } from "../../../../client/testing/http.js";
import { pointOf } from "../../../../client/testing/points.js";
import { A, replyOf, scriptedClient } from "../../../../client/testing/scripted.js";
import type { Call } from "../../recording/index.js";
import type { Snapshot } from "../../stores/index.js";
import type { Point, Wire } from "../../trials/index.js";
import { Bench } from "../bench.js";
import { record } from "../record.js";

export interface Row {
  readonly id: number;
  readonly text: string;
}

/** What a handler can do. Each statement commits by itself, and throws if it loses its connection. */
export interface Context {
  readonly call: Call;
  /** Counts the requests of this handler from 1. No rewind undoes that. */
  readonly visit: number;
  select(table: string): Promise<Row[]>;
  /** Several tables get their rows in one transaction. */
  insert(tables: string | string[], text?: string): Promise<void>;
  /** Sets the text of all rows. */
  update(table: string, text: string): Promise<void>;
  remove(table: string): Promise<void>;
  /** A write that changes no row, such as a request to another service. */
  touch(text: string, fields?: Partial<Point>): Promise<void>;
  /** Leaves some work to a worker. */
  later(seconds: number, work: () => Promise<unknown>): void;
}

/** Returns a reply in the form of `replyOf`, or nothing for 200. A lost connection gives 500, and an `Error` reaches the test. */
export type Handler = (context: Context) => Promise<unknown>;

export interface Application {
  /** By method and URL, with `{id}` for a number. By default, the recording has one request for each. The reply to `/events` stays open. */
  readonly routes: Readonly<Record<string, Handler>>;
  readonly recording?: readonly string[];
  /** By table, the texts of its first rows. */
  readonly rows?: Readonly<Record<string, string[]>>;
  /** A job that runs without any request. The wire takes its statements for polls. */
  readonly timer?: readonly [seconds: number, job: Handler];
  /** The status with which the command of `--tests` ends. */
  readonly code?: number;
  readonly headers?: Readonly<Record<string, Call["headers"]>>;
  readonly workload?: object;
  readonly stores?: object;
}

/** Each table has the columns `id` and `text`, and each row is given as `7 a`. */
export const snapshotOf = (tables: Readonly<Record<string, string[]>>): Snapshot => ({
  counters: new Map(),
  tables: new Map(
    Object.entries(tables).map(([name, all]) => [
      name,
      { name, columns: ["id", "text"], rows: all.map((row) => row.replace(/ (.*)/, ",'$1'")) },
    ]),
  ),
});

/** A read that shows all rows of some tables. */
export const listOf =
  (...tables: string[]): Handler =>
  async ({ select }) => {
    const lists: Record<string, Row[]> = {};
    for (const table of tables) lists[table] = await select(table);
    return `200 ${JSON.stringify(lists)}`;
  };

class Database {
  state: Snapshot = snapshotOf({});

  rowsOf(table: string): Row[] {
    return (this.state.tables.get(table)?.rows ?? []).map((row) => ({
      id: Number.parseInt(row, 10),
      text: row.slice(row.indexOf("'") + 1, -1),
    }));
  }

  set(table: string, rows: readonly Row[]): void {
    const { tables } = snapshotOf({ [table]: rows.map(({ id, text }) => `${id} ${text}`) });
    this.state = { ...this.state, tables: new Map([...this.state.tables, ...tables]) };
  }

  insert(table: string, text: string): void {
    const id = Number(this.state.counters.get(table)) + 1;
    this.state = { ...this.state, counters: new Map(this.state.counters).set(table, `${id}`) };
    this.set(table, [...this.rowsOf(table), { id, text }]);
  }
}

/** The tables that have a sequence. */
const TABLES = ["orders", "lines", "stock", "notes", "beats", "sessions"];

export function benchOf(application: Application) {
  const { routes, recording = Object.keys(routes), rows = {}, timer, headers = {} } = application;
  const calls = recording.map((line) => callOf(line, A, headers[line]));
  const shell = scriptedCommand(
    calls,
    (call) => (call.url === "/events" ? Promise.resolve(null) : send(call)),
    application.code,
  );
  const { client, run, finish } = scriptedClient({
    workload: { tests: "./smoke", trial: "routes", ...application.workload },
    run: { shell, schedule: (_at: number, act: () => void) => void client.sleep(0).then(act) },
  });
  const database = new Database();
  database.state = { ...database.state, counters: new Map(TABLES.map((table) => [table, "0"])) };
  for (const [table, texts] of Object.entries(rows))
    for (const text of texts) database.insert(table, text);

  const counts = { kills: 0, recoveries: 0 };
  const visits = new Map<string, number>();
  const shapes = new Map<string, number>();
  const wire: Wire = Object({
    statementCount: 0,
    mayExpire: false,
    restartCount: () => shapes.clear(),
    trace() {},
  });
  const newProcess = () => ({
    host: "web",
    isAlive: true,
    run,
    kill() {
      this.isAlive = false;
      counts.kills++;
    },
  });
  let server = newProcess();

  /** Ends when the message arrives. */
  async function pass(caller: typeof server, kind: Point["kind"], text: string, fields?: object) {
    const visit = (shapes.get(kind + text) ?? 0) + 1;
    shapes.set(kind + text, visit);
    await new Promise<void>((release, interrupt) => {
      let isHeld = false;
      const end = { hold: () => (isHeld = true), release, interrupt };
      const name = `${kind} ${text} ${visit}`;
      const point = pointOf(kind, text, { name, visit, caller, end, at: run.at, ...fields });
      wire.onPoint?.(point);
      if (!isHeld) release();
    });
    if (!caller.isAlive) throw new Error("killed");
  }

  function contextOf(call: Call, visit: number, isPoll = false): Context {
    const caller = server;
    async function execute<Result>(text: string, act: () => Result, fields?: Partial<Point>) {
      if (!caller.isAlive) throw new Error("killed");
      wire.statementCount++;
      if (isPoll) return act();
      await pass(caller, "request", text, fields);
      const result = act();
      if (fields?.kind === undefined) await pass(caller, "reply", text, fields);
      return result;
    }
    return {
      call,
      visit,
      select: (table) => execute(`SELECT ${table}`, () => database.rowsOf(table)),
      insert: (tables, text = "a") =>
        execute(`INSERT ${tables}`, () => {
          for (const table of [tables].flat()) database.insert(table, text);
        }),
      update: (table, text) =>
        execute(`UPDATE ${table}`, () =>
          database.set(
            table,
            database.rowsOf(table).map(({ id }) => ({ id, text })),
          ),
        ),
      remove: (table) => execute(`DELETE ${table}`, () => database.set(table, [])),
      touch: (text, fields) => execute(text, () => {}, fields),
      later: (seconds, work) =>
        void client
          .sleep(seconds * SECOND)
          .then(work)
          .catch(() => {}),
    };
  }

  async function send(call: Call): Promise<Reply> {
    if (!server.isAlive) return replyOf("closed");
    const [caller, route] = [server, `${call.method} ${call.url.replace(/\d+/g, "{id}")}`];
    const visit = (visits.get(route) ?? 0) + 1;
    visits.set(route, visit);
    const text = await routes[route]?.(contextOf(call, visit)).catch((error) => {
      if (error instanceof Error && caller.isAlive) throw error;
      return caller.isAlive ? "500 oops" : "silent";
    });
    const reply = replyOf(typeof text === "string" ? text : "200 {}");
    return text === "silent" ? reply : { ...reply, headers: {} };
  }

  async function repeat([seconds, job]: NonNullable<Application["timer"]>): Promise<never> {
    for (let visit = 1; ; visit++) {
      await client.sleep(seconds * SECOND);
      await job(contextOf(callOf(""), visit, true)).catch(() => {});
    }
  }
  if (timer !== undefined) void repeat(timer);

  const stores = {
    hosts: new Set(["db"]),
    refusals: new Map(),
    caches: new Set(),
    hasFiles: false,
    isEmpty: false,
    open: async () => {},
    survey: async () => "",
    read: async () => database.state,
    rewind: async (state: Snapshot) => Boolean(Object.assign(database, { state })),
    ...application.stores,
  };
  const bench = new Bench(client, wire, Object(stores));
  async function recover(): Promise<void> {
    counts.recoveries++;
    server = newProcess();
  }
  Object.assign(bench, { send, recover });
  return { bench, finish, run, counts, record: () => finish(record(bench, [A])) };
}
