import { describe, expect, test } from "vitest";
import { scratch } from "../../../bin/testing/program.js";
import { whyNot } from "../../../property-tests/live/needs.js";
import { compile, runLine } from "./testing/run.js";

const { folder, file } = scratch();
const faults = [{ at: "30s", for: "1s", kind: "crash", host: "app" }];

file(
  "uptime.mjs",
  `import os from "node:os";
console.log(os.uptime(), Number(process.hrtime.bigint()) / 1e9);
setInterval(() => {}, 1000);`,
);

describe.skipIf(whyNot("cc"))("the clocks of a host", () => {
  const printed = async (command: string, rules: 2 | 3) =>
    (await runLine(folder, command, { faults, lives: 2, rules })).lives.map((life) =>
      life.printed.trim().split(/\s+/).map(Number),
    );

  test.each(["./clocks", "node uptime.mjs"])("count from its boot in %s", async (command) => {
    compile("clocks", folder);
    const [[uptime = 0, monotonic = 0] = [], [again = 0] = []] = await printed(command, 3);
    expect(monotonic).toBeCloseTo(uptime, 1);
    expect(uptime).toBeLessThan(61);
    expect(again).toBeCloseTo(uptime, 0);
    const [[first = 0] = [], [second = 0] = []] = await printed(command, 2);
    expect(second - first).toBeGreaterThan(25);
  });

  test("move between two readings, as MySQL and .NET expect", async () => {
    compile("clocks", folder);
    const [[, , elapsedNs, cpuNs] = []] = await printed("./clocks", 3);
    expect(elapsedNs).toBeGreaterThan(1_000);
    expect(cpuNs).toBeGreaterThan(0);
  });
});
