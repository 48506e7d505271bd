import * as fc from "fast-check";
import { describe, expect, test } from "vitest";
import { Conversation, type Statement } from "./index.js";
import {
  client,
  mask,
  mysqlLogin,
  pg,
  resp,
  SCRIPTS,
  STARTUP,
  server,
  transcriptOf,
  type Write,
} from "./testing/scripts.js";

const sizes = fc.array(fc.integer({ min: 1, max: 40 }), { minLength: 1, maxLength: 20 });

/** The middle of a large write stays in one piece, to keep the test quick. */
function cut(writes: readonly Write[], pieces: readonly number[]): Write[] {
  let count = 0;
  return writes.flatMap(([side, bytes]) => {
    const all: Write[] = [];
    for (let at = 0; at < bytes.length;) {
      const size =
        (pieces[count++ % pieces.length] ?? 1) +
        (at > 400 && bytes.length - at > 9_000 ? 8_000 : 0);
      all.push([side, bytes.subarray(at, at + size)]);
      at += size;
    }
    return all;
  });
}

describe.each(Object.entries(SCRIPTS))("%s", (name, { writes, lines }) => {
  test("gives its statements and answers", () => {
    const conversation = new Conversation(mask);
    expect(transcriptOf(writes, conversation)).toEqual(lines);
    expect(conversation.protocol).toBe(name === "mariadb" ? "mysql" : name);
  });

  test("gives the same wherever the writes are cut", async () => {
    const property = fc.property(sizes, (pieces) => {
      expect(transcriptOf(cut(writes, pieces))).toEqual(lines);
    });
    await fc.assert(property, { numRuns: 30, examples: [[[1]]] });
  });

  test("survives damage, and answers only its own statements, each once", async () => {
    const damage = fc.record({
      write: fc.nat(writes.length - 1),
      at: fc.nat(120),
      bytes: fc.uint8Array({ minLength: 1, maxLength: 6 }),
    });
    const property = fc.property(fc.array(damage, { minLength: 1, maxLength: 3 }), (damages) => {
      const conversation = new Conversation(mask);
      const unanswered = new Set<Statement>();
      for (const [index, [side, whole]] of writes.entries()) {
        const damaged = Buffer.from(whole);
        for (const { write, at, bytes } of damages)
          if (write === index) Buffer.from(bytes).copy(damaged, at % damaged.length);
        if (side === "server") {
          for (const { statement } of conversation.replied(damaged))
            expect(unanswered.delete(statement)).toBe(true);
          continue;
        }
        for (const statement of conversation.sent(damaged)) {
          expect(statement.text).toMatch(/^.{0,200}$/);
          unanswered.add(statement);
        }
      }
    });
    await fc.assert(property);
  });
});

test("random bytes never throw, also after a valid start", async () => {
  const starts = fc.constantFrom(
    [],
    ...Object.values(SCRIPTS).map(({ writes }) => writes.slice(0, 3)),
  );
  const write = fc
    .tuple(fc.constantFrom(client, server), fc.uint8Array({ maxLength: 60 }))
    .map(([by, bytes]) => by(Buffer.from(bytes)));
  const property = fc.property(starts, fc.array(write), (start, rest) => {
    for (const line of transcriptOf([...start, ...rest])) expect(line).not.toContain("\n");
  });
  await fc.assert(property);
});

const TLS = "\x16\x03\x01\x02\0";
const ENCRYPTED = ["! encrypted data", "encrypted → encrypted data"];

test.each<[string, readonly Write[], string[]]>([
  ["TLS", [client(TLS), client("more"), server(TLS)], ENCRYPTED],
  [
    "TLS of PostgreSQL",
    [client("\0\0\0\x08\x04\xd2\x16\x2f"), server("S"), client(TLS), server(TLS)],
    ENCRYPTED,
  ],
  [
    "TLS of MySQL",
    [...mysqlLogin((1 << 9) | (1 << 11)).slice(0, 2), client(TLS), server(TLS)],
    ENCRYPTED,
  ],
  ["memcached", [client("get a\r\n"), server("END\r\n"), server("more")], ["! get a", "get → END"]],
  ["AMQP", [client("AMQP\0\0\x09\x01"), server("\x01\0")], ["! data", "data → data"]],
  [
    "SMTP",
    [
      server("220 hi\r\n"),
      client("AUTH LOGIN YQ==\r\n"),
      server("334 UA==\r\n"),
      client("aHVudGVyMg==\r\n"),
    ],
    ["! AUTH [secret]", "AUTH → 334 UA==", "! [secret]"],
  ],
  [
    "an upgrade",
    [client("GET /ws HTTP/1.1\r\n\r\n"), server("HTTP/1.1 101 OK\r\n\r\n"), client("\x81\x01")],
    ["? GET /ws", "GET → 101", "! data"],
  ],
  ["damage", [client(resp("GET", "a")), server("what\r\n")], ["? GET a", "GET → what"]],
])("after %s, each turn of the client is a statement", (_, writes, lines) => {
  const conversation = new Conversation(mask);
  expect(transcriptOf(writes, conversation)).toEqual(lines);
  expect(conversation.protocol).toBe("unknown");
});

test("an answer comes with the write that shows the outcome", () => {
  const conversation = new Conversation(mask);
  const [statement] = conversation.sent(
    Buffer.from('POST /a HTTP/1.1\r\nContent-Length: 99\r\n\r\n{"password":"hunter2"'),
  );
  expect(statement?.text).toBe('POST /a {"password":"[secret]"');
  expect(conversation.replied(Buffer.from("HTTP/1.1 400 Bad\r\n"))[0]?.statement).toBe(statement);
});

/** @param request - SQL, or else the words of Redis or a request line */
function statementOf(request: string): Statement | undefined {
  const conversation = new Conversation(mask);
  if (request.startsWith("redis "))
    return conversation.sent(Buffer.from(resp(...request.split(" ").slice(1))))[0];
  if (request.startsWith("GET /"))
    return conversation.sent(Buffer.from(`${request} HTTP/1.1\r\n\r\n`))[0];
  conversation.sent(STARTUP[1]);
  return conversation.sent(pg("Q", `${request}\0`))[0];
}

test.each([
  [
    "SELECT a FROM t WHERE id IN (1, -2) AND b = 'x'",
    "select a from t where id in (3) and b = E'\\''",
    "SELECT a FROM u WHERE id IN (1) AND b = 'x'",
  ],
  [
    "INSERT INTO t VALUES (1, NULL), (2, true)",
    "INSERT /* 7 */ INTO t VALUES (3, $$;$$)",
    "INSERT INTO u VALUES (1, 2)",
  ],
  ['SAVEPOINT "abc-def"', "SAVEPOINT other", "RELEASE SAVEPOINT other"],
  [
    "redis SET cart:kq1:items a",
    "redis SET cart:QxZfTkLmPw:items b EX 3",
    "redis SET cart:kq1:total a",
  ],
  [
    "redis EVAL a 1 job:1",
    "redis EVALSHA 86f7e437faa5a7fce15d1ddcb9eaeaea377667b8 1 job:2",
    "redis EVAL b 1 job:1",
  ],
  [
    "GET /users/7/posts?a=b",
    "GET /users/123e4567-e89b-12d3-a456-426614174000/posts",
    "GET /users/7/likes",
  ],
])("%s has the shape of %s, but not of %s", (...requests) => {
  const [one, same, other] = requests.map((request) => statementOf(request)?.shape);
  expect(one).toMatch(/^\D+$/);
  expect(same).toBe(one);
  expect(other).not.toBe(one);
});

test.each([
  ["SELECT count(*), 'update' FROM t WHERE \"update\" IN (1)", false],
  ["WITH a (n) AS (SELECT 1) SELECT * FROM a", false],
  ["SET search_path TO app", false],
  ["ROLLBACK TO SAVEPOINT a", false],
  ["WITH a AS (DELETE FROM t RETURNING n) SELECT * FROM a", true],
  ["SELECT * FROM t FOR KEY SHARE", true],
  ["SELECT * INTO u FROM t", true],
  ["SELECT nextval('ids')", true],
  ["SELECT pg_try_advisory_lock(1)", true],
  ["SELECT * FROM place_order(1)", true],
  ["SET GLOBAL read_only = 1", true],
  ["VACUUM", true],
])("whether %s may write is %s", (sql, mayWrite) => {
  expect(statementOf(sql)?.mayWrite).toBe(mayWrite);
});

test("a long list of columns is folded, so that the table shows", () => {
  const columns = '"a"."id", "a"."title", (SELECT count(*) FROM likes), "a"."created_at"';
  expect(statementOf(`SELECT ${columns}\n  FROM "a" WHERE id = 1`)?.text).toBe(
    "SELECT … FROM a WHERE id = 1",
  );
  expect(statementOf(`DELETE FROM a RETURNING ${columns}`)?.text).toBe("DELETE FROM a RETURNING …");
});
