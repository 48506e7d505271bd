import { expect, test } from "vitest";
import { enclose } from "./enclose.js";

const load = (text: string) => import(`data:text/javascript,${encodeURIComponent(text)}`);

test("an enclosed chunk has the same exports, also if a text in it looks like an import", async () => {
  const chunk = [
    "var TEXT = `",
    'import test from "node:test";`;',
    'import { basename as last } from "node:path";',
    "function nameOf(path) { return last(path); }",
    "export {\n  TEXT,\n  nameOf as name\n};",
  ].join("\n");
  const enclosed = enclose(chunk);
  expect(enclosed).toContain("const { TEXT, nameOf } = (() => {");
  const { TEXT, name } = await load(enclosed);
  expect([TEXT, name("/a/b")]).toEqual(['\nimport test from "node:test";', "b"]);
});

test("names from other chunks become parameters", () => {
  const chunk =
    'import {\n  a,\n  b as c\n} from "./chunk-X.js";\nvar d = a + c;\nexport {\n  d\n};';
  expect(enclose(chunk)).toMatch(/= \(\(a, c\) => \{.*\}\)\(a, c\);/s);
});
