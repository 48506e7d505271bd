import { mkdtempSync, rmSync, writeFileSync } from "node:fs";
import { tmpdir } from "node:os";
import { join } from "node:path";
import { pathToFileURL } from "node:url";
import { expect, test } from "vitest";
import type { RolloutForecast } from "../../../core/operate/plan/index.js";
import { BrowserPage, findChromium } from "../../page/testing/browser.js";
import { rolloutPage } from "./rollout-page.js";
import { evenForecast } from "./testing/forecast.js";
import { PASSED } from "./testing/judgement.js";

const chromium = findChromium();
// Continuous integration has it.
const isSkipped = chromium === null && process.env.ORRERY_WITNESS_REQUIRED !== "1";
if (isSkipped) console.log("chromium is not installed; the page's test in it is skipped");

const HOSTILE = "</script><img src=x onerror=alert(1)>";

/** A forecast whose every text tries to become markup. */
function hostile(policy: string) {
  const zone = `zone ${HOSTILE}`;
  return evenForecast(5, {
    name: (host) => `${HOSTILE} "${host}'`,
    policy: `${policy}${HOSTILE}`,
    version: `2.0.0${HOSTILE}`,
    away: {
      most: { low: 1, middle: 1, high: 2 },
      zones: [{ zone, hosts: 5, most: { low: 1, middle: 1, high: 2 } }],
    },
    never: [{ hosts: [HOSTILE], why: HOSTILE }],
    remarks: [HOSTILE],
    assumptions: [{ what: HOSTILE, value: HOSTILE, flag: HOSTILE }],
    leftOut: [HOSTILE],
  });
}

const NO_VALUE = /NaN|undefined|Infinity/;

const pageOf = (forecasts: readonly RolloutForecast[]): string => rolloutPage(forecasts, PASSED);

/** The page without its script. */
function markup(html: string): string {
  return html.slice(0, html.indexOf("<script>"));
}

test("names of hosts, zones and policies stay text", () => {
  const html = pageOf([hostile("a"), hostile("b")]);
  expect(html).toContain("&lt;img src=x onerror=alert(1)&gt;");
  expect(html).not.toContain("<img");
  expect(html.match(/<\/script>/g)).toHaveLength(1);
});

test("the same forecasts make the same bytes", () => {
  const forecasts = () => [evenForecast(50), evenForecast(50, { policy: "fast" })];
  expect(pageOf(forecasts())).toBe(pageOf(forecasts()));
});

test("the page of 10,000 hosts and four policies has less than 3 MB, and no strange numbers", () => {
  const policies = ["a", "b", "c", "d"].map((policy) => evenForecast(10_000, { policy }));
  const html = pageOf(policies);
  expect(html.length).toBeLessThan(3_000_000);
  expect(markup(html)).not.toMatch(NO_VALUE);
});

test("rollouts that are done, or never begin, have an answer", () => {
  const nobody = Array.from({ length: 101 }, () => ({ low: null, middle: null, high: null }));
  const missing = { low: 5, middle: 5, high: 5 };
  const curves = { granted: nobody, installed: nobody, running: nobody };
  const never = [{ hosts: ["host-1"], why: "updates are disabled" }];
  const stuck = pageOf([evenForecast(5, { missing, never, curves, unfinishedPpm: 1_000_000 })]);
  expect(stuck).toContain("No host ever gets 2.0.0: updates are disabled.");
  expect(pageOf([evenForecast(5, { done: 5 })])).toContain("All 5 hosts run 2.0.0 already.");
  expect(markup(stuck)).not.toMatch(NO_VALUE);
});

test.skipIf(isSkipped)(
  "the page opens in Chromium without a request or an error, and the arrow keys select a moment",
  async () => {
    const folder = mkdtempSync(join(tmpdir(), "orrery-page-"));
    const file = join(folder, "plan.html");
    writeFileSync(file, pageOf([hostile("a"), evenForecast(50)]));
    const address = pathToFileURL(file).href;
    const page = await BrowserPage.open(chromium ?? "chromium", address);
    try {
      await page.press("ArrowRight");
      const told = await page.evaluate(`document.querySelector('[data-track="1"]').textContent`);
      expect(told).toMatch(/^\d+ min, .*: \d+ of 50 hosts run it/);
      expect(await page.evaluate("location.hash")).toMatch(/^#at=\d+$/);
      expect(await page.evaluate("document.images.length")).toBe(0);
      expect(page.errors).toEqual([]);
      expect(page.requests).toEqual([address]);
    } finally {
      await page.close();
      rmSync(folder, { recursive: true });
    }
  },
);

test("each schedule says what goes wrong in its run, and the pictures name the same seed", () => {
  const { example } = evenForecast(5);
  const lost = { kind: "quorum", at: 0, names: ["host-1", "host-2"] } as const;
  const html = pageOf([
    evenForecast(5, {
      example: { ...example, seed: 7, harms: [lost] },
      moreExamples: [{ ...example, seed: 9, harms: [{ kind: "groups", names: [HOSTILE] }] }],
    }),
  ]);
  expect(html).toContain(
    "In this run etcd loses its quorum at 2026-01-05 09:00, while host-1 and host-2 are down.",
  );
  expect(html).toContain("In the run of seed 7, one of 100.");
  expect(html).toContain("In the run of seed 9 all hosts of &lt;/script&gt;");
});

test("hosts of another OS are not said to run the release", () => {
  const html = pageOf([evenForecast(5, { done: 4, skipped: ["host-1"] })]);
  expect(html).toContain(
    "leaves out 1 host with another OS: host-1. All 4 hosts run 2.0.0 already.",
  );
});
