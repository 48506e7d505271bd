import { mkdtempSync, rmSync, truncateSync, writeFileSync } from "node:fs";
import { tmpdir } from "node:os";
import { join } from "node:path";
import { afterAll, expect, test } from "vitest";
import { readHar, visitFileOf } from "./har.js";

const folder = mkdtempSync(join(tmpdir(), "orrery-har-"));
const path = join(folder, "my visit.har");
afterAll(() => rmSync(folder, { recursive: true }));

function entry(line: string, status = 200, content: object = { mimeType: "text/html", text: "" }) {
  const [method, url] = line.split(" ");
  return { request: { method, url }, response: { status, content } };
}

const harOf = (...entries: object[]): string => JSON.stringify({ log: { entries } });

function read(content: string | Buffer) {
  writeFileSync(path, content);
  return readHar(path);
}

test.each([
  ["", /no complete JSON/],
  ['{"password": secret}', /^is no complete JSON$/],
  ["[]", /lacks the field log$/],
  [
    harOf({ request: { url: "http://localhost/" } }),
    /lacks the field log.entries.0.request.method/,
  ],
  [harOf(), /has no request/],
  [harOf(entry("GET https://shop.example/")), /is a visit to shop.example, and not to localhost/],
  [harOf(entry("GET http://localhost/", 200, {})), /lacks the bodies/],
  [harOf(...Array(1001).fill(entry("GET http://localhost/"))), /1,?001 requests.*limit is 1000/],
])("file %# is refused with its reason", (content, reason) => {
  expect(read(content)).toMatch(reason);
});

test("a file beyond the limit is refused without being read", () => {
  truncateSync(path, 200e6);
  expect(readHar(path)).toBe("has 200 MB, and the limit is 100 MB");
});

test("assets are left out in silence, and each write that is left out is named", () => {
  const har = read(
    harOf(
      entry("GET http://localhost:3000/"),
      entry("GET http://localhost:3000/a.js?v=1", 200, { mimeType: "text/javascript" }),
      entry("GET http://localhost:3000/favicon.ico", 404),
      entry("GET http://localhost:3000/", 304),
      entry("GET https://fonts.example/a"),
      entry("POST https://pay.example/charge"),
      entry("POST http://localhost:3000/slow", -1),
      entry("GET ws://localhost:3000/live?token=secret", 101),
      entry("POST http://127.0.0.1:3000/notes", 200, {
        mimeType: "text/javascript",
        text: "aGk=",
        encoding: "base64",
      }),
    ),
  );
  expect(har).toMatchObject({
    requests: [
      { url: "/", port: 3000 },
      { url: "/notes", reply: { body: "hi" } },
    ],
    gaps: [
      "POST /charge went to pay.example, so it was not replayed",
      "POST /slow has no reply of its own, so it was not replayed",
      "the messages of the WebSocket /live were not replayed",
    ],
  });
});

test("a form may have its fields in place of its text, and a missing body is named", () => {
  const post = (path: string, more: object) => {
    const { request, response } = entry(`POST http://localhost${path}`);
    return { request: { ...request, ...more }, response };
  };
  const params = [{ name: "text", value: "a & b" }, { name: "empty" }];
  const har = read(
    harOf(
      post("/form", { postData: { mimeType: "application/x-www-form-urlencoded", params } }),
      post("/logout", { headers: [{ name: "Content-Length", value: "0" }] }),
      post("/parts", { postData: { mimeType: "multipart/form-data; boundary=x", params } }),
      post("/upload", { headers: [{ name: "Content-Length", value: "912" }] }),
    ),
  );
  expect(har).toMatchObject({
    requests: [{ body: Buffer.from("text=a+%26+b&empty=") }, { url: "/logout" }],
    gaps: ["/parts", "/upload"].map(
      (url) => `POST ${url} has no body in the file, so it was not replayed`,
    ),
  });
});

test.each(["utf8", "utf16le"] as const)(
  "a file in %s with a byte order mark is read",
  (encoding) => {
    const har = read(Buffer.from(`\ufeff${harOf(entry("GET http://localhost/"))}`, encoding));
    expect(har).toMatchObject({ requests: [{ url: "/" }] });
  },
);

test("a command that ends with the name of a HAR file is still a command", () => {
  expect(visitFileOf("node replay.mjs visit.har", folder)).toBeUndefined();
  expect(visitFileOf("my visit.har", folder)).toBe(path);
});
