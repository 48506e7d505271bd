import { describe, expect, onTestFinished, test } from "vitest";
import { ADMIN, serveForTest } from "../../../adapters/protocols/web/testing/client.js";
import { serve, shipped } from "../../../adapters/serve/page/testing/served.js";
import { sampled } from "../../../core/kernel/testing/sample.js";
import { dashboardAssets } from "../../../viz/dashboard/index.js";
import { Operator, WIDTHS } from "../../../viz/dashboard/testing/operator.js";
import { BrowserPage, findChromium } from "../../../viz/page/testing/browser.js";

const chromium = findChromium();
const isSkipped = chromium === null && process.env.ORRERY_WITNESS_REQUIRED !== "1";
if (isSkipped) console.log("skipped: chromium is not installed");

/** The page of `serve update/groups --web`, on a clock that the test moves. All hosts run 1010.0.0. */
async function open(width: number) {
  const served = serve(shipped("update/groups"), { hasPlanner: true });
  served.wait(30);
  const server = await serveForTest({ source: served.source, assets: dashboardAssets() });
  const page = await BrowserPage.open(
    chromium ?? "chromium",
    `${server.url}/#token=${ADMIN.token}`,
  );
  const ada = new Operator(page, 60_000);
  onTestFinished(async () => {
    await page.close();
    await server.close();
    expect([...ada.findings, ...page.errors]).toEqual([]);
  });
  await page.resize(width);
  await ada.sees("Signed in");
  const publish = async (version: string, channel: string): Promise<void> => {
    await ada.activates("Releases");
    await ada.activates(`Publish ${version}`);
    await ada.fills({ Channel: channel });
    await ada.activates("Start rollout");
    await ada.sees(`Published ${version}`);
  };
  return { ...served, ada, publishOnPage: publish };
}

describe.skipIf(isSkipped).each(sampled(WIDTHS))("with simulated hosts at %i px", (width) => {
  test("a release halts for three hosts that lose their power while they update, and goes on with them", async () => {
    const { ada, source, wait, hosts, group, publishOnPage, setPolicy } = await open(width);
    await setPolicy({ waves: [{ at: 0, share: 1_000_000 }] });
    await publishOnPage("1030.0.0", "stable");
    const cut = new Set<string>();
    while (cut.size < 3) {
      wait(0.05);
      for (const { name, standing } of hosts()) {
        if (standing !== "updating" || cut.has(name)) continue;
        cut.add(name);
        await source.control(["crash", name]);
      }
    }
    wait(125);
    await ada.page.evaluate(`location.hash = "#/rollout?id=${group().rollout}"`);
    await ada.sees(/halted.*Halted, because .*silent/);
    for (const name of cut) await ada.sees(name);
    await ada.reaches("Forget all");
    await ada.inspect("simulated-silence", width);
    for (const filter of ["standing=silent", "silentHours=2"]) {
      await ada.page.evaluate(`location.hash = "#/hosts?${filter}"`);
      await ada.sees(/ 3 hosts .*it has been silent for more than 15 min/);
    }
    await ada.inspect("simulated-silent-hosts", width);

    for (const name of cut) await source.control(["start", name]);
    wait(5);
    await ada.page.evaluate(`location.hash = "#/rollout?id=${group().rollout}"`);
    await ada.activates("Resume");
    await ada.activates("Resume");
    await ada.sees("Resumed 1030.0.0");
    wait(30);
    await ada.sees("10 of 10 hosts run 1030.0.0");
  });

  test("a wave of 30 % has three hosts of ten, and nobody follows them if they lose their power", async () => {
    const { ada, source, wait, hosts, group, publishOnPage } = await open(width);
    // The service compares hosts only when it has listened for two hours.
    wait(100);
    await publishOnPage("1030.0.0", "stable");
    const cut = new Set<string>();
    while (cut.size < 3) {
      wait(0.05);
      for (const { name, standing } of hosts()) {
        if (standing !== "updating" || cut.has(name)) continue;
        cut.add(name);
        await source.control(["crash", name]);
      }
    }
    wait(58);
    await ada.page.evaluate(`location.hash = "#/rollout?id=${group().rollout}"`);
    await ada.sees(/7 wait, 3 are silent\..* The rollout cannot end without .* All .*3 of 3 /);
    await ada.sees(/Wave 1 .* 3 silent .*Wave 2 .* 3 waiting .*Wave 3 .* 4 waiting/);
    await ada.inspect("simulated-missing", width);
    wait(70);
    await ada.sees(/Halted, because 3 of 3 updated hosts fell silent.* the silent hosts \(/);
    await ada.inspect("simulated-missing-halt", width);
  });

  test("the canary's halt stops the release in stable too, and its host may try again", async () => {
    const { ada, wait, hosts, publishOnPage } = await open(width);
    await publishOnPage("1020.0.0", "beta");
    wait(8);
    await ada.sees("The rollout of 1020.0.0 to canary is halted");
    await publishOnPage("1020.0.0", "stable");
    wait(15);
    await ada.sees("1020.0.0 is halted in 2 groups");
    await ada.inspect("simulated-halt", width);
    const failed = hosts().filter(({ standing }) => standing === "failed");
    expect(failed.map(({ name }) => name)).toEqual([expect.stringMatching(/^canary/)]);
    await ada.page.evaluate(`location.hash = "#/hosts?mark=barred"`);
    await ada.activates(failed[0]?.name ?? "");
    await ada.activates("Retry");
    await ada.activates("Retry");
    await ada.sees("it waits to try again");
  });
});
