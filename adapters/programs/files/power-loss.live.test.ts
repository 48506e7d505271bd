import { execFileSync } from "node:child_process";
import fs from "node:fs";
import { fileURLToPath } from "node:url";
import fc from "fast-check";
import { afterAll, beforeAll, describe, expect, test } from "vitest";
import { scratch } from "../../../bin/testing/program.js";
import { runs } from "../../../core/kernel/testing/sample.js";
import { whyNot } from "../../../property-tests/live/needs.js";
import { FILE_SYSTEMS, type FileSystem, NEWEST_RULES } from "../../../sim/scenario/index.js";
import { CERTAIN_PPM } from "./disk.js";
import { Disks } from "./disks.js";
import { performNow } from "./perform.js";
import { LoopDisk } from "./testing/loop-disk.js";
import { newProcess } from "./testing/process.js";
import { SYNC_STEPS, takeSyncStep } from "./testing/sync-steps.js";

type Perform = (name: string, ...given: unknown[]) => unknown;

const { at } = scratch();
const FILES = ["a", "b", "new", "d/c", "d/new"];
/** The rarest outcomes of the model need several unlikely draws. */
const SEEDS_MAX = 20_000;
/** Of the step `wait`, in which a write in flight ends. */
const WAIT_MS = 200;
/**
 * One try may keep more than it must, because the kernel can commit by itself at any time. A write that races with a sync
 * of its page is kept in about half of all tries. The tries end at the first loss.
 */
const TRIES_FOR_A_LOSS = 60;
/** The soak passes a fresh seed. */
const IS_SOAK = process.env.ORRERY_TEST_SEED !== undefined;
/**
 * A `sync` of any process on this machine also syncs the image, and so adds a step that the model is not told of. That does not
 * repeat, as a mistake of the model does. The soak looks for races too, and so believes each try.
 */
const TRIES_FOR_A_MISTAKE = IS_SOAK ? 1 : 2;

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

function prepare(perform: Perform, folder: string) {
  perform("mkdir", `${folder}/d`, { recursive: true });
  for (const [name, bytes] of Object.entries({ a: 20, b: 5_000, "d/c": 20 }))
    perform("writeFile", `${folder}/${name}`, name.slice(-1).repeat(bytes), { flush: true });
}

/** Each step writes a letter of its own. */
function play(perform: Perform, folder: string, steps: readonly string[]) {
  for (const [i, words] of steps.entries()) {
    const [name = "", first, second] = words.split(" ");
    const path = `${folder}/${first}`;
    const flag = { write: "w", append: "a", overwrite: "r+" }[name];
    try {
      if (flag) perform("writeFile", path, Buffer.alloc(Number(second), 65 + i), { flag });
      else if (name === "truncate") perform(name, path, Number(second));
      else if (SYNC_STEPS.includes(name))
        perform(name, path, Number(second), String.fromCharCode(65 + i));
      else if (name.endsWith("sync")) {
        const fd = perform("open", path, "r");
        perform(name, fd);
        perform("close", fd);
      } else perform(name, path, `${folder}/${second}`);
    } catch (error) {
      if (!/ENOENT|EEXIST/.test(Object(error).code)) throw error;
    }
  }
}

/** Such as `a=20a10B new=`, with the length of each run of a letter. Zeros are `_`. */
const contents = (perform: Perform, folder: string) =>
  FILES.filter((name) => perform("exists", `${folder}/${name}`))
    .map((name) => {
      const text = String(perform("readFile", `${folder}/${name}`)).replaceAll("\0", "_");
      return `${name}=${text.replace(/(.)\1*/g, (run, letter) => run.length + letter)}`;
    })
    .join(" ");

function simulated(type: FileSystem, steps: readonly string[], seed: number) {
  const owner = newProcess(seed, type, NEWEST_RULES);
  const perform: Perform = (name, ...given) => {
    if (name === "wait") return Object.assign(owner.run, { at: owner.run.at + WAIT_MS * 1_000 });
    return SYNC_STEPS.includes(name)
      ? takeSyncStep(owner, name, ...(given as [string, number, string]))
      : performNow(owner, name, given);
  };
  prepare(perform, at("files"));
  play(perform, at("files"), steps);
  Disks.of(owner).shutDown(CERTAIN_PPM);
  return contents(perform, at("files"));
}

// An image shows these seldom. Most need a race with the kernel's writeback, and so a busy machine.
test.each([
  ["ext4", "overwrite a 6000, rename a d/c", "a=20A b=5000b d/c=20c"],
  [
    "ext4",
    "write a 6000, overwrite a 3000, fsync ., overwrite a 3000",
    "a=3000B3000A b=5000b d/c=20c",
  ],
  [
    "ext4",
    "write a 3000, overwrite b 6000, truncate a 6000, fdatasync d, rename d/c b, fsync new",
    "a=6000_ b=5000b1000_ d/c=20c",
  ],
  ["ext4", "write a 6000, rename a b, fsync .", "b=6000_ d/c=20c"],
  ["ext4", "overwrite b 6000, fsync d, dsync b 0", "a=20a b=10C4086A904b1000_ d/c=20c"],
  ["ext4", "append a 3000, fsync d, write new 10, msync a 0", "a=10D10a3000A b=5000b d/c=20c"],
  ["ext4", "overwrite a 6000, rename a b, write b 3000", "a=20A b=5000b d/c=20c"],
  [
    "ext4",
    "append a 6000, fsync ., rename a b, overwrite b 3000, truncate b 3000",
    "a=20a4076A b=5000b d/c=20c",
  ],
  [
    "ext4",
    "overwrite a 10, race a 4096, race a 0, store a 4096",
    "a=10C10a4076_10B b=5000b d/c=20c",
  ],
  ["ext4", "write a 6000, fsync b, write b 6000, fdatasync a", "a=6000A b=5000b d/c=20c"],
  ["ext4", "race a 4096, msync a 0", "a=10B10a b=5000b d/c=20c"],
  ["ext4", "overwrite a 10, dsync a 4096, write a 10", "a=10A10a4076_10B b=5000b d/c=20c"],
  ["xfs", "write a 3000, overwrite a 3000, dsync a 4096", "a=3000A1096_10C b=5000b d/c=20c"],
  ["xfs", "truncate b 3000, race b 0, truncate b 10", "a=20a b=10B2990b d/c=20c"],
  ["xfs", "race a 0, race a 0, truncate a 10", "a=10B10a b=5000b d/c=20c"],
  ["xfs", "rename a b, overwrite b 10, dsync b 4096", "b=20a4076_10C d/c=20c"],
  ["xfs", "overwrite b 6000, truncate b 6000, write b 10", "a=20a b=4096b904A d/c=20c"],
  ["xfs", "write b 10, append d/new 10, fsync b", "a=20a b=10A d/c=20c"],
] as const)("on %s, the model can give what %s has left", (type, text, outcome) => {
  const possible = Array.from({ length: 300 }, (_, seed) =>
    simulated(type, text.split(", "), seed),
  );
  expect(new Set(possible)).toContain(outcome);
});

describe.skipIf(whyNot("loop-disks") || whyNot("cc")).each(FILE_SYSTEMS)("%s", (type) => {
  let disk: LoopDisk;
  beforeAll(() => {
    disk = new LoopDisk(type);
    const source = fileURLToPath(new URL("testing/sync-steps.c", import.meta.url));
    execFileSync("cc", ["-w", "-pthread", "-o", at("sync-steps"), source]);
  });
  afterAll(() => disk.remove());

  const real: Perform = (name, ...given) => {
    if (name === "wait")
      return Atomics.wait(new Int32Array(new SharedArrayBuffer(4)), 0, 0, WAIT_MS);
    return SYNC_STEPS.includes(name)
      ? execFileSync(at("sync-steps"), [name, ...given.map(String), disk.inFlight])
      : Reflect.get(fs, `${name}Sync`)(...given);
  };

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
    let [outcome, seed] = ["", 1];
    for (let tries = 0; tries < TRIES_FOR_A_MISTAKE && !possible.has(outcome); tries++) {
      outcome = realOutcome((folder) => play(paced, folder, steps));
      for (; seed <= SEEDS_MAX && !possible.has(outcome); seed++)
        possible.add(simulated(type, steps, seed));
    }
    expect([...possible]).toContain(outcome);
  }

  test("the model can give whatever a power loss leaves", () => {
    const seed = Number(process.env.ORRERY_TEST_SEED ?? 1);
    fc.assert(fc.property(fc.array(anyStep, { minLength: 3, maxLength: 8 }), expectPossible), {
      seed,
      numRuns: runs(100),
      // Each step of shrinking would try all seeds, and real outcomes depend on timing.
      endOnFailure: true,
    });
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
          play(real, folder, steps);
          written = contents(real, folder);
        }),
      );
    const loses = (outcomes: string[]) => outcomes.some((each) => each !== written);
    tryOnce();
    const possible = Array.from({ length: 50 }, (_, seed) => simulated(type, steps, seed));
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
