/** What makes the starts of Python and of a JVM cheaper. */
import { execFileSync } from "node:child_process";
import { describe, expect, test } from "vitest";
import { scratch } from "../../../bin/testing/program.js";
import { whyNot } from "../../../property-tests/live/needs.js";
import { runLine } from "./testing/run.js";

const { folder, at, file } = scratch();

/** Each thread asks through syscall(2) as a JVM does, compares with the wrapper, and makes a call with six arguments in between. */
const IDS = `#define _GNU_SOURCE
#include <pthread.h>
#include <stdio.h>
#include <sys/mman.h>
#include <sys/syscall.h>
#include <time.h>
#include <unistd.h>
static int wrong;
static void *ask(void *_) {
  for (int i = 0; i < 300; i++) {
    wrong += syscall(SYS_gettid) != gettid();
    wrong += syscall(SYS_mmap, 0, 4096, PROT_READ, MAP_PRIVATE | MAP_ANONYMOUS, -1, 1) != -1;
    wrong += syscall(SYS_mmap, 0, 4096, PROT_READ, MAP_PRIVATE | MAP_ANONYMOUS, -1, 0) == -1;
  }
}
int main(void) {
  pthread_t other;
  pthread_create(&other, NULL, ask, NULL);
  ask(NULL);
  pthread_join(other, NULL);
  struct timespec before, after;
  clock_gettime(CLOCK_MONOTONIC, &before);
  for (int i = 0; i < 20000; i++) syscall(SYS_gettid);
  clock_gettime(CLOCK_MONOTONIC, &after);
  long ns = (after.tv_sec - before.tv_sec) * 1000000000 + after.tv_nsec - before.tv_nsec;
  printf("%d wrong, %s\\n", wrong, ns > 1000000 ? "rested" : "no stops");
}`;

test.skipIf(whyNot("cc"))("each thread gets its own id, without a stop", async () => {
  execFileSync("cc", ["-w", "-pthread", "-o", at("ids"), file("ids.c", IDS)]);
  const { lives } = await runLine(folder, "./ids");
  expect(lives[0]?.printed).toBe("0 wrong, no stops\n");
});

describe.skipIf(whyNot("databases"))("a module of Python", () => {
  /** Python warns of this comparison only when it compiles it. */
  const run = async () => {
    file("module.py", "1 is 1\n");
    file(
      "main.py",
      'import os, time, module\nprint("__pycache__" in os.listdir(), flush=True)\ntime.sleep(99)\n',
    );
    const faults = ["5s", "15s"].map((time) => ({
      at: time,
      for: "1s",
      kind: "crash",
      host: "app",
    }));
    const { lives } = await runLine(folder, "/usr/bin/python3 main.py", {
      faults,
      lives: 2,
    });
    return lives.map(({ printed }) => [/SyntaxWarning/.test(printed), /True/.test(printed)]);
  };

  test("is compiled once, even across a power loss, and leaves nothing on the disk", async () => {
    expect(await run()).toEqual([
      [true, false],
      [false, false],
    ]);
  });
});
