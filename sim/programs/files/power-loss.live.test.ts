/** A `sync` of any process on this machine also syncs the images, and so fails these tests. Run them alone, as CI does. */
import { execFileSync } from "node:child_process";
import fs from "node:fs";
import { fileURLToPath } from "node:url";
import * as fc from "fast-check";
import { afterAll, beforeAll, describe, expect, test } from "vitest";
import { scratch } from "../../../bin/testing/program.js";
import { runs } from "../../../core/kernel/testing/sample.js";
import { whyNot } from "../../../property-tests/live/needs.js";
import { FILE_SYSTEMS } from "../../scenario/index.js";
import { LoopDisk } from "./testing/loop-disk.js";
import {
  contents,
  FILES,
  type Perform,
  play,
  prepare,
  simulated,
  WAIT_MS,
} from "./testing/sequences.js";
import { SYNC_STEPS } from "./testing/sync-steps.js";

const { at } = scratch();
/** The rarest outcomes of the model need several unlikely draws. */
const SEEDS_MAX = 20_000;
/** One try may keep more than it must, because the kernel can commit by itself at any time. The tries end at the first loss. */
const TRIES_FOR_A_LOSS = 60;
/** The soak passes a fresh seed. */
const IS_SOAK = process.env.ORRERY_TEST_SEED !== undefined;

const file = fc.constantFrom(...FILES, "a", "new");
const size = fc.constantFrom(10, 3_000, 6_000);
const step = (names: string, ...given: fc.Arbitrary<unknown>[]) =>
  fc.tuple(fc.constantFrom(...names.split(" ")), ...given).map((words) => words.join(" "));
const anyStep = fc.oneof(
  step("write append", file, size),
  step("write overwrite truncate", file, size),
  step("rename rename rename link unlink", file, file),
  step("fsync fdatasync", fc.oneof(file, file, fc.constantFrom(".", "d"))),
  step(SYNC_STEPS.join(" "), fc.constantFrom("a", "b", "b", "new"), fc.constantFrom(0, 4_096)),
);

describe.skipIf(whyNot("loop-disks") || whyNot("cc")).each(FILE_SYSTEMS)("%s", (type) => {
  let disk: LoopDisk;
  beforeAll(() => {
    disk = new LoopDisk(type);
    const source = fileURLToPath(new URL("testing/sync-steps.c", import.meta.url));
    execFileSync("cc", ["-w", "-pthread", "-o", at("sync-steps"), source]);
  });
  afterAll(() => disk.remove());

  /** The step `race` writes once so many writes of its sync have ended. */
  const racingAfter =
    (writes: number): Perform =>
    (name, ...given) => {
      if (name === "wait")
        return Atomics.wait(new Int32Array(new SharedArrayBuffer(4)), 0, 0, WAIT_MS);
      return SYNC_STEPS.includes(name)
        ? execFileSync(at("sync-steps"), [name, ...given, disk.counters, writes].map(String))
        : Reflect.get(fs, `${name}Sync`)(...given);
    };
  const real = racingAfter(0);

  function realOutcome(task: (folder: string) => void) {
    const folder = `${disk.folder}/files`;
    fs.rmSync(folder, { recursive: true, force: true });
    prepare(real, folder);
    disk.sync();
    task(folder);
    return disk.afterPowerLoss((copy) => contents(real, `${copy}/files`));
  }

  function expectPossible(steps: readonly string[]) {
    // Races with writes in flight do not repeat, so only the soak has them.
    const paced: Perform = (name, ...given) => {
      if (!IS_SOAK) disk.settle();
      return real(name, ...given);
    };
    const possible = new Set<string>();
    const outcome = realOutcome((folder) => play(paced, folder, steps));
    for (let seed = 1; seed <= SEEDS_MAX && !possible.has(outcome); seed++)
      possible.add(simulated(at("files"), type, steps, seed));
    expect([...possible]).toContain(outcome);
  }

  test("the model can give whatever a power loss leaves", async () => {
    const seed = Number(process.env.ORRERY_TEST_SEED ?? 1);
    await fc.assert(
      fc.property(fc.array(anyStep, { minLength: 3, maxLength: 8 }), expectPossible),
      {
        seed,
        numRuns: runs(100),
        // Each step of shrinking would try all seeds, and real outcomes depend on timing.
        endOnFailure: true,
      },
    );
  });

  // From the other side: the model loses no more than the kernel does.
  test.each([
    "write new 10, fsync new, rename new a",
    "write new 10, fsync new, rename new a, fsync .",
    "write new 10, fsync new, rename new a, fsync d",
    "write new 10, fsync new, rename new a, fsync a",
    "write new 10, fsync new, rename new a, fdatasync a",
    "write new 10, fsync new, rename new a, fsync b",
    "write new 10, fsync new, rename new a, overwrite b 10, fdatasync b",
    "write new 10, fsync new, rename new a, append b 10, fdatasync b",

    "write new 10, fdatasync new",
    "write new 10, rename new a, fdatasync a",
    "unlink a, fsync b",
    "append a 10, write new 10, fsync new, unlink new, fsync a",
    "append a 6000, write new 10, fsync new, unlink new, fsync a",
    "append a 10, fsync d, write new 10, overwrite a 10, fdatasync a",
    // As ZooKeeper does with its first snapshot and its log.
    "write a 10, wait, append b 10, fdatasync b",
    "write new 10, wait, append b 10, fdatasync b",

    "dsync b 4096",
    "overwrite b 10, dsync b 0",
    "overwrite b 10, dsync b 4096",
    "store b 0",
    "store b 0, msync b 0",
    "store b 0, msync b 4096",
    "store b 0, fdatasync b",
    // The second thread appends, or overwrites a page that the sync does not have.
    "append a 10, race a -1",
    "overwrite b 10, race b 4096",
    "append a 10, race a -1, fdatasync a",
  ])("the model can lose something just if the kernel does: %s", (text) => {
    const steps = text.split(", ");
    let written = "";
    const kept: string[] = [];
    const tryOnce = () =>
      kept.push(
        realOutcome((folder) => {
          // A fast disk mostly keeps a write to a page in flight, so every other try waits until that page is written.
          play(racingAfter(kept.length % 2), folder, steps);
          written = contents(real, folder);
        }),
      );
    const loses = (outcomes: string[]) => outcomes.some((each) => each !== written);
    tryOnce();
    const possible = Array.from({ length: 50 }, (_, seed) =>
      simulated(at("files"), type, steps, seed),
    );
    const triesMax = loses(possible) ? TRIES_FOR_A_LOSS : 3;
    while (kept.length < triesMax && !loses(kept)) tryOnce();
    expect(loses(possible), `${kept}`).toBe(loses(kept));
  });

  test("a sync that is retried succeeds, and the data is lost", () => {
    const outcome = realOutcome((folder) => {
      const fd = fs.openSync(`${folder}/a`, "r+");
      fs.writeSync(fd, "new");
      disk.whileBroken(() => expect(() => fs.fdatasyncSync(fd)).toThrow(/EIO/));
      fs.fdatasyncSync(fd);
      fs.closeSync(fd);
      expect(fs.readFileSync(`${folder}/a`, "utf8")).toMatch(/^new/);
    });
    expect(outcome).toMatch(/^a=20a /);
  });
});
