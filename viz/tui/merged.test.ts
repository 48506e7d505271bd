import { mkdtempSync, rmSync, writeFileSync } from "node:fs";
import { tmpdir } from "node:os";
import { join } from "node:path";
import { stripVTControlCharacters } from "node:util";
import { afterAll, expect, onTestFinished, test, vi } from "vitest";
import { importLogs, type SettledLogs } from "../../adapters/explain/import/index.js";
import { logFiles } from "../../adapters/explain/replay/index.js";
import { Timeline } from "../analysis/timeline/index.js";
import { actionOf, type KeyPress, pressesOf } from "./keys.js";
import { Player } from "./player.js";
import { screenLines } from "./screen.js";
import { serveFiles } from "./serve-files.js";
import { initialUi } from "./state.js";

const folder = mkdtempSync(join(tmpdir(), "orrery-merged-"));
afterAll(() => rmSync(folder, { recursive: true }));

/** The hosts a and b take turns, for 6,000 lines. */
for (const [turn, host] of ["a", "b"].entries()) {
  const lines = Array.from({ length: 3_000 }, (_, i) => {
    const second = 2 * i + turn;
    const time = new Date(Date.UTC(2026, 2, 2, 8, 0, second)).toISOString().slice(0, 19);
    const text = [10, 4_001].includes(second) ? "ERROR: the disk failed at" : "tick";
    return `${time}+0000 ${host} app[1]: ${text} ${second}.\n`;
  });
  writeFileSync(join(folder, `${host}.log`), lines.join(""));
}

async function merged(path = folder) {
  let settled = {} as SettledLogs;
  const { header, records } = await importLogs([path], {
    onSettled(logs) {
      settled = logs;
    },
  });
  const player = new Player(Timeline.of(header, records), { ...initialUi(), filesProblem: null });
  serveFiles(player, logFiles([path], Infinity, settled));
  /** Returns the number in the selected line. */
  const press = async (keys: string, special: KeyPress = {}): Promise<number> => {
    for (const [input, key] of pressesOf(keys, special)) {
      const action = actionOf(input, key, player.ui);
      if (action !== null) player.dispatch(action);
    }
    const isRead = () => (player.ui.pager ? player.ui.pager.excerpt : player.ui.patterns.rows);
    await vi.waitUntil(isRead, { timeout: 20_000, interval: 5 });
    const { excerpt, line = 0 } = player.ui.pager ?? {};
    return Number(/(\d+)\.$/.exec(excerpt?.lines[line - 1]?.text ?? "")?.[1]);
  };
  await press("m");
  const screen = () => screenLines(player, { columns: 80, rows: 23 }, false).join("\n");
  return { player, press, screen: () => stripVTControlCharacters(screen()) };
}

test("the picture has the errors of all files, without a key", async () => {
  const { player, screen } = await merged();
  player.dispatch({ kind: "cancel" });
  player.dispatch({ kind: "view", view: "overview" });
  await vi.waitUntil(() => player.ui.patterns.errors, { timeout: 20_000, interval: 5 });
  expect(screen()).toMatch(/errors {2}█ {44}█ *\n/);
});

test("the merged lines scroll to both ends of the logs, and skip none", async () => {
  const { press } = await merged();
  expect(await press("g9999\r")).toBe(999);
  expect(await press("", { downArrow: true })).toBe(999);
  expect(await press("", { downArrow: true })).toBe(1_000);
  expect(await press("", { end: true })).toBe(5_999);
  expect(await press("", { home: true })).toBe(0);
});

test("e finds the next error at any distance, and says when there is none", async () => {
  const { press, screen } = await merged();
  expect([await press("e"), await press("e"), await press("e")]).toEqual([10, 4_001, 4_001]);
  expect(screen()).toMatch(/!09:06:41.*disk failed.*no later line reports/s);
  expect([await press("E"), await press("E")]).toEqual([10, 10]);
  expect(screen()).toContain("no earlier line reports");
});

test("& filters all lines, and a filter that leaves none is dropped", async () => {
  const { press, screen } = await merged();
  expect(await press("&APP !tick\r")).toBe(10);
  expect(await press("", { downArrow: true })).toBe(4_001);
  expect(screen()).toContain("&APP !tick");
  expect(screen()).not.toMatch(/tick \d/);
  expect(await press("& nosuch\r")).toBe(4_001);
  expect(screen()).toMatch(/tick 4000.*no line matches APP !tick nosuch/s);
});

test("r counts the lines of each writer and template, and enter shows those of a row", async () => {
  const { press, screen } = await merged();
  await press("r");
  expect(screen()).toMatch(/program\n!3,000 █{30} a app *\n!3,000 █{30} b app\n/);
  expect(screen()).toMatch(/kinds of lines\n 5,998 █{30} a, b app: tick 0/);
  await press("", { end: true });
  expect(screen()).toMatch(/! +2 █·{19}█·{9} a, b app: the disk failed/);
  expect(await press("\r", { return: true })).toBe(10);
  expect(await press("", { downArrow: true })).toBe(4_001);
  expect(screen()).not.toContain("tick");
});

test("x hides the lines of a row among all others, and shows them again", async () => {
  const { press, screen } = await merged();
  await press("r");
  expect([await press("xm"), await press("", { downArrow: true })]).toEqual([1, 3]);
  expect(screen()).toContain("1 pattern hidden");
  await press("r");
  expect([await press("xm"), await press("", { downArrow: true })]).toEqual([0, 1]);
});

test("the list begins with what changed, keeps a status apart, and shows no secret", async () => {
  const lines = Array.from({ length: 600 }, (_, i) => {
    const text = `GET /a?password=hunter22 ${i < 400 ? 200 : 502} ${i}.`;
    return `${1_700_000_000 + i}.000000 web app[1]: ${text}\n`;
  });
  const other = mkdtempSync(join(tmpdir(), "orrery-merged-"));
  onTestFinished(() => rmSync(other, { recursive: true }));
  writeFileSync(join(other, "web.log"), lines.join(""));
  const { press, screen } = await merged(other);
  await press("r");
  expect(screen()).toMatch(/what changed\n! +200 ·{20}█{10} web app: GET/);
  await press("", { tab: true });
  await press("", { tab: true });
  expect(await press("\r", { return: true })).toBe(0);
  await press("r");
  expect(screen()).not.toContain("hunter22");
});
