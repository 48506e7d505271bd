import { createHash, createHmac, pbkdf2Sync } from "node:crypto";
import type { Account, Kind } from "./kind.js";
import type { Link } from "./link.js";
import { type Dialect, type Query, SqlStore } from "./sql.js";
import { literal, Refusal, type Store, StoreError } from "./store.js";

const DIALECT: Dialect = {
  // Lower numbers are the system's own. The tables of extensions, such as PostGIS, are large and never change.
  columns: `SELECT c.oid::regclass, attname, format('quote_nullable(%I)', attname)
    FROM pg_class c JOIN pg_attribute ON attrelid = c.oid
    WHERE c.oid >= 16384 AND attrelid >= 16384 AND relkind = 'r' AND relpersistence <> 't'
      AND attnum > 0 AND NOT attisdropped AND attgenerated = ''
      AND NOT EXISTS (SELECT FROM pg_depend WHERE classid = 'pg_class'::regclass AND objid = c.oid AND deptype = 'e')
    ORDER BY c.oid, attnum`,
  // A program that takes its ids in blocks has the rest of a block in its memory, so its sequence stays.
  async counters(query) {
    const rows = await query(
      "SELECT seqrelid::regclass FROM pg_sequence WHERE seqincrement = 1 AND seqcache = 1 ORDER BY seqrelid",
    );
    const selects = rows.map(
      ([name = ""]) => `SELECT ${literal(name)}, last_value || ',' || is_called FROM ${name}`,
    );
    return selects.join(" UNION ALL ") || undefined;
  },
  setCounter: (name, value) => `SELECT setval(${literal(name)}, ${value})`,
  quote: (column) => `"${column.replaceAll('"', '""')}"`,
  list: (expressions) => expressions.join(" || ',' || "),
  literal,
  mark: () => "count(*) || ' ' || coalesce(sum(xmin::text::bigint), 0)",
  only: "ONLY ",
  override: "OVERRIDING SYSTEM VALUE ",
  begin: "BEGIN",
};

/** A replica fires no trigger, and so checks no foreign key. */
const SETTINGS =
  "SET session_replication_role = replica; SET synchronous_commit = off; SET lock_timeout = '10s'; SET statement_timeout = 0; SET jit = off";
const VERSION_3 = "\0\x03\0\0";
const AUTH = { plain: 3, md5: 5, sasl: 10, saslContinue: 11 } as const;
/** Nobody can listen in on a simulation, and a random one would not repeat. */
const NONCE = "orrery";

function send(link: Link, type: string, text: string): void {
  const size = Buffer.alloc(4);
  size.writeInt32BE(Buffer.byteLength(text) + 4);
  link.write(Buffer.concat([Buffer.from(type), size, Buffer.from(text)]));
}

async function receive(link: Link): Promise<{ type: string; body: Buffer }> {
  const head = await link.take(5);
  if (!/^[A-Za-z\d][\0-\x3f]/.test(head.toString("latin1")) || head.readInt32BE(1) < 4)
    throw new StoreError("it is no PostgreSQL");
  return { type: head.toString("latin1", 0, 1), body: await link.take(head.readInt32BE(1) - 4) };
}

const refusalOf = (body: Buffer): Refusal =>
  new Refusal(`PostgreSQL says: ${/\0M([^\0]*)/.exec(body.toString())?.[1]}`);

/** The last message of SCRAM-SHA-256 (RFC 5802). */
function proofFor(challenge: string, password: string): string {
  const {
    r,
    s = "",
    i,
  } = Object.fromEntries(challenge.split(",").map((each) => [each[0], each.slice(2)]));
  const hmac = (key: Buffer, text: string): Buffer =>
    createHmac("sha256", key).update(text).digest();
  const key = hmac(
    pbkdf2Sync(password, Buffer.from(s, "base64"), Number(i), 32, "sha256"),
    "Client Key",
  );
  const start = `c=biws,r=${r}`;
  const signature = hmac(
    createHash("sha256").update(key).digest(),
    `n=,r=${NONCE},${challenge},${start}`,
  );
  return `${start},p=${Buffer.from(key.map((byte, at) => byte ^ signature.readUInt8(at))).toString("base64")}`;
}

function answerTo(request: Buffer, { user, password }: Account): string | undefined {
  const md5 = (text: string, salt: Uint8Array = new Uint8Array()): string =>
    createHash("md5").update(text).update(salt).digest("hex");
  const first = `n,,n=,r=${NONCE}`;
  const answers: Readonly<Record<number, () => string>> = {
    [AUTH.plain]: () => `${password}\0`,
    [AUTH.md5]: () => `md5${md5(md5(password + user), request.subarray(4))}\0`,
    [AUTH.sasl]: () => `SCRAM-SHA-256\0\0\0\0${String.fromCharCode(first.length)}${first}`,
    [AUTH.saslContinue]: () => proofFor(request.toString("utf8", 4), password),
  };
  return answers[request.readInt32BE(0)]?.();
}

function cellsOf(body: Buffer): string[] {
  let at = 2;
  return Array.from({ length: body.readInt16BE(0) }, () => {
    const start = at + 4;
    at = start + Math.max(0, body.readInt32BE(at));
    return body.toString("utf8", start, at);
  });
}

async function logIn(link: Link, account: Account, database: string): Promise<Query> {
  send(
    link,
    "",
    `${VERSION_3}user\0${account.user}\0database\0${database}\0client_encoding\0UTF8\0\0`,
  );
  for (let message = await receive(link); message.type !== "Z"; message = await receive(link)) {
    if (message.type === "E") throw refusalOf(message.body);
    const answer = message.type === "R" ? answerTo(message.body, account) : undefined;
    if (answer !== undefined) send(link, "p", answer);
  }
  const query: Query = async (...statements) => {
    send(link, "Q", `${statements.join(";")}\0`);
    let [rows, refusal]: [string[][], Refusal | null] = [[], null];
    for (;;) {
      const { type, body } = await receive(link);
      if (type === "T") rows = [];
      if (type === "D") rows.push(cellsOf(body));
      if (type === "E") refusal = refusalOf(body);
      if (type !== "Z") continue;
      if (refusal === null) return rows;
      // A transaction that has failed would refuse all later statements.
      if (body.toString() === "E") await query("ROLLBACK");
      throw refusal;
    }
  };
  await query(SETTINGS);
  return query;
}

export const postgres: Kind = {
  name: "PostgreSQL",
  port: 5432,
  schemes: /^(?:postgres(?:ql)?|postgis)\b/,
  accounts: (valuesOf) =>
    [...valuesOf(/^POSTGRES_USER$/), "postgres"].flatMap((user) =>
      [...valuesOf(/^POSTGRES(?:QL_POSTGRES)?_PASSWORD$/), ""].map((password) => ({
        user,
        password,
      })),
    ),
  async open(dial, account, place) {
    const first = await logIn(dial(), account, "postgres");
    const names = await first(
      "SELECT datname FROM pg_database WHERE datallowconn AND NOT datistemplate AND NOT pg_is_in_recovery() ORDER BY oid",
    );
    const stores: Store[] = [];
    for (const [name = ""] of names) {
      const query = name === "postgres" ? first : await logIn(dial(), account, name);
      stores.push(new SqlStore(`${place}/${name}`, query, DIALECT));
    }
    return stores;
  },
};
