import { readdirSync, readFileSync } from "node:fs";
import { expect, test } from "vitest";
import { outputSchemas } from "./output-schemas.js";

test("the files in schemas are current; `npm run docs:cli` writes them", () => {
  const folder = new URL("../../schemas/", import.meta.url);
  const read = (name: string): string => readFileSync(new URL(name, folder), "utf8");
  const written = readdirSync(folder).map((name) => [name, read(name)]);
  expect(Object.fromEntries(written)).toEqual(Object.fromEntries(outputSchemas()));
});
