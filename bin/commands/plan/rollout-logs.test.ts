import { mkdtempSync, rmSync, writeFileSync } from "node:fs";
import { tmpdir } from "node:os";
import { join } from "node:path";
import { expect, onTestFinished, test } from "vitest";
import { LOG_VERSION, LogEncoder, SECOND } from "../../../core/kernel/index.js";
import type { RolloutForecast } from "../../../core/operate/plan/index.js";
import { raucHost } from "../../../sim/twin/testing.js";
import { plan } from "./testing/cluster.js";

/** Seconds since the fact before, kind, data and host. */
type Row = readonly [number, string, object, string?];

function logOf(hosts: readonly number[], rows: readonly Row[]): string {
  const encoder = new LogEncoder();
  const seen = hosts.map((n): Row => [0, "status.seen", { status: raucHost(n) }, `h${n}`]);
  let text = encoder.header({ orrery: LOG_VERSION, kind: "recording", origin: {} });
  let at = 0;
  for (const [seq, [seconds, kind, data, host = ""]] of [...seen, ...rows].entries()) {
    at += seconds * SECOND;
    text += encoder.record({ seq, at, host, type: "fact", kind, data, cause: null });
  }
  return text;
}

/** 10 s to install, 4 s until healthy, and 6 s of other steps. Its waits are the policy's. */
const update = (host: string, boot = 20, soak = 0): Row[] => [
  [0, "rollout.waiting", { host: "", reason: "soak", delay: soak * SECOND }],
  [soak + 2, "rollout.step", { host, step: "install" }],
  [10, "rollout.installed", { host, took: 10 * SECOND }],
  [0, "rollout.waiting", { host, reason: "window" }],
  [900, "rollout.hook", { host, when: "before" }],
  [3, "rollout.step", { host, step: "reboot" }],
  [boot, "rollout.booted", { host, took: boot * SECOND }],
  [4, "rollout.waiting", { host, reason: "health" }],
  [60, "rollout.step", { host, step: "mark-good" }],
  [1, "rollout.updated", { host, took: 4 * SECOND }],
];

const rolloutOf = (...updates: Row[][]) =>
  logOf([1, 2, 3], [[0, "rollout.started", {}], ...updates.flat()]);
const LOG = rolloutOf(update("h2"), update("h3", 20, 3_600), update("h1"));
const ROLLOUT = "rollout -n 4 -w 1 --to 3";

async function forecast(log: string, ...flags: string[]): Promise<RolloutForecast> {
  const { text } = await plan([ROLLOUT, "--json", ...flags].join(" "), { log });
  return JSON.parse(text).rollouts[0];
}

function saved(content: string): string {
  const folder = mkdtempSync(join(tmpdir(), "orrery-plan-"));
  onTestFinished(() => rmSync(folder, { recursive: true }));
  writeFileSync(join(folder, "file"), content);
  return join(folder, "file");
}

test("the log of a rollout predicts the driver with its times, but without its waits", async () => {
  expect(await forecast(LOG)).toMatchObject({
    verdict: "done",
    // Without a policy, the first host soaks for ten minutes.
    all: { middle: (120 + 600) * SECOND },
    quorum: { lostPpm: 0 },
  });
  expect((await plan(ROLLOUT, { log: LOG })).text).toMatch(
    /measured +installation 10 s, reboot 24 s, other steps of the driver 6 s \(3 samples in log\)\n +assumed +drain/,
  );
});

test("flags come before --durations, that before the policy, and that before the inventory", async () => {
  const flags = ["--policy", saved("{ soak: 0s, times: { reboot: 84s } }")];
  expect((await forecast(LOG, ...flags)).all.middle).toBe(300 * SECOND);
  flags.push("--durations", saved(rolloutOf(update("h1", 30))));
  expect((await forecast(LOG, ...flags)).all.middle).toBe(150 * SECOND);
  const { all, assumptions } = await forecast(LOG, ...flags, "--reboot", "4s");
  expect(all.middle).toBe(60 * SECOND);
  expect(assumptions).toContainEqual({ what: "reboot", value: "4 s", flag: "--reboot" });
});

test("a policy with another strategy is planned without the driver", async () => {
  const { assumptions } = await forecast(LOG, "--policy", saved("reboot: { strategy: etcd-lock }"));
  expect(assumptions.flatMap(({ measured, what }) => (measured ? what : []))).toEqual([
    "installation",
    "reboot",
  ]);
});

test("one slow host counts only by its share", async () => {
  const { assumptions } = await forecast(rolloutOf(update("h1"), update("h2"), update("h3", 50)));
  expect(assumptions.find(({ what }) => what === "reboot")?.value).toBe("24 s to 44 s");
});

test("an update that failed measures nothing", async () => {
  const log = rolloutOf(update("h1").slice(0, -1), [[1, "rollout.failed", { host: "h1" }]]);
  expect((await forecast(log)).assumptions.filter(({ measured }) => measured)).toEqual([]);
});

test("observed hosts are an inventory, and a member that is not among them is a doubt", async () => {
  expect(await forecast(logOf([1, 2, 3, 4], [[1, "status.missing", {}, "h4"]]))).toMatchObject({
    policy: "no policy",
    never: [{ hosts: ["h4"], why: "down before the rollout" }],
  });
  expect(await forecast(logOf([1, 2], []))).toMatchObject({
    hosts: 2,
    verdict: "unknown",
    unknown: ["the log lacks 1 member of etcd"],
  });
});
