import { execFileSync } from "node:child_process";
import { readFileSync } from "node:fs";
import { fileURLToPath } from "node:url";
import { afterAll, beforeAll, describe, expect, test, vi } from "vitest";
import { scratch } from "../../../bin/testing/program.js";
import { whyNot } from "../../../property-tests/live/needs.js";
import { runLine } from "./testing/run.js";

const { folder, at, file } = scratch();
const SOURCE = fileURLToPath(new URL("testing/sysmon.go", import.meta.url));

/** The number that a command prints first, and how many calls of a name its first process has made. */
async function run(command: string, options: Parameters<typeof runLine>[2] = {}) {
  file("calls", "");
  const { lives } = await runLine(folder, `sh -c '${command}'`, options);
  const [calls = ""] = readFileSync(at("calls"), "utf8").split(" exit_group(");
  return {
    printed: Number.parseInt(lives[0]?.printed ?? "", 10),
    count: (name: string) => calls.split(` ${name}(`).length - 1,
  };
}

describe.skipIf(whyNot("go") ?? whyNot("cc"))("the sysmon of Go", () => {
  beforeAll(() => {
    execFileSync("go", ["build", "-ldflags=-s", "-o", at("app"), SOURCE], { cwd: folder });
    vi.stubEnv("ORRERY_NATIVE_TRACE", at("calls"));
  }, 120_000);
  afterAll(() => void vi.unstubAllEnvs());

  test.each(["timers", "timers-beside-read"])(
    "dozes through %s, which still fire within the millisecond to which the netpoller rounds",
    async (name) => {
      const dozing = await run(`./app ${name}`);
      // Without its doze, 100 timers take more than 90 sleeps and 190 polls.
      expect(dozing.count("nanosleep")).toBeLessThan(30);
      expect(dozing.count("epoll_pwait")).toBeLessThan(130);
      expect(dozing.printed).toBeLessThan(1_000);
    },
  );

  test.each(["sleep", "cgo", "epoll"])(
    "hands the processor on when a goroutine blocks in %s",
    async (name) => expect((await run(`./app ${name}`)).printed).toBeLessThan(5_000),
  );

  test("preempts a goroutine that computes", async () => {
    expect((await run("./app compute")).printed).toBeLessThan(30_000);
  });

  test("polls the network while a goroutine computes", async () => {
    expect((await run("./app netpoll")).printed).toBeLessThan(60_000);
  });

  test("lets other goroutines overtake a call that stalls for long", async () => {
    expect((await run("./app stalls", { seed: 2 })).printed).toBeGreaterThan(25);
  });

  test("leaves the timeout of the program's own epoll as it is", async () => {
    expect((await run("./app epoll-timeout")).printed / 1_000).toBeCloseTo(200, 0);
  });

  test("is not mistaken for a thread of C that sleeps as long", async () => {
    const source = `#include <stdio.h>
      #include <time.h>
      int main() {
        struct timespec start, end;
        clock_gettime(CLOCK_MONOTONIC, &start);
        nanosleep(&(struct timespec){0, 20000}, 0);
        clock_gettime(CLOCK_MONOTONIC, &end);
        printf("%ld\\n", (end.tv_sec - start.tv_sec) * 1000000 + (end.tv_nsec - start.tv_nsec) / 1000);
      }`;
    execFileSync("cc", ["-o", at("sleeper"), file("sleeper.c", source)]);
    expect((await run("./sleeper")).printed).toBeLessThan(100);
  });
});
