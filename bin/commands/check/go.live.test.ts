import { cpSync, readFileSync } from "node:fs";
import { join } from "node:path";
import { describe, expect, test } from "vitest";
import { IS_FULL, sampled } from "../../../core/kernel/testing/sample.js";
import { whyNot } from "../../../property-tests/live/needs.js";
import { PROGRAM, ROOT, scratch, spawned } from "../../testing/program.js";

const PAIRS = join(ROOT, "sim/programs/go/testing");
const { at, file, folder } = scratch();
const orrery = (cwd: string, line: string) =>
  spawned(PROGRAM[0], [PROGRAM[1], ...line.split(" ")], cwd).ended;
const copySample = (name: string) =>
  cpSync(join(ROOT, "scenarios/programs/go/tickets"), at(name), { recursive: true });

describe.skipIf(whyNot("go") !== null)("with Go programs", () => {
  test.each(
    sampled([
      ["payment", " --no-etcd", "no order is booked twice"],
      ["lock", "", "no ticket is sold twice"],
    ]),
  )("check tells the wrong %s from its correction", async (pair, flags, name) => {
    cpSync(join(PAIRS, pair), at(pair), { recursive: true });
    const check = (words: string) =>
      orrery(
        at(pair),
        `check --properties properties.mjs --no-shrink --workers 1${flags} ${words}`,
      );
    const wrong = await check("--program wrong --seeds 40 --json");
    expect(JSON.parse(wrong.out).violated.name).toBe(name);
    const { seed } = JSON.parse(wrong.out).violated;
    expect(await check(`--program right --seeds 5 --first-seed ${seed}`)).toMatchObject({
      code: 0,
    });
  });

  test.runIf(IS_FULL)("an upgrade has the same log in another process, and verifies", async () => {
    // The members' own etcd must stay theirs.
    for (const name of ["etcd", "next"]) copySample(name);
    const run = "run --program etcd --upgrade-to next --seed 2 --out";
    await orrery(folder, `${run} one.orlog`);
    await orrery(folder, `${run} other.orlog`);
    const log = readFileSync(at("one.orlog"), "utf8");
    expect(log).toContain("raft.became-leader");
    expect(log).toMatch(/program.started.*"next"[\s\S]*program.said/);
    expect(readFileSync(at("other.orlog"), "utf8") === log).toBe(true);
    expect(await orrery(folder, "verify one.orlog")).toMatchObject({ code: 0 });
  });

  test("--go-test gives each test its result, and a command that repeats a failure", async () => {
    const check = (words: string) =>
      orrery(PAIRS, `check --workers 1 --go-test ./suite/... ${words}`);
    const all = await check("--seeds 10 --keep-going");
    expect(all.out).toContain("7 tests: 3 passed, 2 failed, 1 skipped, 1 not simulated");
    expect(all.out).toMatch(
      /has not ended.*suite_linux_test.go:37.*TestBadUpdate failed in \d of 10/s,
    );
    const { out } = await check("--arg=-test.run=Update");
    expect(await orrery(PAIRS, /run --go-test .*/.exec(out)?.[0] ?? "")).toMatchObject({
      code: 1,
      out: expect.stringContaining("counted only"),
    });
    const good = "--seeds 1 --arg=-test.skip=Bad";
    expect(JSON.parse((await check(`${good} --json`)).out)).toMatchObject({
      violated: null,
      untested: [expect.stringMatching(/^TestNeedsAChild/)],
    });
    expect(await check(`${good} --accept TestNeedsAChild`)).toMatchObject({ code: 0 });
    expect(await check("--seeds 1 --arg=-test.run=None")).toMatchObject({ code: 3 });
  });

  test.each(
    sampled([
      [
        "Twice",
        1,
        /asleep.*RWMutex.Lock at stuck_test.go:15; it took that lock at stuck_test.go:14/s,
      ],
      [
        "Unlock",
        1,
        /started at stuck_test.go:20; a goroutine that has ended took that lock at stuck_test.go:19/,
      ],
      ["Unlock --accept TestBadUnlock", 0, /warning: TestBadUnlock/],
      ["Atomics", 1, /--switches all/],
      ["Good", 0, /warning: TestGoodLeak .* chan send at stuck_test.go:35/],
      ["Leak --env ORRERY_LEAKS=fail", 1, /wait for ever/],
      ["Late", 0, /warning: .* panic: late/],
    ]),
  )("--go-test gives the stuck goroutines of %s the code %i", async (words, code, text) => {
    expect(
      await orrery(PAIRS, `check -w1 -n10 --go-test ./stuck --arg=-test.run=${words}`),
    ).toMatchObject({ code, out: expect.stringMatching(text) });
  });

  test("one file of a package gets the advice to name its folder", async () => {
    copySample("part");
    expect((await orrery(folder, "check --program part/main.go")).err).toContain(
      "name the folder: --program part",
    );
  });

  test("a scenario can name a package", async () => {
    copySample("tickets");
    const units = [
      { name: "a.service", command: "start", content: "[Service]\nExecStart=/opt/tickets\n" },
    ];
    const cloud_config = `#cloud-config\n${JSON.stringify({ coreos: { units } })}`;
    const hosts = [{ group: "app", count: 1, os: { version: "1000.0.0" }, cloud_config }];
    file(
      "own.yaml",
      JSON.stringify({ orrery: 1, name: "own", duration: "60s", programs: ["tickets"], hosts }),
    );
    expect(await orrery(folder, "run own.yaml --out own.orlog")).toMatchObject({ code: 0 });
    expect(readFileSync(at("own.orlog"), "utf8")).toContain("app-1/3");
  });
});
