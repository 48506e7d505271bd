import { expect, test } from "vitest";
import { type Reply, replyFromText } from "../../../../client/protocols.js";
import { Comparer, keyOf, lookOf, type State, valueFor } from "./index.js";

const OWN = valueFor(1, 0, "A");
const FOREIGN = valueFor(2, 0, "A");

function lookAt(body: unknown, comparesBody = true) {
  const text = typeof body === "string" ? body : JSON.stringify(body);
  return lookOf("GET /", { outcome: "ok", status: 200, body: text }, 1, comparesBody);
}

const stateOf = (after: unknown, before: unknown = {}): State => ({
  before: [lookAt(before)],
  after: [lookAt(after)],
});
const areEqual = (one: unknown, other: unknown, comparer = new Comparer()) =>
  comparer.isAmong(stateOf(one), [stateOf(other)]);
const BROKEN = lookOf("GET /", { outcome: "error", status: 500, body: "oops" }, 1);

test.each<[Reply["outcome"], string, string]>([
  ["ok", "200 a", ""],
  ["missing", "404 none", ""],
  ["error", "500 oops", "500"],
  ["busy", "503 later", "503"],
  ["error", "-ERR", "an error"],
  ["silent", "ECONNRESET", "no reply"],
])("a view that is %s with %j has the error %j", (outcome, text, error) => {
  expect(lookOf("GET /", replyFromText(outcome, text), 1).error).toBe(error);
});

test.each<[string, unknown, unknown]>([
  ["the order of a list", ["a", "b"], ["b", "a"]],
  ["a rounding error", { sum: 0.1 + 0.2 }, { sum: 0.3 }],
  ["a date", ["2027-01-01T10:00:00Z"], ["2027-02-03 11:30"]],
  ["a day and a time", ["Jan 3, 9:15 am"], ["4 February, 10:20"]],
  ["an age", ["just now"], ["about 2 minutes ago"]],
  ["a timestamp", [1.8e9, 1.8e12, 1.8e15], [1.9e9, 1.9e12, 1.9e15]],
  ["a UUID", ["12345678-aaaa-1111-aaaa-123456789abc"], ["abcdefab-2222-bbbb-3333-abcdefabcdef"]],
  ["a word with a digit", ["ch_a1b"], ["ch_x9z"]],
  ["white space", ["a  b"], ["a b"]],
  ["a field that is null", { a: null }, {}],
  ["the case of our word", [OWN.toUpperCase()], [OWN]],
  ["an item of another execution", [OWN, { text: FOREIGN, cents: 5 }], [OWN]],
  ["a key of another execution", { [keyOf(2)]: 5 }, {}],
  ["a length in a reply of Redis", "*1\r\n$1\r\na\r\n", "a"],
  [
    "a script or a hidden field",
    "<p>a</p><script>b</script><input type=hidden value=c>",
    "<p>a</p>",
  ],
  ["a class of the layout", '<p class="odd note">a', '<p class="col-6 note">a'],
])("%s makes no difference", (_, one, other) => {
  expect(areEqual(one, other)).toBe(true);
});

test.each<[string, unknown, unknown]>([
  ["a cent", { sum: 10.01 }, { sum: 10 }],
  ["a sign", { sum: -1 }, { sum: 1 }],
  ["a number with a unit", ["5kg"], ["6kg"]],
  ["a number below the timestamps", [1.3e9], [1.2e9]],
  ["a number above the timestamps", [5e9], [6e9]],
  ["the order of numbers in a text", ["1 of 2"], ["2 of 1"]],
  ["a field that is zero", { a: 0 }, {}],
  ["a flag", { paid: true }, { paid: false }],
  ["the path of a value", { a: { c: 1 } }, { b: { c: 1 } }],
  ["the twin's value", [OWN], [valueFor(1, 0, "B")]],
  ["the value of another step", [OWN], [valueFor(1, 1, "A")]],
  ["our key in an object", { [keyOf(1)]: 5 }, { 7: 5 }],
  [
    "the pairing of texts",
    [
      { a: "x", b: "p" },
      { a: "y", b: "q" },
    ],
    [
      { a: "x", b: "q" },
      { a: "y", b: "p" },
    ],
  ],
  [
    "a field of a group with other executions",
    [{ n: 1, all: [FOREIGN, keyOf(3)] }],
    [{ n: 2, all: [FOREIGN, keyOf(3)] }],
  ],
  ["a checked box", "<input type=checkbox checked>", "<input type=checkbox>"],
  ["the value of an input", "<input value=a>", "<input value=b>"],
  ["a text beside an element", "<p>a<b>c</b>", "<p>b<b>c</b>"],
])("%s makes a difference", (_, one, other) => {
  expect([areEqual(one, other), areEqual(other, one)]).toEqual([false, false]);
});

test("a number counts by its change during the execution", () => {
  const differences = (stock: number) =>
    new Comparer().differences(
      stateOf({ stock }, { stock: 5 }),
      stateOf({ stock: 8 }, { stock: 9 }),
    );
  expect(differences(4)).toEqual([]);
  expect(differences(3)).toMatchObject([
    { path: "stock", found: -2, expected: -1, isRelative: true },
  ]);
});

test("a view of which only the status counts has no content", () => {
  expect(lookAt([OWN], false).item).toEqual(lookAt([]).item);
});

test("an unread view differs from nothing, but a view that is usually unread must be empty", () => {
  const unread = { before: [], after: [null] };
  expect(new Comparer().isAmong(unread, [stateOf([OWN])])).toBe(true);
  expect(new Comparer().isAmong(stateOf([OWN]), [unread])).toBe(false);
});

test.each([
  ["status", true],
  ["order", true],
  ["order.status", true],
  ["stat", false],
  ["der", false],
])("ignoring %j hides order.status: %s", (name, hides) => {
  expect(
    areEqual({ order: { status: "a" } }, { order: { status: "b" } }, new Comparer([name])),
  ).toBe(hides);
});

test("only the field that has varied is no longer compared, also by a copy", () => {
  const comparer = new Comparer();
  comparer.learn(stateOf([{ slug: "a", cents: 1 }]), stateOf([{ slug: "b", cents: 1 }]));
  expect(comparer.varying).toMatchObject([{ path: "slug" }]);
  expect(areEqual([{ slug: "c", cents: 1 }], [{ slug: "d", cents: 1 }], comparer.copy())).toBe(
    true,
  );
  expect(areEqual([{ slug: "c", cents: 1 }], [{ slug: "c", cents: 2 }], comparer)).toBe(false);
});

test("it is never learned that a view may fail", () => {
  expect(new Comparer().learn({ before: [], after: [BROKEN] }, stateOf({}))).toMatchObject([
    { aspect: "error" },
  ]);
});

test.each([
  ["Cancelled", "paid", true],
  ["paymentFailed", "paid", true],
  ["rolled back", "paid", true],
  ["failed ".padEnd(60, "x"), "paid", true],
  ["failed ".padEnd(61, "x"), "paid", false],
  ["unavoidable", "paid", false],
  ["paid", "failed", false],
  ["failed", "failed", false],
])("the status %j in place of %j admits a failure: %s", (status, usual, admits) => {
  expect(new Comparer().admitsFailure(stateOf({ status }), stateOf({ status: usual }))).toBe(
    admits,
  );
});

test("an admitted failure does not excuse a broken view", () => {
  const found = { before: [], after: [lookAt(["failed"]), BROKEN] };
  const usual = { before: [], after: [lookAt(["paid"]), lookAt([])] };
  expect(new Comparer().admitsFailure(found, usual)).toBe(false);
});

test.each([
  [{ a: 1, b: 1, c: 1 }, ["a", "b", "c"]],
  [{ a: 1, b: 1, c: 1, d: 1 }, []],
  [{ log: { a: 1, b: 1 } }, ["log"]],
  [["nameless"], []],
])("the advice for the surplus %j is to ignore %j", (body, names) => {
  expect(new Comparer().fieldsToIgnore(stateOf(body), [stateOf({})], () => true)).toEqual(names);
});

test("a text in very deep markup is compared", () => {
  const pageOf = (text: string) => `${"<div>".repeat(100)}${text}`;
  expect(areEqual(pageOf("paid"), pageOf("open"))).toBe(false);
  expect(areEqual(pageOf("paid"), pageOf("paid"))).toBe(true);
});
