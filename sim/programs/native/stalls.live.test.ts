import { beforeAll, describe, expect, test } from "vitest";
import { orrery, scratch } from "../../../bin/testing/program.js";
import { whyNot } from "../../../property-tests/live/needs.js";
import { compile } from "./testing/run.js";

const { folder, at, file } = scratch();
const CLIENT = [
  ...["--ports", "6001", "--write", "PUT /{key}/{value}", "--read", "GET /{key}"],
  ...["--properties", "linearizable"],
];

const procfileOf = (mode: string): string[] => [
  "--procfile",
  file("Procfile", `app: ./races ${mode}`),
];
const run = (mode: string, ...words: string[]) =>
  orrery("run", ...procfileOf(mode), "--faults", "none", "--seed", "2", ...words);

/** The first stall that a report names, with its time and line. */
const stallIn = (report: string): string | undefined =>
  /[\d:.]+ (?:thread|process) \d+ \(races\) on app stalled for [\d.]+ ms at \S+/.exec(
    report.replace(/\s+/g, " "),
  )?.[0];

describe.skipIf(whyNot("cc"))("native threads that stall", () => {
  beforeAll(() => void compile("races", folder, "-g"));

  test("let a read overtake a write that is confirmed but not published, and the printed command repeats that", async () => {
    const calm = file("calm.mjs", "export const faults = {};");
    const options = [...procfileOf("store"), ...CLIENT, "--properties", calm];
    const search = ["--seeds", "4", "--workers", "1", "--out", at("failure")];
    const { code, out } = await orrery("check", ...options, ...search);
    expect(code).toBe(1);
    expect(out).toMatch(/a stale read.*meanwhile\sthread/s);
    expect(stallIn(out)).toMatch(/races\.c:25$/);
    const choices = /--seed \d+ --rules \d+ --date \S+/.exec(out)?.[0].split(" ") ?? ["none"];
    expect(stallIn((await orrery("run", ...options, ...choices)).out)).toBe(stallIn(out));
    expect((await orrery("explain", at("failure/failure.orlog"))).out).toContain("stalled for");
    expect((await orrery("log", at("failure/failure.orlog"))).out).not.toContain("stalled");
  });

  test("do not fail a store that publishes first", async () => {
    expect((await run("store fixed", ...CLIENT)).code).toBe(0);
  });

  test("let a timer fire between two calls, and the story of the crash names the stall", async () => {
    const { out } = await orrery(
      "check",
      ...procfileOf("timer"),
      "--first-seed",
      "2",
      "--seeds",
      "1",
    );
    expect(out).toMatch(/crashed with SIGABRT/);
    expect(stallIn(out)).toMatch(/races\.c:52$/);
  });
});
