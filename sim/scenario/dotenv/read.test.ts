import { execFileSync } from "node:child_process";
import { expect, test } from "vitest";
import { scratch } from "../../../bin/testing/program.js";
import { DOTENV_SCRIPT, readDotenv } from "./read.js";

const { at, file } = scratch();

test.each([
  ["", {}, []],
  ["A=true # why\nB= # none", { A: "true", B: "" }, []],
  ["export  A = b c \rA2=\r", { A: "b c", A2: "" }, []],
  ["A=a#b $HOME %h", { A: "a#b $HOME %h" }, []],
  ['A="a # b" # "c"\nB=`\'`', { A: "a # b", B: "'" }, []],
  ["A=\"a\\nb\"\nB='a\\nb'", { A: "a\nb", B: "a\\nb" }, []],
  ['A="{"a":1}"', { A: '{"a":1}' }, []],
  ['A="a\r\nB=b"\r\nsecret', { A: "a\nB=b" }, [3]],
  ['A="secret\nB="b"', { A: '"secret', B: "b" }, [1]],
])("%j sets %j, and warns of the lines %j", (text, value, lines) => {
  file(".env", text);
  const read = readDotenv(at(".env"));
  expect(read.ok && read.value).toEqual(value);
  expect(read).toMatchObject({ warnings: lines.map((line) => ({ position: { line } })) });
  expect(JSON.stringify(read.ok && read.warnings)).not.toContain("secret");
  const prints = Object.keys(value).map((name) => `printf '%s|' "$P_${name}"`);
  const script = ['eval "$("$@")"', ...prints].join(";");
  const reader = [process.execPath, file("read.mjs", DOTENV_SCRIPT), at(".env"), "P"];
  const printed = String(execFileSync("sh", ["-c", script, "sh", ...reader]));
  expect(printed).toBe([...Object.values(value), ""].join("|"));
});
