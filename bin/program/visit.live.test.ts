import { expect, onTestFinished, test } from "vitest";
import { BrowserPage, findChromium } from "../../viz/page/testing/browser.js";
import { scratch } from "../testing/program.js";
import { recordBoards } from "../testing/record.js";
import { shellIn } from "../testing/shell.js";

const { folder, at } = scratch();
const chromium = findChromium();

test.skipIf(chromium === null)(
  "a visit in Chromium is replayed, and finds the lost write",
  async () => {
    const { url, end } = await recordBoards(at("site"));
    const page = await BrowserPage.open(chromium ?? "", url);
    onTestFinished(() => page.close());
    const reach = (path: RegExp) =>
      expect
        .poll(
          () =>
            page.evaluate("document.readyState === 'complete' && location.pathname").catch(String),
          { timeout: 60_000 },
        )
        .toMatch(path);
    async function submit(fields: object, next: RegExp) {
      await page.evaluate(`for (const [name, value] of Object.entries(${JSON.stringify(fields)}))
      document.forms[0].elements[name].value = value;
      document.forms[0].submit()`);
      await reach(next);
    }
    await submit({ name: "ann", password: "c0rrect", password2: "c0rrect" }, /^\/boards/);
    await page.evaluate("location = '/logout'");
    await reach(/^\/login/);
    await submit({ name: "ann", password: "c0rrect" }, /^\/boards/);
    await submit({ text: "buy some tea" }, /^\/cards/);
    expect((await end()).out).toContain("of which 3 sent data");
    const { code, out } = await shellIn(folder, "orrery check site -n 1 -w 1 --env LAZY=1");
    expect([code, out]).toEqual([
      1,
      expect.stringMatching(/^ok +web is killed.*^FAIL +web loses power/ms),
    ]);
  },
  180_000,
);
