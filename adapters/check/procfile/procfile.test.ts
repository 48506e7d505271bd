import { mkdirSync } from "node:fs";
import { expect, test } from "vitest";
import { scratch } from "../../../bin/testing/program.js";
import { formatDiagnostic } from "../../../core/kernel/index.js";
import { readCheckouts } from "./index.js";

const { at, file } = scratch();

function read(text: string) {
  mkdirSync(at("cmd/store"), { recursive: true });
  file("cmd/store/main.go", "package main\n");
  file("app.js", "");
  file("package.json", '{"scripts":{"start":"A=1 node app -p $PORT"}}');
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
  [`X=$FLAGS exec node app $FLAGS "$FLAGS" $\{NONE:-7}`, "app.js", ["-a", "-b", "-a -b", "7"]],
  ["npm start -- x", "app.js", ["-p", "5000", "x"]],
  ["go run ./cmd/store -id 1", "cmd/store", ["-id", "1"]],
  ["bin/store ~/data", "cmd/store", ["/tmp/data"]],
])("%s runs %s", (command, path, args) => {
  expect(read(`web: ${command}`)).toMatchObject([
    { file: expect.stringMatching(`${path}$`), args },
  ]);
});

test.each([
  ["b: sleep 1 && node app", "a list of commands"],
  ["b: node app > log", "a redirection"],
  ['b: node app "$(date)"', "a substitution"],
  ["b: node app 'x", "a quote"],
  ["b: node app $HOST", "$HOST, which is not set"],
  ["b: python3 app.py", "the command python3"],
  ["b: node none.js", "no file none.js"],
  ["b:", "no command"],
  ["node app.js", "a line without a name"],
  ["a: node app", "a second a"],
])("%s is refused with its line", (line, found) => {
  expect(read(`a: node app\n${line}`)).toContain(`Procfile:2:1: error E_PROGRAM: found ${found}`);
});
