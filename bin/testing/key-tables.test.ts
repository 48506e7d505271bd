import { readFileSync } from "node:fs";
import { expect, test } from "vitest";
import { FAULT_ROWS } from "../../sim/scenario/fault-kinds/index.js";
import { KEY_PAGES, withKeyTables } from "./key-tables.js";

const read = (name: string): string =>
  readFileSync(new URL(`../../docs/reference/${name}`, import.meta.url), "utf8");
const marked = (path: string): string =>
  `<!-- npm run docs:cli writes keys ${path} -->\nstale\n<!-- end -->`;

test.each(KEY_PAGES)("the tables of %s are current; `npm run docs:cli` writes them", (name) => {
  expect(read(name)).toContain("<!-- npm run docs:cli writes ");
  expect(read(name)).toBe(withKeyTables(read(name)));
});

test("a stale table is replaced, and the text around it stays", () => {
  const page = withKeyTables(`before\n${marked("probe")}\nafter`);
  expect(page).toMatch(/^before\n.*\| `every` \|.*\| `250ms` \|.*\nafter$/s);
  expect(page).not.toContain("stale");
});

test("a mark with an unknown key is an error", () => {
  expect(() => withKeyTables(marked("hosts.dsk"))).toThrow("no key hosts.dsk");
});

test("the fault model explains the effect of every kind of fault", () => {
  const effects = read("../../sim/faults/README.md");
  const firstCells = effects.match(/^\|[^|]+/gm)?.join() ?? "";
  const kinds = FAULT_ROWS.map(({ kind }) => kind);
  expect(kinds.filter((kind) => !firstCells.includes(`\`${kind}\``))).toEqual([]);
});
