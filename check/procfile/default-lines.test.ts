import { mkdirSync, writeFileSync } from "node:fs";
import { dirname, join } from "node:path";
import { expect, test } from "vitest";
import { scratch } from "../../bin/testing/program.js";
import { defaultCommandIn, defaultLineOf, readCheckouts } from "./index.js";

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

const GO = "package main\n";
const JAVA = "java -XX:TieredStopAtLevel=1 -jar";
const FLASK = "python3 -m flask run --no-reload --port $PORT";

test.each<[Record<string, string>, string | undefined]>([
  [{ "go.mod": "", "main.go": GO, "cmd/api/main.go": GO }, "go run ."],
  [{ "go.mod": "", "cmd/shop/main.go": GO, "cmd/README": "" }, "go run ./cmd/shop"],
  [{ "go.mod": "", "cmd/api/main.go": GO, "cmd/seed/main.go": GO }, "go run ./cmd/api"],
  [{ "go.mod": "", "cmd/api/main.go": GO, "cmd/web/main.go": GO }, undefined],
  [
    {
      "build.gradle.kts": 'id("org.springframework.boot")',
      "build/libs/a-1-plain.jar": "",
      "build/libs/a-1.jar": "",
    },
    `${JAVA} build/libs/a-1.jar`,
  ],
  [{ "build.gradle": "id 'com.android.application'" }, undefined],
  [
    { "Cargo.toml": '[package]\nname = "a-b"', "src/main.rs": "", "target/debug/a-b": "" },
    "target/debug/a-b",
  ],
  [{ "Cargo.toml": '[package]\nname = "a"', "src/lib.rs": "" }, undefined],
  [
    { "pyproject.toml": "", "app/main.py": "api = FastAPI(\n)" },
    "python3 -m uvicorn app.main:api --port $PORT",
  ],
  [{ "requirements.txt": "", "app.py": "app = Flask(__name__)" }, FLASK],
  [{ Pipfile: "", ".flaskenv": "FLASK_APP=shop" }, FLASK],
  [{ "requirements.txt": "", "app.py": "print(1)", "package.json": '{"start":""}' }, "npm start"],
])("a folder with %j starts with %s", (files, expected) => {
  const folder = at(`project${++projects}`);
  for (const [name, text] of Object.entries(files)) {
    mkdirSync(dirname(join(folder, name)), { recursive: true });
    writeFileSync(join(folder, name), text);
  }
  expect(defaultCommandIn(folder)).toBe(expected);
});
