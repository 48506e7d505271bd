import { execFileSync } from "node:child_process";
import { cpSync } from "node:fs";
import { describe, expect, test } from "vitest";
import { IS_FULL, sampled } from "../../core/kernel/testing/sample.js";
import { whyNot } from "../../property-tests/live/needs.js";
import { scratch } from "../testing/program.js";
import { shellIn } from "../testing/shell.js";

const { folder, at, file } = scratch();
const PYTHON = "/usr/bin/python3 seats.py";
const TESTS = "--tests 'sh smoke.sh'";
const STEPS =
  "--step 'POST /shows/{key}' --step 'POST /shows/{key}/tickets' --view 'GET /shows/{key}'";
const SOLD_TWICE = /were both confirmed, although the second is refused.*sold: 2/s;

function copy(name: string): void {
  cpSync(new URL(`../../check/client/testing/${name}`, import.meta.url), at(name));
}

function check(command: string, words: string = TESTS) {
  file("Procfile", `web: ${command}\n`);
  file(
    "smoke.sh",
    `curl -sf -X POST localhost:5000/shows/1
curl -sf -X POST localhost:5000/shows/1/tickets
curl -sf localhost:5000/shows/1\n`,
  );
  return shellIn(folder, `orrery check --workers 1 --procfile Procfile --ports 5000 ${words}`);
}

describe.skipIf(whyNot("python3"))("a server on SQLite", () => {
  test("fails if it reads its seat before the transaction, and the printed command repeats that", async () => {
    copy("seats.py");
    const { code, out } = await check(`SALE=racy POLLS=1 ${PYTHON}`);
    expect([code, out]).toEqual([1, expect.stringMatching(SOLD_TWICE)]);
    expect(out).toMatch(/web was delayed before "BEGIN" \(seats\.py:\d+/);
    const [, words] = /^reproduce:\n.*? (run .*: race')/m.exec(out) ?? [];
    const again = await shellIn(folder, `orrery ${words}`);
    expect([again.code, again.out]).toEqual([1, expect.stringMatching(SOLD_TWICE)]);
  });

  test.each(
    sampled([
      ["SALE=racy JOURNAL=WAL", STEPS],
      ["SALE=racy FORKS=1", TESTS],
      ["SALE=read_too_early", TESTS],
    ]),
  )("fails with %s", async (variables, words) => {
    copy("seats.py");
    const { code, out } = await check(`${variables} ${PYTHON}`, words);
    expect([code, out]).toEqual([1, expect.stringMatching(/was delayed .*before "BEGIN"/)]);
  });

  test.each(
    sampled([
      ["SALE=immediate TIMEOUT=0", STEPS],
      ["SALE=immediate JOURNAL=WAL FORKS=1", TESTS],
      ["SALE=deferred POLLS=1", TESTS],
      ["SALE=conditional", TESTS],
      ["SALE=racy MUTEX=1", TESTS],
    ]),
  )("passes with %s", async (variables, words) => {
    copy("seats.py");
    const { code, out } = await check(`${variables} ${PYTHON}`, words);
    expect([code, out]).toEqual([0, expect.not.stringContaining("not tested")]);
  });

  test("node:sqlite fails if the event loop awaits a thread between the read and the write", async () => {
    copy("seats.mjs");
    const { code, out } = await check("node seats.mjs", `${TESTS} --native web`);
    expect([code, out]).toEqual([1, expect.stringMatching(SOLD_TWICE)]);
    expect(out).toContain('delayed in its thread pool after "SELECT count(*)');
  });

  test.runIf(IS_FULL)("node:sqlite passes if its write has the condition", async () => {
    copy("seats.mjs");
    expect((await check("CHECKS=1 node seats.mjs", `${TESTS} --native web`)).code).toBe(0);
  });
});

describe.skipIf(whyNot("cc") || whyNot("python3"))("a program with its own copy of SQLite", () => {
  function build(...flags: string[]): void {
    copy("seats.c");
    const words = [
      "-std=gnu23",
      "-w",
      "seats.c",
      "-l:libsqlite3.a",
      "-lm",
      "-o",
      "seats",
      ...flags,
    ];
    execFileSync("cc", words, { cwd: folder });
  }

  test("fails at a write outside of a transaction", async () => {
    build("-Wl,--gc-sections");
    const { code, out } = await check("./seats");
    expect([code, out]).toEqual([1, expect.stringMatching(/delayed before "INSERT INTO tickets/)]);
  });

  test("is told that its races were not tested, if it is stripped", async () => {
    build("-s");
    const { out } = await check("./seats");
    expect(out).toMatch(/races were not tested, because web has SQLite without the symbol/i);
  });
});
