import * as fc from "fast-check";
import { expect, test } from "vitest";
import { type Reply, replyFromText } from "../../../client/protocols.js";
import type { Call } from "../recording/index.js";
import { fieldsOf, withFields } from "./fields.js";
import { type Row, visitOf } from "./testing/visits.js";
import { Browser, isAsRecorded } from "./visit.js";

/** Replays a visit whose replies now have `next` in place of `old`. Gives the last request. */
async function replayed(old: string, next: string, ...rows: Row[]): Promise<Call | undefined> {
  const [visit, browser] = [visitOf(...rows), new Browser()];
  let last: Call | undefined;
  for (const step of visit.steps)
    await visit.send(step, { host: "web", port: 80 }, browser, async (call) => {
      last = call;
      return JSON.parse(JSON.stringify(step.reply).replaceAll(old, next)) as Reply;
    });
  return last;
}

test.each<[string, Row, Row]>([
  ["a hidden field", ["GET /", '200 <input name="x" value="old123">'], ["POST / x=old123", "200 "]],
  ["a script", ["GET /", "200 var a = { b: 'old123' };"], ["POST /", "200 ", { "x-b": "old123" }]],
  ["a redirect", ["POST /a", "303 ", {}, { location: "/a/old123" }], ["GET /a/old123/b", "200 "]],
  [
    "a bare body",
    ["POST /login", "200 old123"],
    ["GET /", "200 ", { authorization: "Bearer old123" }],
  ],
  [
    "a cookie",
    ["GET /", "200 ", {}, { "set-cookie": ["t=old123; Path=/"] }],
    ["POST /", "200 ", { "x-t": "old123", cookie: "t=old123" }],
  ],
  [
    "JSON, for a script's cookie",
    ["POST /login", '200 {"t":"old123"}'],
    ["GET /", "200 ", { cookie: "own=old123" }],
  ],
  [
    "the second of a list",
    ["GET /", '200 [{"id":"other99"},{"id":"old123"}]'],
    ['POST / {"of":"old123"}', "200 "],
  ],
])("a value from %s is taken again from its place", async (_, ...rows) => {
  const { url, headers, body } = (await replayed("old123", "fresh4567", ...rows)) ?? {};
  const sent = JSON.stringify([url, headers, `${body}`]);
  expect([sent.includes("fresh4567"), sent.includes("old123")]).toEqual([true, false]);
});

test("what the user has typed stays, although later pages show it", async () => {
  const rows: Row[] = [
    ["POST /users name=ann2027", "200 <b>ann2027</b>"],
    ["POST /login name=ann2027", "200 "],
  ];
  expect(`${(await replayed("ann2027", "bob2028", ...rows))?.body}`).toBe("name=ann2027");
});

test("a small number is never followed, because a priority may equal an id", async () => {
  const rows: Row[] = [
    ["POST /issues", '201 {"id":2}'],
    ["POST /issues priority=2", "201 "],
  ];
  expect(`${(await replayed(":2", ":3", ...rows))?.body}`).toBe("priority=2");
});

test("a request keeps its bytes unless a field changes", async () => {
  const types = fc.constantFrom("", "multipart/form-data; boundary=b");
  const bodies = fc.oneof(fc.uint8Array(), fc.json(), fc.webQueryParameters(), fc.string());
  await fc.assert(
    fc.property(
      fc.webPath(),
      fc.webQueryParameters(),
      types,
      bodies,
      (path, query, type, bytes) => {
        const request = {
          method: "POST",
          url: `${path}?${query}`,
          headers: { "content-type": type },
          body: Buffer.from(bytes),
        };
        expect(withFields(request, ({ value }) => value)).toEqual(request);
      },
    ),
  );
});

test("the texts of a multipart form are fields, and its files stay as they are", async () => {
  const form = new FormData();
  form.append("title", "grüner Tee");
  form.append("logo", new Blob([Uint8Array.of(0xff, 0xfe, 0)]), "logo.png");
  const sent = new Response(form);
  const headers = { "content-type": sent.headers.get("content-type") ?? "" };
  const request = {
    method: "POST",
    url: "/",
    headers,
    body: Buffer.from(await sent.arrayBuffer()),
  };
  expect(fieldsOf(request)).toEqual([{ place: "body", name: "title", value: "grüner Tee" }]);
  const { body } = withFields(request, ({ value }) => `${value}!`);
  const got = await new Response(new Uint8Array(body), { headers }).formData();
  expect(got.get("title")).toBe("grüner Tee!");
  expect([...new Uint8Array(await (got.get("logo") as Blob).arrayBuffer())]).toEqual([
    0xff, 0xfe, 0,
  ]);
});

test.each([
  ["303 ", "/cards/a1b2", "303 ", "/cards/c3d4", true],
  ["303 ", "/cards/a1b2", "303 ", "/login", false],
  ["303 ", "/home", "303 ", "/login?next=/home", false],
  ["303 ", "/home", "403 ", undefined, false],
  ['200 {"ok":true}', undefined, '200 {"ok":false}', undefined, false],
])("%s to %s, and now %s to %s, is as recorded: %s", (before, was, now, location, isSame) => {
  const [step] = visitOf(["POST /", before, {}, { location: was }]).steps;
  expect(step && isAsRecorded(step, { ...replyFromText("ok", now), headers: { location } })).toBe(
    isSame,
  );
});
