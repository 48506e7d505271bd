import type { Socket } from "node:net";
import { Duplex } from "node:stream";
import { expect, test } from "vitest";
import {
  headersFor,
  isDenial,
  isEvasive,
  isRateLimit,
  type Reply,
  replyFromText,
  replyText,
  send,
  shows,
  typeOf,
  withPath,
} from "./protocols.js";

test.each(["note[text]=a", "a[b][]=c&d=e", "note%5Btext%5D=a"])("%s is a form", (body) => {
  expect(headersFor(`POST / ${body}`, [])["content-type"]).toMatch(/form/);
});

test("the client asks for no compression", () => {
  const lines = ["Accept-Encoding: gzip", "A: b"];
  expect(headersFor("GET /", lines)).toEqual({ A: "b" });
});

/** Sends a line into a stream that gives one answer to each request, and ends when it has none left. A `|` divides packets. */
async function exchange(line: string, answers: string[], setup: string[] = []) {
  let sent = "";
  const socket = new Duplex({
    read() {},
    write(bytes, _, done) {
      sent += bytes;
      if (bytes.length > 0)
        for (const packet of answers.shift()?.split("|") ?? [])
          setImmediate(() => socket.push(packet, "latin1"));
      if (answers.length === 0) setImmediate(() => socket.push(null));
      done();
    },
  });
  const reply = await new Promise<Reply>((done) => send(socket as Socket, line, {}, setup, done));
  socket.destroy();
  return { ...reply, sent };
}

const response = (status: number) =>
  `HTTP/1.1 ${status} X\r\nlocation: /b\r\ncontent-length: 2\r\n\r\nh|i`;

test.each([
  ["ok", [200, 201, 299]],
  ["missing", [404, 410]],
  ["busy", [300, 302, 399, 408, 429, 502, 503, 504]],
  ["error", [400, 401, 403, 409, 500, 501, 505]],
])("a reply is %s with the statuses %j", async (outcome, statuses) => {
  for (const status of statuses)
    expect(await exchange("GET /a", [response(status)])).toMatchObject({
      outcome,
      status,
      body: "hi",
      isCut: false,
    });
});

test.each([
  ["GET", [301, 302, 303, 307, 308]],
  ["POST", [307, 308]],
])("%s follows the redirects %j", async (method, followed) => {
  for (const status of [201, 300, 301, 302, 303, 305, 307, 308]) {
    const { location } = await exchange(`${method} /a`, [response(status)]);
    expect(location, String(status)).toBe(followed.includes(status) ? "/b" : undefined);
  }
});

test.each([
  ["TLS", "\x15\x03\x03\0\x02"],
  ["HTTP/2", "\0\0\0\x04\0\0\0\0\0"],
])("a reply in %s is named, and counts as none", async (name, bytes) => {
  expect(await exchange("GET /", [bytes])).toMatchObject({
    outcome: "silent",
    body: expect.stringContaining(`in ${name}`),
  });
});

test.each([
  ["+O|K\r\n", "ok", undefined],
  [":1\r\n", "ok", undefined],
  ["$0\r\n|\r\n", "ok", undefined],
  ["$4\r\na\r\n|b\r|\n", "ok", undefined],
  ["*2\r\n|$1\r\na\r\n|:2\r\n", "ok", undefined],
  ["$-1\r\n", "missing", undefined],
  ["*-1\r\n", "missing", undefined],
  ["_\r\n", "missing", undefined],
  ["-ERR no\r\n", "error", undefined],
  ["-LOADING wait\r\n", "busy", undefined],
  ["-CLUSTERDOWN wait\r\n", "busy", undefined],
  ["-MOVED 7 b:6380\r\n", "busy", "//b:6380"],
  ["-TRY :6380\r\n", "busy", "//localhost:6380"],
])("the reply %j of Redis is read to its end, and is %s", async (answer, outcome, location) => {
  const sent = "*2\r\n$3\r\nGET\r\n$2\r\né\r\n";
  expect(await exchange("GET é", [answer])).toEqual({
    outcome,
    body: answer.replaceAll("|", ""),
    location,
    sent,
  });
});

test.each([
  ["AUTH a", ["+OK\r\n", "$-1\r\n"], "missing"],
  ["AUTH a", ["-ERR\r\n", "$-1\r\n"], "busy"],
  ["CONFIG a", ["-ERR\r\n", "$-1\r\n"], "missing"],
  ["AUTH a", [], "silent"],
])("with the setup %j and the replies %j, a read is %s", async (step, answers, outcome) => {
  expect(await exchange("GET a", answers, [step])).toMatchObject({ outcome });
});

test.each([
  ["ok", "200 [vq000001]", true],
  ["ok", `200 ${btoa("vq000001")}`, true],
  ["ok", "200 vq000002", false],
  ["error", "500 vq000001", false],
  ["missing", "404 vq000001", false],
] as const)("a reply that is %s with %j shows vq000001: %s", (outcome, text, isShown) => {
  expect(shows(replyFromText(outcome, text), "vq000001")).toBe(isShown);
});

test.each([
  ["401 who", [isDenial]],
  ["403 no", [isDenial]],
  ["-NOAUTH first", [isDenial]],
  ["400 401 ", []],
  ["429 ", [isRateLimit, isEvasive]],
  ["200 Rate limit exceeded", [isRateLimit, isEvasive]],
  ["200 a note on the rate limit", []],
  [`200 ${"x".repeat(200)} too many requests`, []],
  ["-ASK 7 b:1", [isEvasive]],
  ["-MASTERDOWN link", [isEvasive]],
])("denials, rate limits and evasions are told apart in %j", (text, kinds) => {
  expect([isDenial, isRateLimit, isEvasive].filter((is) => is(replyFromText("ok", text)))).toEqual(
    kinds,
  );
});

test("a reply that was cut may lack any value", () => {
  expect(isEvasive({ outcome: "ok", status: 200, body: "", isCut: true })).toBe(true);
});

test.each([
  ["{}", /json/],
  ["[]", /json/],
  ["a=b&c=d", /form/],
  ["a=b c", /plain/],
])("the body %j has the type %s", (body, type) => {
  expect(typeOf(body)).toMatch(type);
});

test("a redirect keeps the method and the body", () => {
  expect(withPath("PUT /a b c", "/d")).toBe("PUT /d b c");
});

test.each([
  ["404 not found", { status: 404, body: "not found" }],
  ["404", { body: "404" }],
  ["+OK\r\n", { body: "+OK\r\n" }],
])("the text %j has the parts %j, which give the text again", (text, parts) => {
  const reply = replyFromText("ok", text);
  expect(reply).toEqual({ outcome: "ok", ...parts });
  expect(replyText(reply)).toBe(text);
});
