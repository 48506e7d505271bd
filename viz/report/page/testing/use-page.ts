import { writeFileSync } from "node:fs";
import { pathToFileURL } from "node:url";
import { expect } from "vitest";
import { BrowserPage } from "../../../page/testing/browser.js";

/** Widths of a laptop and of a phone, in pixels. */
const WIDTHS = [1280, 390];

/**
 * Uses the page of an incident as a reader does who has only a keyboard, then prints it.
 *
 * @param pdf - keeps what a printer gets in this file
 */
export async function usePage(chromium: string, file: string, pdf?: string): Promise<void> {
  const address = pathToFileURL(file).href;
  const page = await BrowserPage.open(chromium, address);
  const textOf = (selector: string) =>
    page.evaluate(`document.querySelector('${selector}')?.textContent`);
  try {
    expect(await textOf(".sentence")).toMatch(/ because .+\.$/);
    for (const width of WIDTHS) {
      await page.resize(width);
      // Text that sticks out can't be read on a phone.
      expect(await page.evaluate("document.documentElement.scrollWidth")).toBeLessThanOrEqual(
        width,
      );
      expect(
        await page.evaluate("document.querySelector('#picture svg').viewBox.baseVal.width"),
      ).toBe(await page.evaluate("document.querySelector('#picture').clientWidth"));
    }
    await tabTo(page, ".steps a");
    await page.evaluate(
      "window.changed = new Promise((done) => addEventListener('hashchange', () => done(1))); 0",
    );
    await page.press("Enter");
    await page.evaluate("window.changed");
    const first = await textOf(".steps a time");
    expect(await textOf("#moment-text b")).toBe(first);
    expect(await textOf("#record-list [aria-current] a")).toBe(first);
    const before = await page.evaluate("location.hash");
    await page.press("ArrowRight");
    expect(await page.evaluate("location.hash")).not.toBe(before);
    await tabTo(page, "[data-do=all]");
    await page.press("Enter");
    const [shown, all] = (await page.evaluate(
      "['.window', '.ground'].map((name) => document.querySelector('#overview ' + name).getBBox().width)",
    )) as [number, number];
    expect(shown).toBeCloseTo(all, 0);
    await tabTo(page, "#picture");
    const drawn = await page.evaluate("document.querySelector('#picture').innerHTML");
    await page.press("+");
    expect(await page.evaluate("document.querySelector('#picture').innerHTML")).not.toBe(drawn);
    await page.evaluate(
      "addEventListener('beforeprint', () => { window.folded = document.querySelectorAll('details:not([open])').length })",
    );
    const printed = await page.print();
    if (pdf !== undefined) writeFileSync(pdf, printed);
    expect(await page.evaluate("window.folded")).toBe(0);
    expect(page.errors).toEqual([]);
    expect(page.requests).toEqual([address]);
  } finally {
    await page.close();
  }
}

/** Presses Tab until an element has the focus, and checks that the focus is visible. */
async function tabTo(page: BrowserPage, selector: string): Promise<void> {
  for (let presses = 0; presses < 100; presses++) {
    await page.press("Tab");
    if ((await page.evaluate(`document.activeElement.matches('${selector}')`)) !== true) continue;
    const outline = await page.evaluate("getComputedStyle(document.activeElement).outlineStyle");
    expect(outline).toBe("solid");
    return;
  }
  expect.fail(`Tab never reaches ${selector}`);
}
