import { writeFileSync } from "node:fs";
import { afterEach, expect, test, vi } from "vitest";
import { list, nodes, pods } from "../commands/plan/testing/cluster.js";
import { scratch } from "../testing/program.js";
import { pluginProgram } from "./plugin.js";

const { at, folder } = scratch();

afterEach(() => {
  process.exitCode = undefined;
  vi.unstubAllEnvs();
  vi.restoreAllMocks();
});

const print = (...items: object[]): string => `echo '${JSON.stringify(list(...items))}'`;
const BARE = pods("debug", [1], { ownerReferences: [] });
const HELD = pods("held", [2], { finalizers: ["example.com/hold"] });
const KUBECTL = `#!/bin/sh
case $2 in
  nodes) ${print(...nodes(3))} ;;
  pods) ${print(...BARE, ...HELD)} ;;
  *) ${print()} ;;
esac`;

test.each([
  ["n1 --force", 0, "Passed"],
  ["n1", 1, "Failed (ends)"],
  ["n1 --force --timeout=-1s", 1, "Failed (ends)"],
  ["n2", 1, "Could not tell (ends)"],
  ["n2 --each", 3, "Could not tell (ends)"],
  ["n1 --force --each", 1, "Failed (stays-down)"],
])("kubectl orrery drain %s exits with %i", async (words, code, head) => {
  writeFileSync(at("kubectl"), KUBECTL, { mode: 0o755 });
  vi.stubEnv("PATH", folder);
  const log = vi.spyOn(console, "log").mockImplementation(() => {});
  const line = `drain ${words} --context prod --ignore-daemonsets`;
  await pluginProgram().parseAsync(line.split(" "), { from: "user" });
  expect([process.exitCode, log.mock.calls.join().split(":")[0]]).toEqual([code, head]);
});
