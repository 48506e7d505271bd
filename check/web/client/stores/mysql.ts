import { createHash } from "node:crypto";
import type { Account, Kind } from "./kind.js";
import type { Link } from "./link.js";
import { type Dialect, type Query, SqlStore } from "./sql.js";
import { literal, Refusal, StoreError } from "./store.js";

const quoted = (name: string): string => `CONCAT('\`', REPLACE(${name}, '\`', '\`\`'), '\`')`;
const TABLE = `CONCAT(${quoted("table_schema")}, '.', ${quoted("table_name")})`;
const IS_USERS = "table_schema NOT IN ('mysql', 'sys', 'information_schema', 'performance_schema')";
/** `?` stands for the column. */
const LITERALS = {
  binary: "COALESCE(CONCAT('UNHEX(''', HEX(?), ''')'), 'NULL')",
  text: "COALESCE(CONCAT('''', REPLACE(CONVERT(? USING utf8mb4), '''', ''''''), ''''), 'NULL')",
} as const;

const DIALECT: Dialect = {
  columns: `SELECT ${TABLE}, column_name,
      REPLACE(IF(data_type REGEXP 'blob|binary|^bit$|geometry|point|polygon|linestring', ${literal(LITERALS.binary)}, ${literal(LITERALS.text)}), '?', ${quoted("column_name")})
    FROM information_schema.columns
    WHERE ${IS_USERS} AND extra NOT REGEXP 'VIRTUAL|STORED' AND ${TABLE} IN (
      SELECT ${TABLE} FROM information_schema.tables WHERE ${IS_USERS} AND table_type = 'BASE TABLE')
    ORDER BY table_schema, table_name, ordinal_position`,
  counters: async () =>
    `SELECT ${TABLE}, auto_increment FROM information_schema.tables WHERE ${IS_USERS} AND auto_increment IS NOT NULL`,
  setCounter: (name, value) => `ALTER TABLE ${name} AUTO_INCREMENT = ${value}`,
  quote: (column) => `\`${column.replaceAll("`", "``")}\``,
  // The columns may have any collations, and most of those ignore the case.
  list: (expressions) => `CONCAT_WS(',', ${expressions.map((each) => `CAST(${each} AS BINARY)`)})`,
  literal,
  mark: (row) => `CONCAT(COUNT(*), ' ', COALESCE(SUM(CRC32(${row})), 0))`,
  firesTriggers: true,
  begin: "BEGIN",
};

/** The comment is for MySQL 8, which would keep the counters of a table for a day. */
const SETTINGS =
  "SET foreign_key_checks = 0, sql_mode = 'NO_BACKSLASH_ESCAPES,NO_AUTO_VALUE_ON_ZERO', lock_wait_timeout = 10, innodb_lock_wait_timeout = 10 /*!80000 , information_schema_stats_expiry = 0 */";
const PLUGIN = "mysql_native_password";
/** PROTOCOL_41, SECURE_CONNECTION and PLUGIN_AUTH. */
const CAPABILITIES = 0x200 | 0x8000 | 0x8_0000;
const UTF8MB4 = 45;
const PACKET_MAX = 0xff_ffff;
const FIRST_BYTE = { ok: 0, greeting: 10, null: 0xfb, end: 0xfe, error: 0xff } as const;
const QUERY = "\x03";

function send(link: Link, number: number, body: Buffer): void {
  if (body.length >= PACKET_MAX) throw new StoreError("its rows are too large to be put back");
  const head = Buffer.of(0, 0, 0, number);
  head.writeUIntLE(body.length, 0, 3);
  link.write(Buffer.concat([head, body]));
}

async function receive(link: Link): Promise<Buffer> {
  const body = await link.take((await link.take(4)).readUIntLE(0, 3));
  if (body[0] === FIRST_BYTE.error)
    throw new Refusal(`MySQL says: ${body.toString("utf8", 3).replace(/^#\w{5}/, "")}`);
  return body;
}

function scrambled(password: string, salt: Buffer): Buffer {
  const sha1 = (...parts: readonly Buffer[]): Buffer =>
    createHash("sha1").update(Buffer.concat(parts)).digest();
  const hash = sha1(Buffer.from(password));
  const mask = sha1(salt.subarray(0, 20), sha1(hash));
  return Buffer.from(password === "" ? [] : hash.map((byte, at) => byte ^ mask.readUInt8(at)));
}

function cellsOf(row: Buffer): string[] {
  const cells: string[] = [];
  for (let at = 0; at < row.length;) {
    const first = row.readUInt8(at++);
    // The bytes after that of NULL announce a length of two, three or eight bytes.
    const width = [2, 3, 8][first - FIRST_BYTE.null - 1] ?? 0;
    const size = width > 0 ? row.readUIntLE(at, Math.min(width, 6)) : first % FIRST_BYTE.null;
    at += width + size;
    cells.push(row.toString("utf8", at - size, at));
  }
  return cells;
}

async function rowsUpToEnd(link: Link): Promise<Buffer[]> {
  for (const rows: Buffer[] = []; ;) {
    const row = await receive(link);
    if (row[0] === FIRST_BYTE.end && row.length < 9) return rows;
    rows.push(row);
  }
}

async function logIn(link: Link, { user, password }: Account): Promise<Query> {
  const greeting = await receive(link);
  if (greeting[0] !== FIRST_BYTE.greeting) throw new StoreError("it is no MySQL");
  const at = greeting.indexOf(0) + 5;
  const salt = Buffer.concat([greeting.subarray(at, at + 8), greeting.subarray(at + 27)]);
  const [head, proof] = [Buffer.alloc(32), scrambled(password, salt)];
  head.writeUInt32LE(CAPABILITIES);
  head.writeUInt32LE(PACKET_MAX, 4);
  head.writeUInt8(UTF8MB4, 8);
  const rest = [
    Buffer.from(`${user}\0`),
    Buffer.of(proof.length),
    proof,
    Buffer.from(`${PLUGIN}\0`),
  ];
  send(link, 1, Buffer.concat([head, ...rest]));
  const reply = await receive(link);
  if (reply[0] !== FIRST_BYTE.ok) {
    const [plugin = ""] = reply.toString("latin1", 1).split("\0");
    if (plugin !== PLUGIN && password !== "")
      throw new Refusal(`${user} logs in with ${plugin}, and only ${PLUGIN} is supported`);
    send(link, 3, scrambled(password, reply.subarray(plugin.length + 2)));
    await receive(link);
  }
  const queryOne = async (statement: string): Promise<string[][]> => {
    send(link, 0, Buffer.from(QUERY + statement));
    if ((await receive(link))[0] === FIRST_BYTE.ok) return [];
    // The first list describes the columns.
    await rowsUpToEnd(link);
    return (await rowsUpToEnd(link)).map(cellsOf);
  };
  await queryOne(SETTINGS);
  return async (...statements) => {
    let rows: string[][] = [];
    try {
      for (const statement of statements) rows = await queryOne(statement);
    } catch (error) {
      if (error instanceof Refusal) await queryOne("ROLLBACK");
      throw error;
    }
    return rows;
  };
}

export const mysql: Kind = {
  name: "MariaDB",
  port: 3306,
  schemes: /^(?:mysql2?|mariadb)\b/,
  accounts: (valuesOf) => [
    ...[...valuesOf(/^(?:MYSQL|MARIADB)_ROOT_PASSWORD$/), ""].map((password) => ({
      user: "root",
      password,
    })),
    ...valuesOf(/^(?:MYSQL|MARIADB)_USER$/).flatMap((user) =>
      valuesOf(/^(?:MYSQL|MARIADB)_PASSWORD$/).map((password) => ({ user, password })),
    ),
  ],
  async open(dial, account, place) {
    const query = await logIn(dial(), account);
    const [[isReplica] = []] = await query("SELECT @@read_only");
    return /^(?:1|ON)$/.test(isReplica ?? "") ? [] : [new SqlStore(place, query, DIALECT)];
  },
};
