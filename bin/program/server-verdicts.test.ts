import { cpSync } from "node:fs";
import { expect, test } from "vitest";
import { orrery, scratch } from "../testing/program.js";
import { warmOrrery } from "../testing/reused.js";

const { at, file } = scratch();
const REPLICA = new URL("../../check/client/testing/replica.mjs", import.meta.url);
const KILL = "[{id: 0, at: 9s, for: 2s, kind: stop-unit, host: first, unit: server.service}]";
const CLIENT = ["--write", "PUT / {value}", "--read", "GET /"];

function run(lines: string[], ports: string, ...flags: string[]) {
  cpSync(REPLICA, at("replica.mjs"));
  file("Procfile", lines.join("\n"));
  const words = ["--procfile", at("Procfile"), "--ports", ports, "--out", at("run.orlog")];
  return warmOrrery("run", "-q", "--overwrite", ...words, ...CLIENT, ...flags);
}

const withReplica = (traits: string, ...flags: string[]) =>
  run(
    ["first: node replica.mjs", `second: node replica.mjs ${traits}`],
    "5000,5100",
    ...["--fault-plan", KILL, "--audit-at", "12s", ...flags],
  );

test("a replica that serves old data for good fails the run, and its log repeats", async () => {
  const { code, out } = await withReplica("9999");
  expect([code, out]).toEqual([
    1,
    expect.stringMatching(/^Failed \(each replica catches up\): second never caught up.* 5 min /),
  ]);
  expect((await orrery("verify", at("run.orlog"))).code).toBe(0);
});

test.each([
  ["drops", 1, /^Failed \(.*\): the write .* which first confirmed .* was lost/],
  ["merges", 0, /^Passed: no write was lost/],
])("a deposed leader that %s its writes when it catches up gives %i", async (trait, code, text) => {
  cpSync(new URL("deposed.mjs", REPLICA), at("deposed.mjs"));
  const lines = ["first", "second"].map((name) => `${name}: node deposed.mjs ${trait}`);
  const result = await run(lines, "5000,5100", "--faults", "none");
  expect([result.code, result.out]).toEqual([code, expect.stringMatching(text)]);
});

test.each([
  ["catches up late", "120", []],
  ["refuses reads", "9999 refuses", []],
  ["never followed", "9999 spare", []],
  ["is allowed", "9999", ["--accept", "second"]],
])("a server that %s passes", async (_, traits, flags) => {
  expect((await withReplica(traits, ...flags)).code).toBe(0);
  expect((await warmOrrery("verify", at("run.orlog"))).code).toBe(0);
});

test("process.abort fails a run with its line", async () => {
  file("abort.mjs", 'import "./replica.mjs";\nsetTimeout(() => process.abort(), 45_000);');
  const lines = ["first: node abort.mjs"];
  const { out } = await run(lines, "5000", "--faults", "none");
  expect(out).toMatch(/^Failed \(.*\): first crashed with SIGABRT at abort.mjs:2/);
});

test.each([
  ["setInterval(() => {}, 1000);", /^Even without faults, no server listens .* none has opened/],
  ['console.error("no config"); process.exit(1);', /^Even without faults, first does not stay up/],
])("no fault is blamed for the server %s", async (source, answer) => {
  file("broken.mjs", source);
  const { code, out } = await run(["first: node broken.mjs"], "5000");
  const [head, ...reason] = out.split(": ");
  expect([code, head, reason.join(": ")]).toEqual([
    3,
    "Could not tell (runs)",
    expect.stringMatching(answer),
  ]);
  const explained = (await warmOrrery("explain", at("run.orlog"))).out;
  expect(explained.split(`${head}: `)).toEqual(["", expect.stringMatching(answer)]);
});
