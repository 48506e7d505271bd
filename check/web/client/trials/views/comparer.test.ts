import * as fc from "fast-check";
import { expect, test } from "vitest";
import { Comparer, differenceLines, keyOf, lookOf, type State, valueFor } from "./index.js";

/** @param view - gives the body for the words of an execution, before its step and after it */
function state(
  execution: number,
  view: (key: string, value: string, isAfter: boolean) => unknown,
): State {
  const look = (number: number, isAfter: boolean) => {
    const body = view(keyOf(number), valueFor(number, 0, "A"), isAfter);
    const text = typeof body === "string" ? body : JSON.stringify(body);
    return [lookOf("GET /", { outcome: "ok", status: 200, body: text }, number)];
  };
  return { before: look(execution - 1, false), after: look(execution, true) };
}

function taught(make: (execution: number) => State, ignored: string[] = []): Comparer {
  const comparer = new Comparer(ignored);
  expect(comparer.learn(make(10), make(20))).toEqual([]);
  return comparer;
}

const lines = (comparer: Comparer, found: State, usual: State) =>
  differenceLines(comparer, found, [usual], () => "").slice(1);

const notes = (execution: number, copies = 1, attempts = 1) =>
  state(execution, (_, value, isAfter) => {
    const note = (id: number, text: string) => ({
      id,
      text,
      attempts,
      at: `2027-01-01T00:00:${id}Z`,
    });
    const own = Array.from({ length: isAfter ? copies : 0 }, (_, i) => note(execution + i, value));
    const older = [1, 2, 3].map((age) =>
      note(execution - age, valueFor(execution - 2 * age, 0, "A")),
    );
    return { total: execution + own.length, latest: [...own, ...older].slice(0, 3) };
  });

test("ids, times, totals and the items of other executions make no difference, but a second item does", () => {
  const comparer = taught(notes);
  expect(comparer.isAmong(notes(30), [notes(20)])).toBe(true);
  expect(lines(comparer, notes(30, 2), notes(20))).toEqual([
    "  total: changed by +2; without the fault: changed by +1",
    '  latest.text: "vq003001" twice; without the fault: once',
    "  latest.attempts: 2; without the fault: 1",
  ]);
});

test("the field that alone differs is named, unless the step would no longer show", () => {
  const comparer = taught(notes);
  expect(comparer.fieldsToIgnore(notes(30, 1, 2), [notes(20)], () => true)).toEqual(["attempts"]);
  expect(comparer.fieldsToIgnore(notes(30, 1, 2), [notes(20)], () => false)).toEqual([]);
  expect(taught(notes, ["latest.attempts"]).isAmong(notes(30, 1, 2), [notes(20)])).toBe(true);
});

test.each<[string, (a: number, b: number) => unknown]>([
  [
    "names",
    (a, b) => [
      { name: "ann", cents: a },
      { name: "bob", cents: b },
    ],
  ],
  [
    "ids in any order",
    (a, b) =>
      [
        { id: 1, cents: a },
        { id: 2, cents: b },
      ].sort(() => (a % 20 === 0 ? -1 : 1)),
  ],
  ["ids as keys", (a, b) => ({ 1: { cents: `${a}.00` }, 2: { cents: `${b}.00` } })],
  ["cells", (a, b) => `<table><tr><th>Cash<th>Savings<tr><td>$${a}<td>$${b}</table>`],
  ["rows", (a, b) => `<ul><li class=odd>Ann has ${a} coins<li class=even>Bob has ${b} coins</ul>`],
  ["lines", (a, b) => `ann ${a}\r\nbob ${b}\r\n`],
])("an amount that moves between two items with %s shows, although its sum stays", (_, view) => {
  const moved = (execution: number, amount = 5) =>
    state(execution, (_key, _value, isAfter) => {
      const total = execution + (isAfter ? amount : 0);
      return view(1000 - total, total);
    });
  const comparer = taught(moved);
  expect([5, 0, 10].map((amount) => comparer.isAmong(moved(30, amount), [moved(20)]))).toEqual([
    true,
    false,
    false,
  ]);
});

test("a page is compared without its scripts, tokens and ages", () => {
  const page = (execution: number, status = "paid") =>
    state(execution, (_, value, isAfter) => {
      const own = isAfter
        ? `<tr><td>${execution}<td>${value}<td><b class="status">${status}</b>`
        : "";
      return `<!doctype html><script>t=${execution}</script><input type=hidden value=${status}>
        <p>Updated ${status.length} minutes ago<table><tr><td>1<td>vq000101<td>paid${own}</table>`;
    });
  const comparer = taught(page);
  expect(comparer.isAmong(page(30), [page(20)])).toBe(true);
  expect(lines(comparer, page(30, "pending"), page(20))).toEqual([
    '  tr.cell-3.status: "pending"; without the fault: "paid"',
  ]);
  expect(
    ["pending", "payment_failed"].map((each) => comparer.admitsFailure(page(30, each), page(20))),
  ).toEqual([false, true]);
});

test("it is never learned that our own word may be missing", () => {
  expect(new Comparer().learn(notes(10), notes(20, 0))).toMatchObject([{ aspect: "word" }]);
});

test("any body equals itself under another key, and a further word of ours is a difference", async () => {
  await fc.assert(
    fc.property(
      fc.oneof(
        fc.jsonValue(),
        fc.string().map((text) => `<p>${text}`),
      ),
      (other) => {
        const make = (execution: number, copies: number) =>
          state(execution, (key, value, isAfter) =>
            typeof other === "string" && other.startsWith("<p>")
              ? `<ul>${`<li>${value}</li>`.repeat(isAfter ? copies : 0)}</ul>${other}`
              : { other, key, values: Array(isAfter ? copies : 0).fill(value) },
          );
        const comparer = new Comparer();
        expect([1, 2].map((copies) => comparer.isAmong(make(30, copies), [make(20, 1)]))).toEqual([
          true,
          false,
        ]);
      },
    ),
  );
});

test("items that differ in a varying number without faults must differ in it after a race", () => {
  const invoices = (execution: number, ...offsets: number[]) =>
    state(execution, (_, value, isAfter) =>
      (isAfter ? offsets : []).map((offset) => ({
        number: `INV-${execution + offset}`,
        at: 1.8e9,
        value,
      })),
    );
  const comparer = taught((execution) => invoices(execution, 1, 2));
  expect(comparer.isAmong(invoices(30, 1, 3), [invoices(40, 1, 2)])).toBe(true);
  expect(lines(comparer, invoices(30, 1, 1), invoices(40, 1, 2))).toEqual([
    "  number: 1 value that another item has too; without the fault: none",
  ]);
});
