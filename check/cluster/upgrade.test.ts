import { mkdirSync, mkdtempSync, rmSync, writeFileSync } from "node:fs";
import { tmpdir } from "node:os";
import { dirname, join } from "node:path";
import { afterAll, expect, test } from "vitest";
import { programNames } from "../../core/host/index.js";
import { cluster } from "./cluster.js";
import type { ClusterOptions } from "./options.js";
import type { ProgramOptions } from "./programs.js";

const folder = mkdtempSync(join(tmpdir(), "orrery-upgrade-"));
afterAll(() => rmSync(folder, { recursive: true }));

function file(name: string, text: string): string {
  const path = join(folder, name);
  mkdirSync(dirname(path), { recursive: true });
  writeFileSync(path, text);
  return path;
}

const version = (number: number, more = ""): string =>
  `console.log("say version ${number}"); setInterval(() => {}, 1000); ${more}`;
const [v1, v2] = [file("v1/app.js", version(1)), file("v2/app.js", version(2))];

const upgrade = (options: ClusterOptions = {}, program: ProgramOptions = {}, first = v1) =>
  cluster({ hosts: 1, duration: "30s", faults: "none", ...options }).program("app.service", first, {
    upgradeTo: v2,
    ...program,
  });

test("programs with one file name get as many folders as tell them apart", () => {
  const paths = ["x/v1/app.js", "x/v2/app.js", "app.js", "x/other.js", "x/other.js"];
  expect(programNames(paths)).toEqual(["v1/app.js", "v2/app.js", "app.js", "other.js", "other.js"]);
});

test("two versions with one file name run side by side, and a pass counts the changes", async () => {
  const { programs } = await upgrade()
    .sometimes("both run", (now) => new Set(now.programs.map((each) => each.version ?? 1)).size > 1)
    .check({ seeds: 2, tested: true });
  expect(programs.map(({ name }) => name)).toEqual(["v1/app.js", "v2/app.js"]);
  const [rollbacks = 0, upgrades] = [programs[0]?.rollbacks, programs[1]?.upgrades];
  expect(rollbacks).toBeGreaterThan(0);
  expect(upgrades).toBe(3 + rollbacks);
});

test("a version that ignores SIGTERM is replaced all the same, on one host at a time", async () => {
  const slow = file(
    "slow.js",
    version(1, `process.on("SIGTERM", () => console.log("say ending"));`),
  );
  await upgrade({}, { rollback: false }, slow)
    .never("two end at once", (now) => now.programs.filter((each) => "ending" in each).length > 1)
    .sometimes("one ends", (now) => now.programs.some((each) => "ending" in each))
    .eventually("all are upgraded", (now) => now.said("version").length === 6)
    .check({ seeds: 1 });
});

test("a check without a rollback is no pass", async () => {
  await expect(upgrade().check({ from: 2, seeds: 1 })).rejects.toThrow("no host was rolled back");
});

test("an upgrade that reaches no running host is no pass", async () => {
  const faults = { plan: [{ at: "3s", for: "1m", kind: "crash", host: "app-1" }] };
  await expect(upgrade({ faults }, { copies: 1 }).check({ seeds: 1 })).rejects.toThrow(
    "no host was upgraded",
  );
});

test("a program cannot be upgraded to itself", () => {
  expect(() => upgrade({}, {}, v2)).toThrow("upgradeTo is the program's own file");
});
