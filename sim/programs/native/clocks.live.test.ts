import { mkdirSync } from "node:fs";
import { describe, expect, test } from "vitest";
import { scratch } from "../../../bin/testing/program.js";
import { whyNot } from "../../../property-tests/live/needs.js";
import { compile, runLine } from "./testing/run.js";

const { folder, at, file } = scratch();
const faults = [{ at: "30s", for: "1s", kind: "crash", host: "app" }];

file(
  "uptime.mjs",
  `import os from "node:os";
console.log(os.uptime(), Number(process.hrtime.bigint()) / 1e9);
setInterval(() => {}, 1000);`,
);

describe.skipIf(whyNot("cc"))("the clocks of a host", () => {
  const printed = async (command: string) =>
    (await runLine(folder, command, { faults, lives: 2 })).lives.map((life) =>
      life.printed.trim().split(/\s+/).map(Number),
    );

  test.each(["./clocks", "node uptime.mjs"])("count from its boot in %s", async (command) => {
    compile("clocks", folder);
    const [[uptime = 0, monotonic = 0] = [], [again = 0] = []] = await printed(command);
    expect(monotonic).toBeCloseTo(uptime, 1);
    expect(uptime).toBeLessThan(61);
    expect(again).toBeCloseTo(uptime, 0);
  });

  test("move between two readings, as MySQL and .NET expect", async () => {
    compile("clocks", folder);
    const [[, , elapsedNs, cpuNs] = []] = await printed("./clocks");
    expect(elapsedNs).toBeGreaterThan(1_000);
    expect(cpuNs).toBeGreaterThan(0);
  });
});

test.skipIf(whyNot("go"))(
  "Go's monotonic clock goes on through a restart, but not through a boot",
  async () => {
    mkdirSync(at("go"));
    file("go/go.mod", "module clock\n");
    file(
      "go/main.go",
      `package main
    import ("time"; _ "unsafe")
    //go:linkname nanotime runtime.nanotime
    func nanotime() int64
    func main() { println(nanotime() / 1e9); time.Sleep(20 * time.Second) }`,
    );
    file("go/empty.s", "");
    const { lives } = await runLine(at("go"), "go run .", { faults, lives: 3 });
    const [first = 0, restarted = 0, rebooted = 0] = lives.map(({ printed }) => Number(printed));
    expect(restarted - first).toBeGreaterThanOrEqual(20);
    expect(Math.abs(rebooted - first)).toBeLessThanOrEqual(1);
  },
);
