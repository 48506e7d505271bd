import { expect, test } from "vitest";
import { fillRequest, valueIn } from "./names.js";

test.each([
  ['{"id":9007199254740993}', "id", "9007199254740993"],
  ['{"user":{"id":1},"note":{"id":2}}', "note.id", "2"],
  ['"abc"\n', "reply", "abc"],
  ["<META content='a&#x3d;' name='csrf-token'/>", "csrf-token", "a="],
  ["{}", "constructor", undefined],
])("in %j, %s is %j", (body, name, value) => {
  expect(valueIn({ outcome: "ok", status: 200, body }, name)).toBe(value);
});

test.each([
  ["POST /{id} a={id}&b={other}", "POST /a%22b a=a%22b&b={other}"],
  [
    'POST / {"query":"{add(a:1) {id}}","a":"{id}"}',
    'POST / {"query":"{add(a:1) {id}}","a":"a\\"b"}',
  ],
  ["GET {id}", "GET {id}"],
])("%s is sent as %s", (line, sent) => {
  expect(fillRequest(line, (name) => (name === "id" ? 'a"b' : undefined))).toBe(sent);
});

test("a token in a form with brackets is escaped", () => {
  expect(fillRequest("POST / a[b]={token}", () => "+&")).toBe("POST / a[b]=%2B%26");
});
