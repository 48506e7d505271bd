import { expect, test } from "vitest";
import { importTexts } from "../../../adapters/explain/import/testing/import-texts.js";
import { simplified } from "../../analysis/lanes/bars.js";
import { hostUnitLanes } from "../../analysis/lanes/unit-lanes.js";
import { Timeline } from "../../analysis/timeline/index.js";
import { fakeLog } from "../../testing/fake-log.js";
import { incidentPage } from "../index.js";
import { readAddress, writeAddress } from "./address.js";
import type { Bar } from "./incident.js";
import { zoomed } from "./view.js";

const HOSTILE = "</script><img src=x onerror=alert(1)>";

test("names of scenarios and hosts stay text", () => {
  const { header, records } = fakeLog({ hosts: 3 });
  const scenario = { name: HOSTILE };
  const hostile = records.map((record) => ({
    ...record,
    host: record.host === "" ? "" : `${record.host}${HOSTILE}`,
  }));
  const timeline = Timeline.of({ ...header, origin: { scenario, seed: HOSTILE } }, hostile);
  const html = incidentPage(timeline, { path: `${HOSTILE}.orlog` });
  expect(html).toContain("&lt;img src=x onerror=alert(1)&gt;");
  expect(html).not.toContain("<img");
  expect(html).not.toMatch(/NaN|undefined|Infinity/);
});

test("the page of a long log has less than 1 MB, and says what it leaves out", () => {
  const log = fakeLog({ hosts: 8, units: 8, duration: 172_800_000_000, recordsMax: 12_000 });
  const html = incidentPage(Timeline.of(log.header, log.records));
  // The script, which only the built program has, takes less than 100 kB.
  expect(Buffer.byteLength(html)).toBeLessThan(900_000);
  expect(html).toMatch(/It lacks [\d,]+ others, which are in the log/);
});

test("a failure in the last line of a log is within the picture", () => {
  const { header, records } = importTexts({
    "h1.log": `Mar 10 06:00:00 h1 systemd[1]: Started cron.service - Cron.
Mar 10 06:02:00 h1 systemd[1]: Failed to mount data.mount - /data.`,
  });
  const html = incidentPage(Timeline.of(header, records));
  expect(html).toMatch(/width="8" height="15" class="bad"><title>failed on h1/);
});

test("a service of a host has a lane, in which a failure on one host covers the others", () => {
  const unit = (active: string) => ["systemd.unit", { unit: "queue.service", active }] as const;
  const records = [
    ["a", ...unit("active")],
    ["b", ...unit("active")],
    ["b", ...unit("failed")],
    ["b", "host.down", { reason: "reboot" }],
    ["a", ...unit("inactive")],
  ].map(([host, kind, data], seq) => ({
    seq,
    at: seq * 10,
    host,
    type: "fact",
    kind,
    data,
    cause: null,
  }));
  const timeline = Timeline.of({ orrery: 2, kind: "run", origin: {} }, records as never);
  expect(hostUnitLanes(timeline, 100, () => true)[0]?.bars).toEqual([
    [0, 10, "active", "on a"],
    [10, 20, "active", "on a and b"],
    [20, 30, "bad", "failed on b"],
    [30, 40, "active", "on a"],
  ]);
});

test("an address keeps the moment and the notes", () => {
  const notes = new Map([
    ["1426", "why? a=b & 50 %\nsecond line #2"],
    ["@12.5", "here"],
  ]);
  const record = readAddress(writeAddress({ seq: 1426, at: 0 }, notes));
  expect(record).toEqual({ moment: { seq: 1426 }, notes });
  expect(readAddress(writeAddress({ seq: null, at: 12_500_000 }, new Map())).moment).toEqual({
    at: 12_500_000,
  });
  expect(readAddress("#%4012.5&%4012.5=here").notes).toEqual(new Map([["@12.5", "here"]]));
  expect(readAddress("#records&5=%E0%A4%A")).toEqual({
    moment: null,
    notes: new Map([["5", "%E0%A4%A"]]),
  });
});

test("bars that change too often become one, and long ones stay", () => {
  const long: Bar = [0, 1_000_000, "leader", "leader"];
  const short = Array.from({ length: 100 }, (_, i): Bar => {
    return [1_000_000 + i * 10, 1_000_010 + i * 10, "candidate", "candidate"];
  });
  expect(simplified([long, ...short], 10)).toEqual([
    long,
    [1_000_000, 1_001_000, "many", "100 changes"],
  ]);
});

test("zooming keeps the moment in its place, and stays within the log", () => {
  expect(zoomed([0, 100_000], 2, 25_000, 100_000)).toEqual([12_500, 62_500]);
  expect(zoomed([50_000, 100_000], 0.1, 60_000, 100_000)).toEqual([0, 100_000]);
});
