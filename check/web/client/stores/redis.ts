import type { Kind } from "./kind.js";
import type { Link } from "./link.js";
import {
  expectFewRows,
  literal,
  minus,
  Refusal,
  type Snapshot,
  type Store,
  StoreError,
  type Table,
} from "./store.js";

type Value = string | readonly Value[];

/** Each reading takes all keys. */
const KEYS_MAX = 10_000;
/** Gives five texts for each key of a database: its name, its value in a form that can be compared, its dump, its time to live, and its type. */
const READ = `
local reads = {string = {'GET'}, hash = {'HGETALL'}, list = {'LRANGE', 0, -1}, set = {'SMEMBERS'}, zset = {'ZRANGE', 0, -1, 'WITHSCORES'}, stream = {'XLEN'}}
local all = {}
for _, key in ipairs(redis.call('KEYS', '*')) do
  local kind = redis.call('TYPE', key).ok
  local read = reads[kind] or {'DUMP'}
  local value = redis.call(read[1], key, unpack(read, 2))
  if kind == 'hash' then
    local fields = {}
    for i = 1, #value, 2 do fields[#fields + 1] = value[i] .. '=' .. value[i + 1] end
    value = fields
  end
  if kind == 'hash' or kind == 'set' then table.sort(value) end
  if type(value) == 'table' then value = table.concat(value, ' ') end
  all[#all + 1] = {key, value, redis.call('DUMP', key), redis.call('PTTL', key), kind}
end
return all`;
const COLUMNS = ["key", "type", "value", "expires"];

/** Bytes are read and written as Latin-1, which keeps them as they are. */
async function receive(link: Link): Promise<Value> {
  const line = (await link.line()).trimEnd();
  const [type, rest] = [line[0], line.slice(1)];
  if (type === "-") throw new Refusal(`Redis says: ${rest}`);
  if (type === "+" || type === ":") return rest;
  if (rest === "-1") return "";
  if (type === "$") return (await link.take(Number(rest) + 2)).toString("latin1", 0, Number(rest));
  if (type !== "*") throw new StoreError("it is no Redis");
  const values: Value[] = [];
  while (values.length < Number(rest)) values.push(await receive(link));
  return values;
}

function ask(link: Link, ...words: readonly string[]): Promise<Value> {
  const parts = words.map((word) => `$${word.length}\r\n${word}\r\n`);
  link.write(Buffer.from(`*${words.length}\r\n${parts.join("")}`, "latin1"));
  return receive(link);
}

/** The keys with one prefix count as a table, so that a random session does not hide what the others have. */
const tableOf = (key: string): string =>
  `${key.replace(/[^:]*$/, "").replace(/[\w-]*\d[\w-]*/g, "#")}*`;

interface Entry {
  readonly database: string;
  readonly key: string;
  readonly dump: string;
  readonly lifeMs: number;
}

class RedisStore implements Store {
  /** By table and row, what it takes to make the key again. */
  readonly #entries = new WeakMap<Table, Map<string, Entry>>();

  constructor(
    private readonly place: string,
    private readonly link: Link,
  ) {}

  async survey(): Promise<string> {
    return "";
  }

  async read(): Promise<Snapshot> {
    const { link, place } = this;
    const tables = new Map<string, Table & { readonly rows: string[] }>();
    const keyspace = `${await ask(link, "INFO", "keyspace")}`;
    for (const [, database = "", count] of keyspace.matchAll(/^db(\d+):keys=(\d+)/gm)) {
      expectFewRows(place, Number(count), KEYS_MAX);
      await ask(link, "SELECT", database);
      for (const texts of await ask(link, "EVAL", READ, "0")) {
        const [key = "", value = "", dump = "", life, type = ""] = [...texts].map(String);
        const name = tableOf(key);
        const id = `${place} ${database} ${name}`;
        const table = tables.getOrInsert(id, { name, columns: COLUMNS, isOfKeys: true, rows: [] });
        const row = [key, type, value, `${Number(life) >= 0}`].map(literal).join();
        const entry = {
          database,
          key,
          dump,
          lifeMs: Number(life) < 0 ? 0 : Math.max(1, Number(life)),
        };
        table.rows.push(row);
        this.#entries.set(table, (this.#entries.get(table) ?? new Map()).set(row, entry));
      }
    }
    return { tables, counters: new Map() };
  }

  async rewind(now: Snapshot, to: Snapshot): Promise<boolean> {
    const onlyIn = (one: Snapshot, other: Snapshot): Entry[] =>
      [...one.tables].flatMap(([id, table]) => {
        const entries = this.#entries.get(table);
        const rows = entries ? minus(table.rows, other.tables.get(id)?.rows ?? []) : [];
        return rows.flatMap((row) => entries?.get(row) ?? []);
      });
    const commands = [
      ...onlyIn(now, to).map(({ database, key }) => ({ database, words: ["DEL", key] })),
      ...onlyIn(to, now).map(({ database, key, lifeMs, dump }) => ({
        database,
        words: ["RESTORE", key, String(lifeMs), dump, "REPLACE"],
      })),
    ];
    for (const { database, words } of commands) {
      await ask(this.link, "SELECT", database);
      await ask(this.link, ...words);
    }
    return commands.length > 0;
  }
}

export const redis: Kind = {
  name: "Redis",
  port: 6379,
  schemes: /^(?:redis|valkey)\b/,
  accounts: (valuesOf) =>
    ["", ...valuesOf(/(?:REDIS|VALKEY)\w*_(?:PASS|PASSWORD|AUTH)$/)].map((password) => ({
      user: "",
      password,
    })),
  async open(dial, { user, password }, place) {
    const link = dial();
    const secret = Buffer.from(password).toString("latin1");
    if (password !== "") await ask(link, "AUTH", ...(user === "" ? [] : [user]), secret);
    const [role] = await ask(link, "ROLE");
    return role === "master" ? [new RedisStore(place, link)] : [];
  },
};
