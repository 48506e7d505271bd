import { expect, test } from "vitest";
import { Timeline } from "../analysis/timeline/index.js";
import { fakeLog } from "../testing/fake-log.js";
import { asciicast } from "./index.js";

test("a terminal recording has a header, then frames that fit its screen", () => {
  const { header, records } = fakeLog();
  const lines = asciicast(Timeline.of(header, records), "an \u001b[31m incident").split("\n");
  const [head, ...events] = lines.filter((line) => line !== "").map((line) => JSON.parse(line));
  expect(head).toMatchObject({ version: 2, width: 100, title: "an ·[31m incident" });
  expect(events.length).toBeGreaterThan(3);
  expect(events.at(-1)[2]).toContain("\u001b[?25h");
  let before = -1;
  for (const [time, kind, text] of events as [number, string, string][]) {
    expect(kind).toBe("o");
    expect(time).toBeGreaterThan(before);
    before = time;
    const parts = text.split("\u001b").map((part) => part.replace(/^\[[?\d]*[a-zA-Z]/, ""));
    const rows = parts.join("").split("\r\n");
    expect(rows.length).toBeLessThanOrEqual(head.height);
    for (const row of rows) expect(row.length).toBeLessThanOrEqual(100);
  }
});
