import { spawnSync } from "node:child_process";
import { cpSync, mkdirSync, writeFileSync } from "node:fs";
import { join } from "node:path";
import { pathToFileURL } from "node:url";
import { beforeAll, describe, expect, onTestFinished, test } from "vitest";
import { Operator, WIDTHS } from "../../../viz/dashboard/testing/operator.js";
import { BrowserPage, findChromium } from "../../../viz/page/testing/browser.js";
import { PROGRAM, ROOT, scratch } from "../../testing/program.js";

// The pages that `report` and `plan` write, as a reader uses them.

const chromium = findChromium();
const isSkipped = chromium === null && process.env.ORRERY_WITNESS_REQUIRED !== "1";
if (isSkipped) console.log("skipped: chromium is not installed");

const { at, folder } = scratch();

beforeAll(() => {
  mkdirSync(at("bin"));
  writeFileSync(at("bin/orrery"), `#!/bin/sh\nexec '${PROGRAM.join("' '")}' "$@"\n`, {
    mode: 0o755,
  });
});

/** Runs a line as the reader's shell does. */
function sh(line: string): {
  readonly status: number | null;
  readonly stdout: string;
  readonly stderr: string;
} {
  const env = { ...process.env, PATH: `${at("bin")}:${process.env.PATH}` };
  return spawnSync("sh", ["-c", line], { cwd: folder, env, encoding: "utf8" });
}

/** Makes a page, opens it, and runs each command that it prints. Returns those too. */
async function open(command: string): Promise<{ reader: Operator; commands: string[] }> {
  const { status } = sh(`orrery ${command} --html page.html`);
  const page = await BrowserPage.open(chromium ?? "chromium", pathToFileURL(at("page.html")).href);
  const reader = new Operator(page, 60_000);
  onTestFinished(async () => {
    await page.close();
    expect(page.errors).toEqual([]);
  });
  const texts = await page.evaluate(
    `[...document.querySelectorAll("dd")].map((one) => one.textContent)`,
  );
  const commands = (texts as string[]).filter((text) => text.startsWith("orrery "));
  for (const line of commands) {
    const ended = sh(line);
    // A failed plan or run fails again.
    expect(line.startsWith("orrery run") ? [0, 1] : [status], `${line}\n${ended.stderr}`).toContain(
      ended.status,
    );
    expect(ended.stdout).not.toBe("");
  }
  return { reader, commands };
}

/** Looks at the page as a phone and a laptop show it. */
async function atBothWidths({ page }: Operator, name: string, look: () => Promise<void>) {
  for (const width of WIDTHS) {
    await page.resize(width);
    expect(await page.evaluate("document.documentElement.scrollWidth")).toBeLessThanOrEqual(width);
    await look();
    const shots = process.env.ORRERY_SCREENSHOTS;
    if (shots !== undefined)
      writeFileSync(join(shots, `${name}-${width}.png`), await page.screenshot());
  }
}

describe.skipIf(isSkipped)("the page of", () => {
  test("real logs names their hosts, begins with the cause, lists all records and keeps the notes", async () => {
    const { reader, commands } = await open("report sample:outage");
    const { page } = reader;
    expect(commands).toEqual([expect.stringMatching(/^orrery replay '?sample:outage#\d+/)]);
    expect(await page.evaluate("document.title")).toBe("Logs of etcd-1 to etcd-3");
    await atBothWidths(reader, "outage", async () => {
      await reader.sees(/→ What led to it 04:05:22\.871 etcd-3 had a full disk/);
      await reader.sees(/More lines of the logs .*\(10 times, and 14 similar lines, .*10\.0\.0\.2/);
      const listed = await page.evaluate(
        `document.querySelectorAll("#record-list tbody tr").length`,
      );
      await reader.sees(`The page has all ${listed} records`);
    });

    const write = (text: string) =>
      page.evaluate(`note.focus(), document.execCommand("insertText", false, "${text}")`);
    const follow = (link: string) =>
      page.evaluate(
        `new Promise((done) => { addEventListener("hashchange", () => done(1)); ${link} })`,
      );
    await write("paged");
    const address = await page.evaluate("location.hash");
    await follow(`document.querySelector("nav [href='#records']").click()`);
    expect(await page.evaluate("location.hash")).toBe(address);
    await reader.finds(
      `Math.abs(document.querySelector("#records").getBoundingClientRect().top) < 2`,
    );
    await follow(`document.querySelector(".steps a").click()`);
    await write("cause");
    await follow("history.back()");
    expect(await page.evaluate("location.hash")).toMatch(/=paged&\d+=cause$/);
  });

  test("logs in a folder below, a run and a scenario prints commands that work", async () => {
    cpSync(join(ROOT, "samples/outage"), at("last night/logs"), { recursive: true });
    expect((await open("report 'last night/logs/' --zone -05:00")).commands).toEqual([
      expect.stringMatching(/last night\/logs#\d+' --zone=-05:00$/),
    ]);
    expect((await open("report service/name-conflict")).commands).toHaveLength(1);
    sh("orrery run service/name-conflict --out 'last night/run.orlog'");
    const { reader, commands } = await open("report 'last night/run.orlog'");
    expect(commands).toHaveLength(2);
    await reader.sees("name-conflict");
  });

  test("a rollout that loses the quorum in some runs draws a member red", async () => {
    const { reader, commands } = await open("plan rollout sample:hosts --to 2.0.0");
    expect(commands).toEqual(["orrery plan rollout sample:hosts --to 2.0.0"]);
    await atBothWidths(reader, "rollout", async () => {
      await reader.sees(
        /loses its quorum in \d+ % of the runs\. Then at most 1 of 3 members is up/,
      );
      await reader.sees(
        /Schedule .* In this run etcd loses its quorum at .*, while \S+ and \S+ are down/,
      );
      await reader.finds(`document.querySelector(".members b[style*='--bad']")`);
    });
  });

  test("a capacity plan names its hosts, and labels each cell of its table", async () => {
    const { reader, commands } = await open("plan capacity sample:cluster --lose zone,host");
    expect(commands).toHaveLength(1);
    await atBothWidths(reader, "capacity", async () => {
      await reader.sees(
        /cpu Free: 10\.8 of 16 cores\. Stranded: none\.( node-\d \d+ % used){4} memory/,
      );
      await reader.sees("zone a");
      await reader.finds(`document.querySelector("#pools thead").checkVisibility() ||
        [...document.querySelectorAll("#pools td")].every((cell) => /\\w/.test(getComputedStyle(cell, "::before").content))`);
    });
  });

  test("a drain plan prints a command that works", async () => {
    expect((await open("plan drain sample:cluster")).commands).toHaveLength(1);
  });
});
