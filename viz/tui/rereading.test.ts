import { appendFileSync, mkdirSync, mkdtempSync, rmSync, writeFileSync } from "node:fs";
import { tmpdir } from "node:os";
import { join } from "node:path";
import { stripVTControlCharacters } from "node:util";
import { expect, onTestFinished, test } from "vitest";
import { importLogs, type SettledLogs, withLines } from "../../adapters/explain/import/index.js";
import { lineNotes } from "../../adapters/explain/replay/index.js";
import { storyOf } from "../analysis/incident/index.js";
import { Timeline } from "../analysis/timeline/index.js";
import { formatMarkdown } from "../report/index.js";
import { actionOf, pressesOf } from "./keys.js";
import { Player } from "./player.js";
import { screenLines } from "./screen.js";
import { placeOf } from "./sources.js";
import { initialUi } from "./state.js";

const line = (second: number, host: string, text: string): string =>
  `2026-03-02T08:00:${String(second).padStart(2, "0")}+0000 ${host} ${text}\n`;

async function replay() {
  const root = mkdtempSync(join(tmpdir(), "orrery-lines-"));
  onTestFinished(() => rmSync(root, { recursive: true }));
  const folder = join(root, "logs");
  mkdirSync(folder);
  const a = [
    line(0, "a", "systemd[1]: Started shop.service."),
    line(2, "a", "shop[7]: order 1 for token=s3cr3tvalue"),
    line(4, "a", "shop[7]: ERROR: the till failed 1"),
    line(6, "a", "shop[7]: ERROR: the till failed 2"),
    line(8, "a", "shop[7]: closing the till"),
    line(8, "a", "systemd[1]: shop.service: Failed with result 'exit-code'."),
  ];
  writeFileSync(join(folder, "a.log"), a.join(""));
  writeFileSync(
    join(folder, "b.log"),
    [1, 3, 5].map((i) => line(i, "b", `db[3]: tick ${i}`)).join(""),
  );
  const read = async () => {
    const { promise, resolve } = Promise.withResolvers<SettledLogs>();
    const logs = await importLogs([folder], { onSettled: resolve });
    const { header, records } = await withLines(logs, [folder], await promise);
    return {
      bare: Timeline.of(header, logs.records),
      whole: Timeline.of(header, records),
      records,
    };
  };
  const first = await read();
  const player = new Player(first.bare, { ...initialUi(), filesProblem: null });
  player.dispatch({ kind: "worst-problem", stay: false });
  /** Returns the text of the selected line. */
  const press = (keys: string): string | undefined => {
    for (const [input, key] of pressesOf(keys, {})) {
      const action = actionOf(input, key, player.ui);
      if (action !== null) player.dispatch(action);
    }
    return placeOf(player.timeline.store, player.ui.cursor)?.text;
  };
  const screen = () =>
    stripVTControlCharacters(screenLines(player, { columns: 80, rows: 50 }, false).join("\n"));
  return { ...first, folder, read, player, press, screen };
}

test("the lines join the events in their order, without secrets, and change neither the story nor the selection", async () => {
  const { bare, whole, player, press, screen } = await replay();
  const selected = press("");
  player.replace(whole, []);
  expect([press(""), storyOf(whole).sentence]).toEqual([selected, storyOf(bare).sentence]);
  expect(player.ui.problem).not.toBeNull();
  expect(screen()).toMatch(
    /order 1 for token=\[secret\].*tick 3.*!\S+ a │ shop: the till failed 1/s,
  );
  expect(screen()).toMatch(/!\S+ a │ the till failed 2.*closing the till.*Failed with/s);
});

test("e and E go from error to error, also to one that only repeats another", async () => {
  const { whole, player, press } = await replay();
  player.replace(whole, []);
  player.dispatch({ kind: "edge", end: false });
  expect([press("e"), press("e"), press("E")].map((text) => text?.at(-1))).toEqual(["1", "2", "1"]);
});

test("a marked line stays marked when the logs grow, and stands in the timeline of the postmortem", async () => {
  const { whole, records, folder, read, player, press } = await replay();
  player.replace(whole, []);
  expect(press("g@3s\rb")).toBe("tick 3");
  lineNotes([folder], records).save([], player.ui.notes);
  appendFileSync(join(folder, "c.log"), line(1, "c", "db[3]: late"));
  const later = await read();
  const notes = lineNotes([folder], later.records).read();
  player.replace(later.whole, notes);
  expect([press(""), player.ui.bookmarks]).toEqual(["tick 3", [player.ui.cursor]]);
  expect(formatMarkdown(later.whole, { notes })).toMatch(
    /\| 08:00:03.000 \| b: tick 3 \*Note: marked\* \| b.log:2 \|.*\| 08:00:08/s,
  );
  press("b");
  expect(player.ui.notes).toEqual([]);
});

test("a filter says that it skips lines if the list has only some of them", async () => {
  const { whole, records, player, press, screen } = await replay();
  player.replace(whole, []);
  press("/tick\r");
  expect(screen()).not.toContain("only events are filtered");
  const { header } = whole;
  player.replace(Timeline.of({ ...header, origin: { ...header.origin, lines: 99 } }, records), []);
  press("x/tick\r");
  expect(screen()).toContain("only events are filtered");
});
