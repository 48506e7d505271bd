import { mkdirSync, writeFileSync } from "node:fs";
import { join } from "node:path";
import { expect, test } from "vitest";
import { scratch } from "../../../bin/testing/program.js";
import { defaultLineOf, readCheckouts } from "./index.js";

const { at } = scratch();
let projects = 0;

function packageWith(scripts: object, files: Record<string, string> = {}): string {
  const folder = at(`project${++projects}`);
  mkdirSync(join(folder, "src"), { recursive: true });
  const all = { "package.json": JSON.stringify({ scripts }), "src/a.js": "", ...files };
  for (const [name, text] of Object.entries(all)) writeFileSync(join(folder, name), text);
  return join(folder, "package.json");
}

const MAIN = { "package.json": '{"main":"src/a.js","scripts":{"start":"pm2 start app.json"}}' };
const ECOSYSTEM = `module.exports = { apps: [{ name: "a", script: "./src/a.js",
  env: { A: "1", B: 2 }, env_production: { B: '3' } }] };`;

test.each<[object, Record<string, string>, object]>([
  [{ dev: "nodemon -L src/a.js" }, {}, {}],
  [{ dev: "nodemon" }, { "nodemon.json": '{"exec": "node src/a.js"}' }, {}],
  [{ start: "pm2-runtime start -i max --name a src/a.js -- -p 1" }, {}, { args: ["-p", "1"] }],
  [{ start: "pm2 start npm -- run a", a: "node src/a.js" }, {}, {}],
  [
    { start: "pm2 start ecosystem.config.js --env production --no-daemon" },
    { "ecosystem.config.js": ECOSYSTEM },
    { environment: { A: "1", B: "3" } },
  ],
  [{}, MAIN, {}],
])("a package with the scripts %j starts its server alone", (scripts, files, expected) => {
  expect(readCheckouts(packageWith(scripts, files), {})).toMatchObject({
    value: [{ file: expect.stringMatching(/src\/a.js$/), args: [], ...expected }],
  });
});

test("the script dev is the last resort, and none if it only serves pages", () => {
  const dev = { dev: "nodemon src/a.js" };
  expect(defaultLineOf(packageWith(dev, { "server.js": "" }))).toBe("web: node server.js");
  expect(defaultLineOf(packageWith({ dev: "vite --host" }))).toBeUndefined();
});
