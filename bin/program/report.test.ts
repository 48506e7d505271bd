import { readFileSync } from "node:fs";
import { expect, test } from "vitest";
import { findChromium } from "../../viz/page/testing/browser.js";
import { usePage } from "../../viz/report/page/testing/use-page.js";
import { scratch } from "../testing/program.js";
import { orrery } from "../testing/reused.js";

const { at } = scratch();
const chromium = findChromium();
// Continuous integration has it.
const isSkipped = chromium === null && process.env.ORRERY_WITNESS_REQUIRED !== "1";
if (isSkipped) console.log("chromium is not installed; the page's test in it is skipped");

test.skipIf(isSkipped)(
  "the page of an incident works with the keyboard only, without a request or an error",
  async () => {
    const file = at("incident.html");
    const { code, err, out } = await orrery("report", "service/name-conflict", "--html", file);
    expect({ code, err }).toEqual({ code: 0, err: "" });
    expect(out).toMatch(/^app@1\.service was down .+\.\n$/);
    expect(readFileSync(file).length).toBeLessThan(1_000_000);
    await usePage(chromium ?? "chromium", file);
  },
);

test("a page never replaces the log from which it is made", async () => {
  const log = at("run.orlog");
  await orrery("run", "service/name-conflict", "--quiet", "--out", log);
  const before = readFileSync(log);
  const { code, err } = await orrery("report", log, "--html", log);
  expect(code).toBe(2);
  expect(err).toContain("found the file that this command reads; expected another file");
  expect(readFileSync(log).equals(before)).toBe(true);
});
