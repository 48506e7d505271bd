import { readFileSync, writeFileSync } from "node:fs";
import { expect, test } from "vitest";
import { scratch } from "../testing/program.js";
import { orreryIn } from "../testing/reused.js";

const { folder, at } = scratch();
const orrery = (...args: readonly string[]) => orreryIn(folder, ...args);

test("init writes a scenario that runs, and whose expectation can fail", async () => {
  const small = ["--host-count", "1", "--unit", "none", "--no-update", "--fault", "none"];
  const made = await orrery("init", "first.yaml", ...small);
  expect(made).toMatchObject({ code: 0, err: "" });
  expect(made.out).toMatch(/node \S+ run first\.yaml$/m);
  expect(await orrery("run", "first.yaml", "-q")).toMatchObject({ code: 0, err: "" });

  const text = readFileSync(at("first.yaml"), "utf8");
  writeFileSync(at("first.yaml"), text.replace("by: 2m }", "by: 10s }"));
  expect(await orrery("run", "first.yaml", "-q")).toMatchObject({ code: 1 });
});

test("by default, three hosts run etcd however many there are, and kured updates all", async () => {
  await orrery("init", "five.yaml", "--host-count", "5");
  const { code, out } = await orrery("run", "five.yaml", "-q", "--verbose");
  expect(out).toContain("5 on 4230.2.1; 5 reboots");
  expect(out.match(/^ +\S+(?=.* USR-B +(leader|follower) )/gm)?.map((host) => host.trim())).toEqual(
    ["node-1", "node-2", "node-3"],
  );
  expect(out).not.toMatch(/UNKNOWN|UNHEALTHY|^problems/m);
  expect(code).toBe(0);
});

test("init --os coreos writes a cluster whose fleet runs the service", async () => {
  await orrery("init", "coreos.yaml", "--os", "coreos", "--host-count", "1", "--no-update");
  const { code, out } = await orrery("run", "coreos.yaml", "-q", "--verbose");
  expect(out).toContain("✓ 1 active web@*.service");
  expect(code).toBe(0);
});

test("init never overwrites a file", async () => {
  writeFileSync(at("mine.yaml"), "mine");
  const { code, err } = await orrery("init", "mine", "--yes");
  expect(err).toContain("an existing file");
  expect(code).toBe(2);
  expect(readFileSync(at("mine.yaml"), "utf8")).toBe("mine");
});

test("init refuses more members than hosts", async () => {
  const { code, err } = await orrery("init", "--host-count", "2", "--members", "3");
  expect(err).toContain("--members");
  expect(code).toBe(2);
});

test.each(["100.yaml", "true.yaml"])("the name of %s stays a text", async (file) => {
  await orrery("init", file, "--yes");
  expect(await orrery("lint", file)).toMatchObject({ code: 0, out: "" });
});
