import { expect, test } from "vitest";
import { circumstancesOf, Forms, reportsAbsence, reportsFailure } from "./forms.js";
import { replyFromText } from "./protocols.js";

const ok = (text: string) => replyFromText("ok", text);

test.each([
  [['200 {"result":true}'], '200 {"error":{"code":-32000}}', false],
  [['200 {"data":{}}'], '200 {"data":null,"errors":[{}]}', false],
  [['200 {"results":[{"rows":1}]}'], '200 {"results":[{"error":"full"}]}', false],
  [['200 {"saved":true}'], '200 {"saved":false}', false],
  [['200 {"code":0}', '200 {"code":0}'], '200 {"code":5001}', false],
  [['200 {"status":"ok"}', '200 {"status":"ok"}'], '200 {"status":"later"}', false],
  [["200 stored", "200 stored"], "200 full", false],
  [["200 "], "200 come back later", false],
  [["201 "], "202 ", false],
  [['200 {"id":"abc","error":null}'], '200 {"error":null,"id":"xyz"}', true],
  [['200 {"code":"abc"}', '200 {"code":"def"}'], '200 {"code":"xyz"}', true],
  [['200 {"term":2,"node":"a"}', '200 {"term":2,"node":"a"}'], '200 {"term":1,"node":"b"}', true],
  [['200 [{"a":1}]'], '200 [{"a":1},{"a":2}]', true],
  [["200 saved as abc"], "200 saved as xyz", true],
  [["200 saved as a1c"], "200 saved as xyz", true],
  [["200 saved as abc"], "200 saved as x1z", true],
  [[":1\r\n"], ":17\r\n", true],
])("after %j were read back, %j confirms: %s", (shown, text, confirms) => {
  const forms = new Forms();
  for (const each of shown) forms.learn(ok(each), "faults");
  expect(forms.confirms(ok(text))).toBe(confirms);
});

test("a failed write that took effect is no model, unless the server always replies so", () => {
  const forms = new Forms();
  forms.learn(ok("200 0 errors"), "faults");
  expect(forms.confirms(ok("200 0 errors"))).toBe(false);
  forms.learn(ok("200 0 errors"), "calm");
  expect(forms.confirms(ok("200 0 errors"))).toBe(true);
});

test.each(["calm", "before-faults"] as const)(
  "a refusal in unknown words that took effect is no model beside a reply from %s",
  (when) => {
    const forms = new Forms();
    forms.learn(ok('200 {"durable":false}'), "faults");
    forms.learn(ok('200 {"durable":true}'), when);
    expect(forms.confirms(ok('200 {"durable":false}'))).toBe(false);
    expect(forms.confirms(ok('200 {"durable":true}'))).toBe(true);
  },
);

test.each([
  [9, "before-faults"],
  [10, "faults"],
  [99, "faults"],
])("with a fault at 10, a reply at %i counts as %s", (at, wanted) => {
  const simulation = { plan: { faults: [{ at: 10, duration: 1 }] } };
  expect(circumstancesOf({ process: { run: { simulation } } } as never, { at } as never)).toBe(
    wanted,
  );
});

test("an error in a read says that the key is absent only in those words", () => {
  const texts = ['200 {"result":null}', '200 {"error":"not found"}', '200 {"error":"no leader"}'];
  expect(texts.map(ok).map(reportsAbsence)).toEqual([true, true, false]);
});

test.each([
  ['{"ok":false}', '{"ok":true}'],
  ['{"acknowledged":0}', '{"acknowledged":1}'],
  ['{"success":false}', '{"cached":false}'],
  ['{"errors":[{}]}', '{"errors":[]}'],
  ['{"error":"full"}', '{"error":null}'],
  ['{"errno":5}', '{"errno":0}'],
  ['{"status":"NOT_LEADER"}', '{"status":"NOTED"}'],
  ['{"message":"try again"}', '{"title":"try again"}'],
  ['[{"a":{"error_code":1}},{"b":1}]', '[{"a":{"error_rate":1}}]'],
  ['[[[[[[[{"ok":false}]]]]]]]', '[[[[[[[[{"ok":false}]]]]]]]]'],
  ["timed out", "in time"],
  ["[error] full", "[info] terror"],
])("%s reports a failure, and %s does not", (failure, success) => {
  const replies = [failure, success].map((body) => ok(`200 ${body}`));
  expect(replies.map(reportsFailure)).toEqual([true, false]);
  expect(replies.map((reply) => new Forms().confirms(reply))).toEqual([false, true]);
});

test.each(["missing", "error", "busy", "closed", "silent"] as const)(
  "a reply that is %s confirms nothing",
  (outcome) => {
    expect(new Forms().confirms({ outcome, body: "stored" })).toBe(false);
  },
);

test.each([
  ["200 saved abc", "200 saved xyz for later", false],
  ["200 saved abc", "200 saved error", false],
  ['200 {"id":1}', '200 {"id":"1"}', false],
  ['200 {"id":1}', '202 {"id":1}', false],
  ['200 {"k1":true}', '200 {"k2":true}', true],
])("beside the model %j, %j confirms: %s", (model, text, confirms) => {
  const forms = new Forms();
  forms.learn(ok(model), "calm");
  expect(forms.confirms(ok(text))).toBe(confirms);
});

test("a failure before the faults is no model, because the cluster may still be forming", () => {
  const forms = new Forms();
  forms.learn(ok("200 timeout"), "before-faults");
  expect(forms.confirms(ok("200 timeout"))).toBe(false);
});

test("a missing key is absent in any words", () => {
  expect(reportsAbsence({ outcome: "missing", status: 404, body: "error" })).toBe(true);
});

test.each([
  ['201 {"message":"Note created"}', true],
  ["201 ", true],
  ['200 {"ok":true}', true],
  ['200 {"id":7}', false],
  ['200 {"user":{"ok":true}}', false],
  ['202 {"ok":true}', false],
  ['201 {"error":"the insert failed"}', false],
  ['200 {"ok":true,"durable":false}', false],
])("the reply %s claims success: %s", (text, claims) => {
  const forms = new Forms();
  forms.learn(ok('200 {"ok":true,"durable":true,"id":1}'), "calm");
  expect(forms.claimsSuccess(ok(text))).toBe(claims);
});
