import { readFileSync } from "node:fs";
import { expect, test } from "vitest";
import { jsonReference } from "./json-reference.js";

test("docs/reference/json.md is current; `npm run docs:cli` writes it", () => {
  const written = readFileSync(new URL("../../docs/reference/json.md", import.meta.url), "utf8");
  expect(written).toBe(jsonReference());
});
