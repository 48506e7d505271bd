/** Valid conversations, with the lines that `transcriptOf` must give for them. */

import { Conversation } from "../index.js";
import type { Answer } from "../protocol.js";

export type Write = readonly ["client" | "server", Buffer];
type Part = string | Buffer;

export interface Script {
  readonly writes: readonly Write[];
  readonly lines: readonly string[];
}

const join = (...parts: Part[]): Buffer =>
  Buffer.concat(
    parts.map((part) => (typeof part === "string" ? Buffer.from(part, "latin1") : part)),
  );
export const client = (...parts: Part[]): Write => ["client", join(...parts)];
export const server = (...parts: Part[]): Write => ["server", join(...parts)];
const be = (value: number, size = 4): Buffer =>
  Buffer.from(value.toString(16).padStart(2 * size, "0"), "hex");
const le = (value: number, size = 4): Buffer => be(value, size).reverse();

export const mask = (text: string): string => text.replaceAll("s3cr3t", "$TOKEN");

/** A line for each statement, with "!" if it may write and "?" if not, and for each answer. */
export function transcriptOf(
  writes: readonly Write[],
  conversation = new Conversation(mask),
): string[] {
  return writes.flatMap(([side, bytes]) =>
    side === "client"
      ? conversation.sent(bytes).map(({ text, mayWrite }) => `${mayWrite ? "!" : "?"} ${text}`)
      : conversation
          .replied(bytes)
          .map(({ statement, text }: Answer) => `${statement.text.split(" ", 1)} → ${text}`),
  );
}

export const pg = (type: string, ...parts: Part[]): Buffer =>
  join(type, be(join(...parts).length + 4), ...parts);
export const STARTUP = client(pg("", be(3 << 16), "user\0app\0\0"));
const READY = pg("Z", "I");
const bind = (name: string, format: number, ...values: Part[]): Buffer =>
  join(
    pg(
      "B",
      `\0${name}\0`,
      be(1, 2),
      be(format, 2),
      be(values.length, 2),
      ...values.flatMap((value) => [be(value.length), value]),
      be(0, 2),
    ),
    pg("E", "\0", be(0)),
  );
const LARGE = "x".repeat(100_000);

const postgres: Script = {
  writes: [
    client(be(8), be(80_877_103)),
    server("N"),
    STARTUP,
    server(pg("R", be(3))),
    client(pg("p", "hunter2\0")),
    server(pg("R", be(0)), READY),
    client(pg("Q", `BEGIN; UPDATE "items" SET note = 'a;s3cr3t'; SELECT 1/0; COMMIT\0`)),
    server(
      pg("C", "BEGIN\0"),
      pg("A", be(1), "jobs\0\0"),
      pg("C", "UPDATE 1\0"),
      pg("E", "SERROR\0Mdivision by zero\0\0"),
      READY,
    ),
    client(
      pg("P", "s1\0SELECT stock FROM items WHERE id = $2 AND sku = $1\0", be(0, 2)),
      pg("D", "Ss1\0"),
      pg("S"),
    ),
    server(pg("1"), pg("t", be(2, 2), be(25), be(23)), pg("n"), READY),
    client(
      bind("s1", 1, "kq1", be(7)),
      pg("P", "\0INSERT INTO notes VALUES ($1)\0", be(0, 2)),
      bind("", 0, LARGE),
      pg("S"),
    ),
    server(
      pg("2"),
      pg("D", LARGE),
      pg("C", "SELECT 1\0"),
      pg("1"),
      pg("2"),
      pg("C", "INSERT 0 1\0"),
      READY,
    ),
    client(pg("P", "\0COPY notes FROM STDIN\0", be(0, 2)), bind("", 0), pg("S")),
    server(pg("1"), pg("2"), pg("G", "\0\0\0")),
    client(pg("d", "a\n"), pg("c"), pg("S"), pg("Q", "ALTER ROLE app PASSWORD 'hunter2'\0")),
    server(pg("C", "COPY 1\0"), READY, pg("C", "ALTER ROLE\0"), READY),
  ],
  lines: [
    "? BEGIN",
    "! UPDATE items SET note = 'a;$TOKEN'",
    "? SELECT 1/0",
    "! COMMIT",
    "BEGIN → BEGIN",
    "UPDATE → UPDATE 1",
    "SELECT → ERROR: division by zero",
    "COMMIT → skipped",
    "? SELECT stock FROM items WHERE id = 7 AND sku = 'kq1'",
    `! INSERT INTO notes VALUES ('${"x".repeat(79)}…')`,
    "SELECT → 1 row",
    "INSERT → INSERT 1",
    "! COPY notes FROM STDIN",
    "! ALTER ROLE app PASSWORD '[secret]'",
    "COPY → COPY 1",
    "ALTER → ALTER ROLE",
  ],
};

const packets = (first: number, ...bodies: Part[]): Buffer =>
  join(...bodies.flatMap((body, at) => [le(body.length, 3), le(first + at, 1), body]));
const ok = (changed: number, status = 2): Buffer =>
  join("\0", le(changed, 1), "\0", le(status, 2), "\0\0");
const [COLUMN, EOF] = ["\x03def", "\xfe\0\0\x02\0"];
export const mysqlLogin = (capabilities: number, ofMariadb = 0): Write[] => [
  server(
    packets(
      0,
      join(
        "\x0a8.0\0",
        Buffer.alloc(13),
        le(capabilities & 0xffff, 2),
        "\0\0\0",
        le(capabilities >> 16, 2),
        Buffer.alloc(7),
        le(ofMariadb),
      ),
    ),
  ),
  client(packets(1, join(le(capabilities), Buffer.alloc(24), le(ofMariadb), "app\0hunter2"))),
  server(packets(2, ok(0))),
];

/** With query attributes, and without EOF after the columns. */
const mysql: Script = {
  writes: [
    ...mysqlLogin(1 | (1 << 9) | (1 << 24) | (1 << 27)),
    client(
      packets(
        0,
        "\x03\x01\x01\0\x01\xfe\0\x01a\x01bUPDATE `items` SET n = 1; SELECT n FROM items FOR UPDATE",
      ),
    ),
    server(packets(1, ok(1, 8), "\x01", COLUMN, "\x011", "\0", "\xfe\0\0\x02\0\0\0")),
    client(packets(0, "\x16INSERT INTO notes VALUES (?, ?, ?)")),
    server(packets(1, join("\0", le(5), le(0, 2), le(3, 2), "\0\0\0"), COLUMN, COLUMN, COLUMN)),
    client(
      packets(
        0,
        join(
          "\x17",
          le(5),
          "\0",
          le(1),
          "\x03\x04\x01\x03\0\0\xfd\0\0\xfd\0\0",
          le(0xffff_fffe),
          "\x03vq1",
        ),
      ),
    ),
    server(packets(1, "\xff\x26\x04#23000Duplicate entry")),
  ],
  lines: [
    "! UPDATE items SET n = 1",
    "! SELECT n FROM items FOR UPDATE",
    "UPDATE → OK, 1 row",
    "SELECT → 2 rows",
    "! INSERT INTO notes VALUES (-2, 'vq1', NULL)",
    "INSERT → ERROR: Duplicate entry",
  ],
};

/** It executes a statement before it has its id, and skips known columns. */
const mariadb: Script = {
  writes: [
    ...mysqlLogin(1 << 9, 1 << 4),
    client(
      packets(0, "\x16SELECT n FROM items WHERE sku = ?"),
      packets(0, join("\x17", le(0xffff_ffff), "\0", le(1), "\0\x01\xfd\0\x03kq1")),
      packets(0, "\x0e"),
    ),
    server(
      packets(1, join("\0", le(1), le(1, 2), le(1, 2), "\0\0\0"), COLUMN, EOF, COLUMN, EOF),
      packets(1, "\x01\0", EOF, "\0\0\x01", EOF),
      packets(1, ok(0)),
    ),
  ],
  lines: ["? SELECT n FROM items WHERE sku = 'kq1'", "? PING", "SELECT → 1 row", "PING → OK"],
};

export const resp = (...words: string[]): string =>
  `*${words.length}\r\n${words.map((word) => `$${word.length}\r\n${word}\r\n`).join("")}`;
const subscribed = (channel: string, count: number): string =>
  `*3\r\n$9\r\nsubscribe\r\n$1\r\n${channel}\r\n:${count}\r\n`;

const redis: Script = {
  writes: [
    client(
      resp("AUTH", "hunter2"),
      resp("set", "cache:kq1", "vq1", "EX", "30"),
      resp("GET", "a"),
      resp("HGETALL", "b"),
    ),
    server(
      "+OK\r\n+OK\r\n>2\r\n$10\r\ninvalidate\r\n*1\r\n$1\r\na\r\n$-1\r\n|1\r\n+ttl\r\n:1\r\n%1\r\n+a\r\n",
      `$${LARGE.length}\r\n${LARGE}\r\n`,
    ),
    client(
      resp("CONFIG", "SET", "requirepass", "hunter2"),
      resp("SUBSCRIBE", "a", "b"),
      resp("PING"),
    ),
    server(
      "-ERR no\r\n",
      subscribed("a", 1),
      subscribed("b", 2),
      resp("message", "a", "hi"),
      resp("pong", ""),
    ),
  ],
  lines: [
    "! SET cache:kq1 vq1 EX 30",
    "? GET a",
    "? HGETALL b",
    "SET → OK",
    "GET → nil",
    "HGETALL → 1 item",
    "! CONFIG SET requirepass [secret]",
    "? SUBSCRIBE a b",
    "? PING",
    "CONFIG → ERROR: ERR no",
    "SUBSCRIBE → 3 items",
    "PING → 2 items",
  ],
};

function bson(document: object): Buffer {
  const fields = Object.entries(document).map(([name, value]) => {
    if (typeof value === "string") return join(`\x02${name}\0`, le(value.length + 1), value, "\0");
    if (typeof value === "number") return join(`\x10${name}\0`, le(value));
    return join(Array.isArray(value) ? "\x04" : "\x03", `${name}\0`, bson(value));
  });
  return join(le(join(...fields).length + 5), ...fields, "\0");
}
const message = (id: number, answers: number, code: number, ...parts: Part[]): Buffer =>
  join(le(join(...parts).length + 16), le(id), le(answers), le(code), ...parts);
const command = (id: number, body: object, flags = 0, ...more: Part[]): Buffer =>
  message(id, 0, 2013, le(flags), "\0", bson({ ...body, $db: "app", lsid: { id: 1 } }), ...more);
const reply = (id: number, body: object): Buffer => message(99, id, 2013, le(0), "\0", bson(body));
const NOTE = bson({ text: "vq1" });

const mongodb: Script = {
  writes: [
    client(message(1, 0, 2004, le(0), "admin.$cmd\0", le(0), le(1), bson({ isMaster: 1 }))),
    server(message(99, 1, 1, Buffer.alloc(20), bson({ ok: 1 }))),
    client(
      command(2, { saslStart: 1, payload: "hunter2" }),
      command(3, { insert: "notes" }, 0, "\x01", le(NOTE.length + 14), "documents\0", NOTE),
    ),
    server(reply(2, { ok: 1 }), reply(3, { n: 0, writeErrors: [{ errmsg: "duplicate key" }] })),
    client(
      command(4, { createUser: "app", pwd: "hunter2" }, 2),
      command(5, { find: "notes", filter: { n: 1 } }),
      command(6, { aggregate: "notes", pipeline: [{ $out: "b" }] }),
    ),
    server(reply(5, { cursor: { firstBatch: [{}, {}] } }), reply(6, { ok: 1 })),
  ],
  lines: [
    '! insert notes {"text":"vq1"}',
    "insert → ERROR: duplicate key",
    '! createUser app {"pwd":"[secret]"}',
    '? find notes {"n":1}',
    '! aggregate notes {"$out":"b"}',
    "find → 2 documents",
    "aggregate → OK",
  ],
};

const http: Script = {
  writes: [
    client(
      "POST /charges/kq1?t=s3cr3t HTTP/1.1\r\nAuthorization: hunter2\r\nExpect: 100-continue\r\nContent-Length: 18\r\n\r\n",
    ),
    server("HTTP/1.1 100 Continue\r\n\r\n"),
    client(
      "GET / HTTP/1.1\r\n\r\nHEAD /a HTTP/1.1\r\n\r\nPUT /b HTTP/1.1\r\nTransfer-Encoding: chunked\r\n\r\n",
    ),
    client("2\r\nab\r\n0\r\n\r\n"),
    server(
      "HTTP/1.1 201 Created\r\nTransfer-Encoding: chunked\r\n\r\ne\r\nHTTP/1.1 500\r\n\r\n0\r\n\r\n",
    ),
    server("HTTP/1.1 200 OK\r\nContent-Length: 9\r\n\r\nHTTP/1.1 204 No Content\r\n\r\n"),
  ],
  lines: [
    "! POST /charges/kq1?t=$TOKEN",
    "? HEAD /a",
    "! PUT /b",
    "POST → 201",
    "HEAD → 200",
    "PUT → 204",
  ],
};

export const SCRIPTS = { postgres, mysql, mariadb, redis, mongodb, http } as const;
