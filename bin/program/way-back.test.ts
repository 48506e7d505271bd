import { cpSync, readdirSync } from "node:fs";
import { expect, test } from "vitest";
import { withOptionsFile } from "../flags/options-file.js";
import { scratch } from "../testing/program.js";
import { shellIn } from "../testing/shell.js";

const { folder, at, file } = scratch();
cpSync(new URL("../../samples/server/server.mjs", import.meta.url), at("server.mjs"));
file("Procfile", "db: node server.mjs");
file(
  "orrery.yaml",
  "procfile: Procfile\nports: 5000\nwrite: PUT /{key} {value}\nread: GET /{key}\nworkers: 1\nout: out\noverwrite: true\n",
);

/** Checks, and returns the words of the reproduction after it has repeated the failure. */
async function wayBack(more: string) {
  const { out } = await shellIn(folder, `orrery check --options orrery.yaml ${more}`);
  const [, words = ""] = /^reproduce:\n.*? (run .*)/m.exec(out) ?? [];
  const again = await shellIn(folder, `orrery ${words}`);
  expect(again.code).toBe(1);
  expect(again.out).toContain(/^ +0:0.*"GET .*/m.exec(out)?.[0] ?? "no proof");
  return words;
}

test("a kept failure repeats from two files, also when a later check finds it again", async () => {
  const words = await wayBack("--failures f");
  expect(words).toBe(`run --options orrery.yaml --failure f/${readdirSync(at("f"))}`);
  expect(await wayBack("--failures f")).toBe(words);
});

test("an options file stands for its options, and the command names the rules that have run it", async () => {
  expect(await wayBack("--rules 2 --env A=b")).toMatch(
    /^run --options orrery.yaml --env A=b --seed \d+ --fault.* --rules 7/,
  );
});

test.each([
  ["--failure orrery.yaml", /orrery.yaml.*a failure as --failures has written it/],
  ["--failure f/none.json", /f\/none.json/],
  ["--failure orrery.yaml --seed 2", /cannot be used with/],
])("run %s is refused", async (words, reason) => {
  const { code, err } = await shellIn(folder, `orrery run --options orrery.yaml ${words}`);
  expect([code, err]).toEqual([2, expect.stringMatching(reason)]);
});

test("a scenario and typed variables stay in the command", () => {
  const wordsOfFile = "--env A=1 --no-etcd --arg -v".split(" ");
  const words = "my.yaml --env A=1 --env B=2 --arg=-v --no-etcd --bug x".split(" ");
  expect(withOptionsFile(words, { optionsFile: "o.yaml", wordsOfFile }).join(" ")).toBe(
    "my.yaml --options o.yaml --env B=2 --bug x",
  );
});
