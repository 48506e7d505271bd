import { mkdirSync } from "node:fs";
import { expect, test } from "vitest";
import { scratch } from "../../bin/testing/program.js";
import { formatDiagnostic } from "../../core/kernel/index.js";
import { cluster } from "../cluster/index.js";
import { readCheckouts } from "./index.js";

const { at, file } = scratch();

function read(text: string) {
  mkdirSync(at("cmd/store"), { recursive: true });
  file("cmd/store/main.go", "package main\n");
  file("app.js", "");
  file(
    "package.json",
    '{"workspaces":["apps/*"],"scripts":{"start":"A=1 node app -p $PORT","api":"cd apps/api && npm start","predev":"tsc","dev":"node app"}}',
  );
  for (const name of ["api", "web"]) {
    mkdirSync(at(`apps/${name}`), { recursive: true });
    file(`apps/${name}/app.js`, "");
    file(`apps/${name}/package.json`, `{"name":"@my/${name}","scripts":{"start":"node app"}}`);
  }
  file(".env", 'FLAGS="-a -b"\r\n');
  file("Procfile", text);
  const lines = readCheckouts(at("Procfile"), {});
  return lines.ok ? lines.value : lines.diagnostics.map(formatDiagnostic).join();
}

test("comments, blank lines, CRLF and a BOM change nothing, and each line has foreman's port", () => {
  expect(
    read("\ufeff# two\r\n\r\nWeb_1: node app.js $PORT\r\nupdate:node app.js $PORT # late\r\n"),
  ).toMatchObject([
    { host: "web-1", args: ["5000"] },
    { host: "update-app", args: ["5100"] },
  ]);
});

test.each([
  [`node app 'a $b\\' "c $PORT"d '' e\\ f`, "app.js", ["a $b\\", "c 5000d", "", "e f"]],
  [
    `X=$FLAGS exec node app $FLAGS "$FLAGS" $\{NONE:-7}`,
    "app.js",
    [`$\{DOTENV1_FLAGS}`, `$\{DOTENV2_FLAGS}`, `$\{DOTENV_FLAGS}`, "7"],
  ],
  ["npm start -- x", "app.js", ["-p", "5000", "x"]],
  ["go run ./cmd/store -id 1", "cmd/store", ["-id", "1"]],
  ["npm -s run start --loglevel warn -- -s", "app.js", ["-p", "5000", "-s"]],
  ["npm start --port 1", "app.js", ["-p", "5000", "--port", "1"]],
  ["yarn start --cwd x", "app.js", ["-p", "5000", "--cwd", "x"]],
  ["npm run build && node app ';' a#b; # c && d", "app.js", [";", "a#b"]],
  ["export A=1; tsx watch --clear-screen=false app.js $A", "app.js", ["1"]],
  ["ts-node-dev --respawn --transpile-only app.js -w", "app.js", ["-w"]],
  ["nodemon -w src --exec 'ts-node app.js'", "app.js", []],
  ["node --watch --env-file=.env -r dotenv/config app -r x", "app.js", ["-r", "x"]],
  ["node app $FLAGS > log", "/sh", ["-c", "node app $FLAGS > log"]],
  ["until false; do x; done", "/sh", ["-c", "until false; do x; done"]],
  ["source env && x", "/bash", ["-c", "source env && x"]],
  ["cd apps && ../store", "cmd/store", []],
  ["bin/store ~/data", "cmd/store", ["/tmp/data"]],
])("%s runs %s", (command, path, args) => {
  expect(read(`web: ${command}`)).toMatchObject([
    { file: expect.stringMatching(`${path}$`), args },
  ]);
});

test.each([
  ["b: tsc && node dist/app", "no file dist/app"],
  ["b: node app &&", "no command"],
  ["b: nest start", "nest start"],
  ["b: sleep soon && node app", "sleep soon"],
  ["b: sleep 6; sleep 5; node app", "sleep 11"],
  ["b: go run . > log", "Go's compiler"],
  ["b: node app >", "a syntax error"],
  ["b: node app 'x", "a quote"],
  ["b: node app $HOST", "$HOST, which is not set"],
  ["b: no-such-tool app.py", "the command no-such-tool"],
  ["b: node none.js", "no file none.js"],
  ["b: cd none && node app", "no folder none"],
  ["b: cd app.js && node app", "no folder app.js"],
  ["b: npm start --prefix", "nothing after --prefix"],
  ["b: npm start -w none", "no workspace none"],
  ["b: pnpm -r start", "the option -r of pnpm"],
  ["b:", "no command"],
  ["node app.js", "a line without a name"],
  ["a: node app", "a second a"],
])("%s is refused with its line", (line, found) => {
  expect(read(`a: node app\n${line}`)).toContain(`Procfile:2:1: error E_PROGRAM: found ${found}`);
});

test.each([
  "npm start --prefix apps/api",
  "npm --prefix=apps/api run start",
  "npm start -w @my/api",
  "npm start --workspace=apps/api",
  "npm run api",
  "yarn --cwd apps/api start",
  "yarn workspace @my/api start",
  "pnpm --filter api start",
  "cd 'apps'; cd api&&node app",
])("%s runs in the other package", (command) => {
  expect(read(`web: ${command}`)).toMatchObject([
    { file: expect.stringMatching("api/app.js$"), directory: at("apps/api"), args: [] },
  ]);
});

test.each([
  ["npm start --silent -- --port 1", []],
  ["npm start --token=secret", ["the option --token, which npm would not pass on"]],
  ["npm run dev", ["the script predev, which is not run"]],
  ["npm run dev --ignore-scripts", []],
  ["npm start --workspaces", ["several workspaces"]],
])("%s warns of %j", (command, warnings) => {
  read(`web: ${command}`);
  expect(readCheckouts(at("Procfile"), {})).toMatchObject({
    warnings: warnings.map((found) => ({ found })),
  });
});

test.each([
  ["sleep 4 && node app", 4],
  ["sleep .5s; npm start", 0.5],
  [`cd apps && sleep $\{WAIT:-2}&&sleep 1 && node api/app`, 3],
])("%s waits %d s", (command, sleepSeconds) => {
  expect(read(`web: ${command}`)).toMatchObject([{ sleepSeconds }]);
});

test("a server starts in its line's folder, and gets a value of several lines", async () => {
  read("web: cd apps/api && node app");
  file(".env", 'TEXT="a\nb"');
  file(
    "apps/api/app.js",
    'throw new Error(process.cwd().slice(-8) + " " + escape(process.env.TEXT));',
  );
  await expect(
    cluster({ duration: "30s" }).procfile(at("Procfile")).check({ seed: 1 }),
  ).rejects.toThrow("apps/api a%0Ab");
});

test("a database does not wait for the release, and a release that serves keeps its host", () => {
  const lines = read("release: node app $FLAGS\ndb: node app\nweb: node app $PORT");
  expect(lines).toMatchObject([{ host: "db" }, { args: ["5200"], steps: [{ once: true }] }]);
  expect(lines[0]).not.toHaveProperty("steps");
  expect(JSON.stringify(lines)).not.toContain("-a -b");
  expect(read("release: node app $PORT\nweb: node app")).toHaveLength(2);
});

test.each([
  ["release: node step r\nweb: node step a 1; X=x node step b && node app", "saw rabxabx."],
  ["web: node step a 1 && node app", "web does not get past step.js"],
])("the steps of %j run in order on the server's disk", async (text, result) => {
  file(
    "step.js",
    'require("fs").appendFileSync("seen", process.argv[2] + (process.env.X ?? "")); process.exit(process.argv[3]);',
  );
  read(text);
  file(
    "app.js",
    'throw new Error("saw " + require("fs").readFileSync("seen", "utf8").slice(0, 7) + ".");',
  );
  const workload = { ports: [1], write: "SET {key} {value}", read: "GET {key}" };
  await expect(
    cluster().procfile(at("Procfile")).workload(workload).check({ seeds: 1 }),
  ).rejects.toThrow(result);
});

test.each([
  ["release: node app\nweb: node app\napi: node app", { web: "5000", api: "5100" }],
  ["mail: node app\napi: node app\nweb: node app", { web: "5000", api: "5100", mail: "5200" }],
  ["www: node app\napi: node app", { www: "5000", api: "5100" }],
  ["api: node app", { api: "5100" }],
])("the next Procfile %j has the ports %j", (text, ports) => {
  for (const folder of ["first", "next"]) {
    mkdirSync(at(folder), { recursive: true });
    file(`${folder}/app.js`, "");
  }
  file("next/Procfile", text);
  const lines = readCheckouts(file("first/Procfile", "web: node app\napi: node app"), {
    upgradeTo: at("next"),
  });
  const next = lines.ok ? lines.value.flatMap((line) => line.next ?? []) : [];
  expect(Object.fromEntries(next.map(({ host, environment }) => [host, environment.PORT]))).toEqual(
    ports,
  );
});
