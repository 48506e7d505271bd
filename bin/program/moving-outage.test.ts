import { cpSync } from "node:fs";
import { expect, test } from "vitest";
import { orrery, scratch } from "../testing/program.js";
import { warmOrrery } from "../testing/reused.js";

const { at, file } = scratch();
const TESTING = new URL("../../check/client/testing/", import.meta.url);
const PEERS = ["5100 5200", "5000 5200", "5000 5100"];

function flagsOf(peers: string[]): string[] {
  cpSync(new URL("copies.mjs", TESTING), at("copies.mjs"));
  file("Procfile", peers.map((ports, i) => `${"abc"[i]}: node copies.mjs ${ports}`).join("\n"));
  const client = ["--write", "PUT / {value}", "--read", "GET /"];
  return ["--procfile", at("Procfile"), "--ports", "5000,5100,5200", ...client];
}

/** From the second seed on, so that each run has a moving outage. */
const check = (peers: string[], ...flags: string[]) =>
  warmOrrery(
    "check",
    ...flagsOf(peers),
    "--workers",
    "1",
    "--first-seed",
    "2",
    "--seeds",
    "2",
    ...flags,
  );

test("a write that all servers lose with their power is found, and told as ordinary faults", async () => {
  const { code, out } = await check(PEERS, "--env", "LATE=1");
  expect([code, out]).toEqual([1, expect.stringMatching(/^Failed \(.*\): the write .* was lost/)]);
  expect(out).toMatch(/all servers lost power at once\. .* --accept all-at-once/);
  const plan = /--fault-plan '(.*?)'/.exec(out)?.[1] ?? "";
  expect(plan.match(/kind: [\w-]+/g)).toEqual(["kind: crash", "kind: crash", "kind: crash"]);
  const flags = [...flagsOf(PEERS), "--env", "LATE=1", "--seed", "2"];
  const again = await warmOrrery(
    "run",
    "-q",
    ...flags,
    "--fault-plan",
    plan,
    "--out",
    at("a.orlog"),
  );
  expect([again.code, again.out]).toEqual([1, expect.stringContaining("was lost")]);
});

test("without shrinking, the command names the outage, and its log repeats", async () => {
  const { out } = await check(PEERS, "--env", "LATE=1", "--no-shrink");
  const plan = /--fault-plan '(.*?)'/.exec(out)?.[1] ?? "";
  expect(plan).toBe("[{id: 0, at: 8s, for: 32s, kind: moving-outage, hosts: [a, b, c], draw: 2}]");
  const flags = [...flagsOf(PEERS), "--env", "LATE=1", "--seed", "2"];
  const again = await warmOrrery(
    "run",
    "-q",
    ...flags,
    "--fault-plan",
    plan,
    "--out",
    at("b.orlog"),
  );
  expect([again.code, again.out]).toEqual([1, expect.stringContaining("was lost")]);
  expect((await orrery("verify", at("b.orlog"))).code).toBe(0);
});

test.each([
  ["sync in time", []],
  ["need not survive that", ["--env", "LATE=1", "--accept", "all-at-once"]],
])("servers that %s pass, and the pass counts the moves", async (_, flags) => {
  const { code, out } = await check(PEERS, ...flags);
  expect([code, out]).toEqual([
    0,
    expect.stringMatching(/^Passed. No .* In 2 runs an outage made \d+ mo/),
  ]);
});

test("servers that exchange no data keep the usual faults", async () => {
  const { code, out } = await check(["", "", ""], "--json");
  expect(code).toBe(0);
  expect(out).toContain('"faults"');
  expect(out).not.toContain('"moves"');
});

test("an outage of the user's own budget spares the client, and one host is too few", async () => {
  file("faults.mjs", 'export const faults = { "moving-outage": { count: 1, for: "5s" } };');
  const flags = [...flagsOf(PEERS), "-q", "--out", at("c.orlog")];
  expect((await warmOrrery("run", ...flags, "--properties", at("faults.mjs"))).code).toBe(0);
  const { out } = await warmOrrery("log", at("c.orlog"), "--kind", "fault.begin", "--json");
  expect(JSON.parse(out.split("\n")[0] ?? "").data.fault.hosts).toHaveLength(3);
  const plan = "[{at: 8s, for: 5s, kind: moving-outage, hosts: [a]}]";
  const alone = await warmOrrery("run", ...flags, "--overwrite", "--fault-plan", plan);
  expect([alone.code, alone.err]).toEqual([2, expect.stringContaining("at least two")]);
});
