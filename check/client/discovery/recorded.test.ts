import { expect, test } from "vitest";
import { replyFromText } from "../protocols.js";
import type { Operation } from "./openapi.js";
import { type Answered, pairsIn } from "./recorded.js";
import { inWalkingOrder } from "./walk.js";

function call(line: string, text: string, headers = {}) {
  const [method, url, body = ""] = line.split(" ");
  return {
    method,
    url,
    headers,
    body: Buffer.from(body),
    reply: replyFromText("ok", text),
  } as Answered;
}

test("a text that a later read returns gives a write, with the login and the parent that it needs", () => {
  const login = { authorization: "Token abcdefgh123", accept: "*/*" };
  const [pair] = pairsIn([
    call('POST /users {"name":"ann","password":"secret"}', '201 {"token":"abcdefgh123"}'),
    call('POST /lists {"size":3}', '201 {"slug":"first"}', login),
    call('POST /lists/first/notes {"kind":"unseen","text":"hello"}', '201 {"id":7}', login),
    call("GET /notes", '200 [{"text":"hello"}]', login),
    call("GET /notes/7", '200 {"text":"hello"}', login),
  ]);
  expect(pair).toMatchObject({
    setup: ['POST /users {"name":"ann","password":"secret"}', 'POST /lists {"size":3}'],
    headers: ["authorization: Token {token}"],
    write: 'POST /lists/{slug}/notes {"kind":"unseen","text":"{value}"}',
    read: "GET /notes/{id}",
  });
});

test("a walk makes parents first, deletes them last, and leaves the own account to the end", () => {
  const order = [
    "POST /a",
    "POST /a/{id}/b",
    "GET /me",
    "PUT /a/{id}",
    "DELETE /a/{id}/b/{b}",
    "DELETE /a/{id}",
    "PATCH /users/me",
  ];
  const operations = ["POST /logout", ...order]
    .reverse()
    .map((line) => ({ method: line.split(" ")[0], path: line.split(" ")[1] }));
  expect(
    inWalkingOrder(operations as Operation[]).map(({ method, path }) => `${method} ${path}`),
  ).toEqual(order);
});
