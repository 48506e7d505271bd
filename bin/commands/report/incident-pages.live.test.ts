import { execFileSync } from "node:child_process";
import { mkdtempSync, rmSync, statSync } from "node:fs";
import { tmpdir } from "node:os";
import { join } from "node:path";
import { afterAll, expect, inject, test } from "vitest";
import { findChromium } from "../../../viz/page/testing/browser.js";
import { usePage } from "../../../viz/report/page/testing/use-page.js";

const INCIDENTS = [
  "coreos-1838-two-reboots",
  "etcd-855-update-cascade",
  "etcd-863-replace-without-remove",
  "partial-partition/cloudflare-2020",
  "service/docker-restart",
  "service/mass-pull",
  "service/registry-outage",
  "service/stale-key",
  "update/stories/lock-lost-with-quorum",
  "update/stories/panic-loop",
  "update/stories/two-permits",
];

/** All pages have the same script, so only the soak opens each. */
const opened = INCIDENTS.filter(
  (_, i) => i % 4 === 2 || process.env.ORRERY_ALL_EXAMPLES !== undefined,
);

const chromium = findChromium();
const isSkipped = chromium === null && process.env.ORRERY_WITNESS_REQUIRED !== "1";
if (isSkipped) console.log("skipped: chromium is not installed");

const folder = mkdtempSync(join(tmpdir(), "orrery-incidents-"));
afterAll(() => rmSync(folder, { recursive: true, force: true }));

test.skipIf(isSkipped).each(opened)("the page of %s can be read and used", async (scenario) => {
  const file = join(folder, "incident.html");
  execFileSync(process.execPath, [inject("program"), "report", scenario, "--html", file]);
  expect(statSync(file).size).toBeLessThan(1_000_000);
  await usePage(chromium ?? "chromium", file);
});
