import { mkdirSync, mkdtempSync, realpathSync, rmSync, symlinkSync, writeFileSync } from "node:fs";
import { tmpdir } from "node:os";
import { dirname, join, relative } from "node:path";
import { afterAll, expect, test } from "vitest";
import { programWords } from "./invocation.js";

const root = realpathSync(mkdtempSync(join(tmpdir(), "orrery-invocation-")));
afterAll(() => rmSync(root, { recursive: true, force: true }));

/** Makes a file, or a link to one, and the folders above it. */
function put(path: string, target?: string): string {
  const file = join(root, path);
  mkdirSync(dirname(file), { recursive: true });
  if (target === undefined) writeFileSync(file, "");
  else symlinkSync(target, file);
  return file;
}

const checkout = put("checkout/dist/bin/orrery.js");
const installed = put("project/node_modules/orrery/dist/bin/orrery.js");
const npmLink = put("project/node_modules/.bin/orrery", installed);
const globalLink = put("usr/bin/orrery", checkout);
const project = join(root, "project");
const bin = dirname(globalLink);

test.each([
  ["a checkout", checkout, join(root, "checkout"), [], ["node", "dist/bin/orrery.js"]],
  ["a checkout, from elsewhere", checkout, "/", [], ["node", checkout.slice(1)]],
  ["node_modules, by npx", npmLink, project, [dirname(npmLink)], ["npx", "orrery"]],
  ["node_modules, by node", installed, join(project, "sub"), [], ["npx", "orrery"]],
  ["node_modules of another project", installed, bin, [], ["node", relative(bin, installed)]],
  ["a link on the PATH", globalLink, "/", ["/nowhere", bin], ["orrery"]],
])("a command printed by the program in %s starts it again", (_, file, cwd, path, expected) => {
  expect(programWords({ file, cwd, path, nodeOptions: [] })).toEqual(expected);
});

test("Node's own options are kept", () => {
  const options = ["--max-old-space-size=8192"];
  const cwd = join(root, "checkout");
  expect(programWords({ file: checkout, cwd, path: [], nodeOptions: options })).toEqual([
    "node",
    ...options,
    "dist/bin/orrery.js",
  ]);
});
