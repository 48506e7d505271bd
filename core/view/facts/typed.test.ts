import * as fc from "fast-check";
import { expect, expectTypeOf, test } from "vitest";
import { SHAPES } from "./shapes.js";
import { type FactData, factFields, typedFact } from "./typed.js";

test("a comparison of the kind gives the fields their types", () => {
  const fact = typedFact({ kind: "lock.semaphore", data: { holders: ["a", "b"], max: 2 } });
  if (fact.kind !== "lock.semaphore") throw new Error(`found ${fact.kind}`);
  expectTypeOf(fact.fields.holders).toEqualTypeOf<readonly string[]>();
  expect(fact.fields).toMatchObject({ holders: ["a", "b"], max: 2 });
});

test("a writer must give the fields that readers use, unless they are optional", () => {
  type Ended = FactData<"program.ended", "unit">;
  expectTypeOf({ reason: "killed", pid: 7 }).toExtend<Ended>();
  expectTypeOf({ cause: "killed" }).not.toExtend<Ended>();
  expectTypeOf({ reason: "exit", code: "1" }).not.toExtend<Ended>();
});

test("a field that a log lacks, or has with another type, is empty", () => {
  expect(factFields("lock.semaphore", { holders: [7, "a"], max: "2" })).toMatchObject({
    holders: ["a"],
    max: null,
  });
  expect(factFields("systemd.unit", null)).toMatchObject({ unit: "", active: "" });
  expect(factFields("constructor", { unit: "web.service" })).toEqual({});
});

// Catches a reader that lets the value of a damaged log through to code that trusts its type.
test("each field has its type, whatever the log has", async () => {
  const typeOf = (value: unknown) =>
    Array.isArray(value) ? "list" : value === null ? "number" : typeof value;
  const typesOf = (fields: object) => Object.values(fields).map(typeOf);
  await fc.assert(
    fc.property(fc.jsonValue(), (value) => {
      for (const [kind, shape] of Object.entries(SHAPES)) {
        const data = Object.fromEntries(Object.keys(shape).map((name) => [name, value]));
        expect(typesOf(factFields(kind, data))).toEqual(typesOf(factFields(kind, {})));
      }
    }),
  );
});
