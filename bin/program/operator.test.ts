import { cpSync, readFileSync } from "node:fs";
import { expect, test } from "vitest";
import { orrery, scratch } from "../testing/program.js";
import { warmOrrery } from "../testing/reused.js";

const { at, file } = scratch();
const MIRROR = new URL("../../check/client/testing/mirror.mjs", import.meta.url);
const REQUESTS = ["--write", "PUT /{key} {value}", "--read", "GET /{key}"];
const SNAPSHOT = `export const operate = ({ url, signal }) => fetch(url + "/snapshot", { signal }).then(() => "snapshot");`;
const READ_AND_WRITE = `
export async function write({ url, key, value }) {
  if (!(await fetch(url + "/" + key, { method: "PUT", body: value })).ok) throw new Error("refused");
}
export const read = async ({ url, key }) => (await fetch(url + "/" + key)).text();`;

const killAll = (firstId = 0): string =>
  JSON.stringify(
    ["a", "b", "c"].map((host, i) => ({
      id: firstId + i,
      at: `${6000 + 500 * i}ms`,
      for: "1ms",
      kind: "kill-process",
      host,
      unit: "server.service",
    })),
  );

function flagsFor(trait: string, module: string | null, requests = REQUESTS): string[] {
  cpSync(MIRROR, at("mirror.mjs"));
  file("Procfile", ["a", "b", "c"].map((host) => `${host}: node mirror.mjs ${trait}`).join("\n"));
  if (module !== null) file("client.mjs", module);
  const client = module === null ? [] : ["--client", at("client.mjs")];
  return ["--procfile", at("Procfile"), "--ports", "5000,5100,5200", ...requests, ...client];
}

const run = (flags: string[], plan = killAll()) =>
  warmOrrery(
    "run",
    "-q",
    "--overwrite",
    "--out",
    at("run.orlog"),
    "--audit-at",
    "8s",
    "--fault-plan",
    plan,
    ...flags,
  );

const calls = (): { at: number; data: { command: string; sent: number; isOk: boolean } }[] =>
  readFileSync(at("run.orlog"), "utf8")
    .split("\n")
    .filter((line) => line.includes('"kind":"program.operated"'))
    .map((line) => JSON.parse(line))
    .map(({ at, data }) => ({ at, data }));

test("a bug in a snapshot is found only with the command, whatever the IDs of the faults are", async () => {
  expect((await run(flagsFor("hasty", null))).code).toBe(0);
  const { code, out } = await run(flagsFor("hasty", SNAPSHOT + READ_AND_WRITE, []));
  expect([code, out]).toEqual([
    1,
    expect.stringMatching(/was lost.*the operator's call \d+ at . succeeded: snapshot/s),
  ]);
  const first = calls();
  await run(flagsFor("hasty", SNAPSHOT + READ_AND_WRITE, []), killAll(7));
  expect(calls()).toEqual(first);
});

test.each([
  ["is declared", 'removed("c");', 0],
  ["is said to be back", 'removed("c"); setTimeout(() => added("c"), 500);', 1],
])("a removed member that crashes and %s", async (_, declaration, code) => {
  const module = `export async function operate({ number, removed, added }) {
    if (number > 1) return;
    ${declaration}
    await fetch("http://c:5200/leave");
  }`;
  expect((await run(flagsFor("", module))).code).toBe(code);
});

test("calls that never return prove nothing, come one at a time, and leave no verdict", async () => {
  const flags = flagsFor(
    "",
    `export const operate = () => new Promise(() => {});
    let tries = 0;
    export function restore() { if (++tries < 2) throw new Error("not yet"); }`,
  );
  expect((await run(flags)).code).toBe(0);
  const all = calls();
  expect(all.slice(-3).map(({ data }) => [data.command, data.isOk])).toEqual([
    ["operate", false],
    ["restore", false],
    ["restore", true],
  ]);
  expect(all.filter(({ data }, i) => data.sent < (all[i - 1]?.at ?? 0))).toEqual([]);
  const server = ["--procfile", "sample:server", "--env", "SYNC=1", "--ports", "5000", ...REQUESTS];
  const { code, out, err } = await orrery(
    "check",
    ...server,
    "--client",
    at("client.mjs"),
    "--seeds",
    "1",
  );
  expect([code, out]).toEqual([3, expect.stringMatching(/\d+ calls of operate; 0 succeeded/)]);
  expect(out + err).toMatch(/no call of operate succeeded.*no result within 5 s/);
});

test.each([
  ["export const operate = 1;", REQUESTS, /exports operate, which is not a function/],
  [SNAPSHOT, [], /must export the functions write and read, unless you add --write/],
  [READ_AND_WRITE, REQUESTS, /must export the function operate, and neither write nor read/],
])("an unfit module is named: %#", async (module, requests, message) => {
  const { code, out, err } = await run(flagsFor("", module, requests), "[]");
  expect([code, out + err]).toEqual([3, expect.stringMatching(message)]);
});
