import { expect, test } from "vitest";
import type * as z from "zod";
import { FAULT_ROWS } from "../fault-kinds/index.js";
import { budgetSchema, faultSchema } from "./faults.js";
import { ALLOWANCE_KEYS, PLAN_KEYS } from "./written.js";

const keysOf = (maps: readonly z.ZodObject[]) =>
  new Set(maps.flatMap(({ shape }) => Object.keys(shape)));

test("the type of a plan has the keys of all kinds of faults", () => {
  const { options } = faultSchema as unknown as z.ZodUnion<z.ZodObject[]>;
  expect(new Set(["kind", ...PLAN_KEYS])).toEqual(keysOf(options));
});

test("the type of a budget has the keys of all kinds of faults", () => {
  const shape = budgetSchema.shape as unknown as Record<string, z.ZodOptional<z.ZodObject>>;
  const maps = FAULT_ROWS.flatMap(({ kind }) => shape[kind]?.unwrap() ?? []);
  expect(new Set(ALLOWANCE_KEYS)).toEqual(keysOf(maps));
});
