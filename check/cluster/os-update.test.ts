import { mkdtempSync, rmSync, writeFileSync } from "node:fs";
import { tmpdir } from "node:os";
import { join } from "node:path";
import { afterEach, expect, onTestFinished, test, vi } from "vitest";
import { SECOND } from "../../core/kernel/index.js";
import type { Now } from "../../core/view/index.js";
import { type ClusterOptions, cluster } from "./index.js";

afterEach(() => void vi.restoreAllMocks());

function warnings(): string[] {
  const lines: string[] = [];
  vi.spyOn(console, "warn").mockImplementation((line) => void lines.push(line));
  return lines;
}

const api = (options: ClusterOptions = {}) =>
  cluster(options)
    .unit("api.service", "[Service]\nExecStart=/bin/api")
    .at("5s", "start api.service");

const updated = (options: ClusterOptions = {}) => api(options).at("20s", "publish 1010.0.0");
const runs = (now: Now) => now.running("api.service").length === 1;
const allUpdated = (now: Now) => now.hosts.every(({ version }) => version === "1010.0.0");
const written = (options: ClusterOptions = {}) => JSON.parse(String(updated(options)));

test("publish takes five hosts through an update, one at a time", async () => {
  const lines = warnings();
  const { releases } = await cluster({ hosts: 5 })
    .unit("web@.service", "[Service]\nExecStart=/bin/web")
    .at("5s", "start web@{1..2}.service")
    .at("20s", "publish 1010.0.0")
    .always("a copy runs", (now) => now.running("web@*").length > 0, { within: "30s" })
    .sometimes("a fault meets a reboot", (now) => now.faults.length * now.lockHolders.length > 0)
    .eventually("all are updated", allUpdated)
    .check({ seeds: 3, tested: true });
  expect(releases).toMatchObject([{ version: "1010.0.0", booted: 3 }]);
  expect(lines).toEqual([]);
});

test("the only copy stops when its host reboots, and the failure says so in sentences", async () => {
  const check = updated()
    .always("it never stops", (now) => now.seconds < 15 || runs(now))
    .check();
  await expect(check).rejects.toThrow(
    /It needs no fault.*took the reboot lock.*api\.service stopped on host-\d\n/s,
  );
});

test("a property that is false before its unit has started gets the condition that it lacks", async () => {
  await expect(updated().always("it runs", runs).check()).rejects.toThrow(
    /api\.service had not started yet.*now\.seconds < 15 \|\|/,
  );
});

test("the hosts of programs take the lock too", async () => {
  const folder = mkdtempSync(join(tmpdir(), "orrery-"));
  onTestFinished(() => rmSync(folder, { recursive: true }));
  const file = join(folder, "tick.mjs");
  writeFileSync(file, 'export default ({ say }) => { setInterval(() => say("tick"), 9000); };');
  await cluster({ faults: "none" })
    .program("tick.service", file, { copies: 1 })
    .at("20s", "publish 1010.0.0")
    .eventually("all are updated", allUpdated)
    .check({ seeds: 1 });
});

test("a release that no host booted leaves a check untested, unless that is allowed", async () => {
  await expect(updated({ duration: "30s" }).check({ seeds: 1 })).rejects.toThrow(
    /no host booted the release 1010\.0\.0.*accept: \["releases"\]/,
  );
  await updated({ duration: "30s", accept: ["releases"] }).check({ seeds: 1 });
});

test("the release with which the hosts began does not count as booted", async () => {
  const check = api({ duration: "30s" }).at("20s", "publish 1000.0.0").check({ seeds: 1 });
  await expect(check).rejects.toThrow("no host booted the release 1000.0.0");
});

test("a call with its own service and release keeps its scenario, and is no pass if no host boots that release", async () => {
  const own = { releases: [{ version: "1010.0.0" }], update: { version: "1000.0.0" } };
  const scenario = written(own);
  expect(scenario.duration).toBe("3m");
  expect([scenario.update, scenario.reboot]).toEqual([own.update, undefined]);
  await expect(updated({ ...own, faults: "none" }).check({ seeds: 1 })).rejects.toThrow(
    /^Could not tell: no host booted the release 1010\.0\.0.*reboot strategy/,
  );
});

test("a release that is meant not to boot gets only a warning", async () => {
  const releases = [{ version: "1010.0.0", defects: [{ kind: "hang-on-boot" }] }];
  const lines = warnings();
  await updated({ releases, update: { version: "1000.0.0" }, faults: "none" }).check({ seeds: 1 });
  expect(lines).toEqual([expect.stringContaining("no host booted the release 1010.0.0")]);
});

test("the user's own keys win over those that publish implies", () => {
  const own = {
    duration: "9m",
    faults: {},
    reboot: { strategy: "reboot" },
    releases: [{ version: "1010.0.0", size: "1MB" }],
  };
  expect(written(own)).toMatchObject(own);
});

test("the default faults fall into the update, and the run outlasts the timeline", () => {
  const { faults, duration } = api()
    .at("10m", "publish 1010.0.0")
    .at("30m", "stop api.service").scenario;
  expect(faults).toMatchObject({ budget: { from: 600 * SECOND, until: 676 * SECOND } });
  expect(duration).toBe(31 * 60 * SECOND);
});
