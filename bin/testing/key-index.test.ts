import { readFileSync } from "node:fs";
import { expect, test } from "vitest";
import { FAULT_ROWS } from "../../sim/scenario/fault-kinds/index.js";
import { withKeyIndex } from "./key-index.js";

const read = (path: string): string =>
  readFileSync(new URL(`../../${path}`, import.meta.url), "utf8");

test("the index of keys is current; `npm run docs:cli` writes it", () => {
  const page = read("docs/reference/scenarios.md");
  expect(page).toContain("`lose_disk`");
  expect(page).toBe(withKeyIndex(page));
});

test("the fault model explains the effect of every kind of fault", () => {
  const effects = read("sim/faults/README.md");
  const firstCells = effects.match(/^\|[^|]+/gm)?.join() ?? "";
  const kinds = FAULT_ROWS.map(({ kind }) => kind);
  expect(kinds.filter((kind) => !firstCells.includes(`\`${kind}\``))).toEqual([]);
});
