import { cpSync, readFileSync } from "node:fs";
import { expect, test } from "vitest";
import { orrery, scratch } from "../testing/program.js";

const { at, file } = scratch();
const MIRROR = new URL("../../check/client/testing/mirror.mjs", import.meta.url);
const CLIENT = ["--write", "PUT /{key} {value}", "--read", "GET /{key}"];

function flagsFor(trait: string): string[] {
  cpSync(MIRROR, at("mirror.mjs"));
  file("Procfile", ["a", "b", "c"].map((host) => `${host}: node mirror.mjs ${trait}`).join("\n"));
  return ["--procfile", at("Procfile"), "--ports", "5000,5100,5200", ...CLIENT];
}

/** Returns the result, and the hosts whose files were damaged. */
async function run(flags: string[], ...faults: object[]) {
  const plan = faults.map((fault) => ({
    at: "4s",
    for: "1s",
    kind: "damage-file",
    host: "a",
    ...fault,
  }));
  const words = ["--overwrite", "--out", at("run.orlog")];
  const result = await orrery(
    "run",
    "-q",
    ...words,
    "--fault-plan",
    JSON.stringify(plan),
    ...flags,
  );
  const lines = readFileSync(at("run.orlog"), "utf8").split("\n");
  const damaged = lines
    .filter((line) => line.includes('"kind":"program.file-damaged"'))
    .map((line) => JSON.parse(line).host);
  return { ...result, damaged };
}

test("a store without checksums serves a damaged value, and the report names the damage", async () => {
  // About half of the bytes of its log are values.
  const flips = [1, 2, 3, 4, 5].map((draw) => ({
    at: `${1 + 2 * draw}s`,
    for: "1ms",
    file: "l*",
    draw,
  }));
  const { code, out } = await run([...flagsFor(""), "--audit-at", "12s"], ...flips);
  expect([code, out]).toEqual([
    1,
    expect.stringMatching(/was lost.*bit \d was flipped at offset \d+ of log \(\d+ bytes\) on a/s),
  ]);
});

test.each([
  ["aborts", "flip"],
  ["refuses", "flip"],
  ["repairs", "truncate"],
])(
  "a store with checksums that %s passes a %s, and only a minority is damaged",
  async (trait, damage) => {
    const unmatched = { host: "c", at: "2s", for: "1ms", file: "*.wal" };
    const second = { host: "b", at: "5500ms", for: "1ms" };
    const { code, out, damaged } = await run(
      [...flagsFor(trait), "--audit-at", "6s"],
      unmatched,
      { damage },
      second,
    );
    expect([code, out, damaged]).toEqual([
      0,
      expect.stringMatching(/^Passed: no write was lost/),
      ["a"],
    ]);
  },
);

test("a moving outage leaves room for damage, and then cuts off the other servers", async () => {
  const faults = {
    "damage-file": { count: 1, for: "1s" },
    "moving-outage": { count: 1, for: "32s" },
  };
  file("both.mjs", `export const faults = ${JSON.stringify(faults)};`);
  const factsOf = async (...flags: string[]) => {
    const words = ["-q", "--overwrite", "--out", at("both.orlog"), ...flags];
    await orrery("run", ...flagsFor("repairs"), ...words);
    const lines = readFileSync(at("both.orlog"), "utf8").split("\n");
    return lines
      .filter((line) => /"kind":"(?:program.file-damaged|partition)"/.test(line))
      .map((line) => JSON.parse(line))
      .filter(({ type }) => type === "fact");
  };
  const facts = await factsOf("--properties", at("both.mjs"));
  const damage = facts.findIndex(({ kind }) => kind === "program.file-damaged");
  expect(damage).not.toBe(-1);
  const victims = facts.slice(damage + 1, damage + 4).map(({ data }) => "abc"[data.fault.from[0]]);
  const others = ["a", "b", "c"].filter((host) => host !== facts[damage].host);
  expect([victims.length, [...new Set(victims)].sort()]).toEqual([3, others]);
});

test("a check of a single server has no verdict", async () => {
  file("faults.mjs", 'export const faults = { "damage-file": { count: 1, for: "1s" } };');
  const server = ["--procfile", "sample:server", "--env", "SYNC=1", "--ports", "5000", ...CLIENT];
  const { code, out, err } = await orrery(
    "check",
    ...server,
    "--properties",
    at("faults.mjs"),
    "--seeds",
    "2",
    "-w",
    "1",
  );
  expect([code, out + err]).toEqual([
    3,
    expect.stringMatching(/no damage-file fault struck.* three servers/),
  ]);
});
