import {
  appendFileSync,
  mkdirSync,
  mkdtempSync,
  readdirSync,
  readFileSync,
  rmdirSync,
  rmSync,
  statSync,
  truncateSync,
  utimesSync,
  writeFileSync,
} from "node:fs";
import { tmpdir } from "node:os";
import { join } from "node:path";
import * as fc from "fast-check";
import { afterAll, beforeAll, expect, test } from "vitest";
import { LogWriter, openLog } from "../../adapters/files/orlog/index.js";
import type { LogRecord } from "../../core/kernel/index.js";
import { createSimulation, NO_FAULTS, parseScenario } from "../../sim/index.js";
import { runHeader } from "../../sim/runs/index.js";
import { Timeline } from "../../viz/analysis/timeline/index.js";
import { indexLog, openTimeline } from "./open-timeline.js";

let folder = "";
let text = "";
let whole: Timeline;
const path = () => join(folder, "run.orlog");
const index = () => `${path()}.idx`;

const SCENARIO = `
orrery: 1
name: five
duration: 6m
hosts:
  - group: core
    count: 5
    os: { version: 1.0.0 }
releases: [{ version: 1.0.0, size: 1MB }]
`;

beforeAll(() => {
  folder = mkdtempSync(join(tmpdir(), "orrery-timeline-"));
  const parsed = parseScenario(SCENARIO, { file: "five.yaml" });
  if (!parsed.ok) throw new Error(parsed.diagnostics.map(({ found }) => found).join());
  const origin = { scenario: parsed.value, seed: 1, plan: NO_FAULTS };
  const created = LogWriter.create(path(), runHeader(origin), { lock: false });
  if (!created.ok) throw new Error("the log cannot be created");
  const writer = created.value;
  const record = (one: LogRecord) => void writer.write(one);
  const simulation = createSimulation(origin, { causes: true, record });
  simulation.advance(parsed.value.duration);
  simulation.finish();
  writer.close();
  text = readFileSync(path(), "latin1");
  whole = inMemory();
});
afterAll(() => rmSync(folder, { recursive: true }));

function inMemory(): Timeline {
  const opened = openLog(path());
  if (!opened.ok) throw new Error("not a log");
  return Timeline.of(opened.value.header, opened.value.records());
}

/** Opens the log with an index, which its size alone would not give it. */
const open = () => openTimeline(path(), 1);

async function expectSame(found: Timeline, expected: Timeline, runs = 30): Promise<void> {
  expect(found.length).toBe(expected.length);
  expect(found.latest).toEqual(expected.latest);
  expect({ ...found.chronicle }).toEqual({ ...expected.chronicle });
  expect(found.marks.leaders.toArray()).toEqual(expected.marks.leaders.toArray());
  const place = fc.integer({ min: -1, max: expected.length });
  await fc.assert(
    fc.property(place, (i) => {
      expect(found.at(i)).toEqual(expected.at(i));
      expect(found.causes.of(i)).toEqual(expected.causes.of(i));
      for (const field of ["seq", "at", "cause", "host", "kind", "type", "data"] as const) {
        expect(found.store[field](i)).toEqual(expected.store[field](i));
      }
      const at = expected.store.at(i);
      expect(found.seekTime(at)).toBe(expected.seekTime(at));
      expect(found.store.indexOfSeq(i)).toBe(expected.store.indexOfSeq(i));
    }),
    { numRuns: runs },
  );
}

test("a timeline with an index is the same as one in memory", async () => {
  await expectSame(open().timeline, whole);
  const { mtimeMs } = statSync(index());
  await expectSame(open().timeline, whole);
  expect(statSync(index()).mtimeMs).toBe(mtimeMs);
});

test("a damaged index is written again", async () => {
  open();
  const good = readFileSync(index());
  await fc.assert(
    fc.property(fc.nat(good.length - 1), fc.integer({ min: 1, max: 255 }), async (byte, change) => {
      const damaged = Buffer.from(good);
      damaged[byte] = (damaged[byte] ?? 0) ^ change;
      writeFileSync(index(), damaged);
      await expectSame(open().timeline, whole, 3);
      expect(readFileSync(index()).equals(damaged)).toBe(false);
    }),
    { numRuns: 5 },
  );
  truncateSync(index(), good.length >> 1);
  await expectSame(open().timeline, whole, 3);
});

test("an index of another log is written again", async () => {
  open();
  const lines = text.split("\n");
  writeFileSync(path(), lines.slice(0, 100).join("\n"), "latin1");
  await expectSame(open().timeline, inMemory(), 3);
  writeFileSync(path(), text, "latin1");
  await expectSame(open().timeline, whole, 3);
});

test("an index hides no damage of its log, whatever the times of the files say", () => {
  open();
  writeFileSync(path(), text.replace(/"type":"fact"/, '"type":"fakt"'), "latin1");
  utimesSync(path(), 0, 0);
  expect(open().status?.kind).toBe("damaged");
  writeFileSync(path(), text, "latin1");
});

test("another file with the name of the index is kept", async () => {
  writeFileSync(index(), "my own index");
  await expectSame(open().timeline, whole, 3);
  indexLog(path());
  expect(readFileSync(index(), "utf8")).toBe("my own index");
  rmSync(index());
});

test("a log that is still written, cut or damaged opens as far as it goes", async () => {
  const half = text.lastIndexOf("\n", text.length >> 1) + 1;
  writeFileSync(path(), text.slice(0, half), "latin1");
  expect(open().status?.kind).toBe("truncated");
  // Larger than the rest that is read into memory, or not.
  for (const until of [half + 40, half + 4_000, text.length]) {
    writeFileSync(path(), text.slice(0, until), "latin1");
    for (const indexFrom of [1, text.length - half]) {
      const { timeline, status } = openTimeline(path(), indexFrom);
      expect(status?.kind).toBe(until === text.length ? "ended" : "truncated");
      await expectSame(timeline, inMemory(), 5);
    }
  }
  // An index is continued again and again, in small and in large steps.
  writeFileSync(path(), text.slice(0, half), "latin1");
  open();
  for (const part of [0.51, 0.52, 0.7, 0.9, 1]) {
    writeFileSync(path(), text.slice(0, Math.ceil(part * text.length)), "latin1");
    await expectSame(open().timeline, inMemory(), 5);
  }
  appendFileSync(path(), "x\n");
  expect(open().status?.kind).toBe("damaged");
  writeFileSync(path(), text, "latin1");
});

test("a folder without an index file stays as it is", () => {
  rmSync(index(), { force: true });
  openTimeline(path());
  expect(readdirSync(folder)).toEqual(["run.orlog"]);
});

test("a large log gets its index when it is finished, and a small one in its place removes it", async () => {
  writeFileSync(`${index()}.999999999.tmp`, "what a killed process has left");
  indexLog(path(), 1);
  expect(readdirSync(folder)).toEqual(["run.orlog", "run.orlog.idx"]);
  const { ino } = statSync(index());
  await expectSame(open().timeline, whole, 3);
  expect(statSync(index()).ino).toBe(ino);
  indexLog(path());
  expect(readdirSync(folder)).toEqual(["run.orlog"]);
});

test("a log whose folder cannot be written has an index elsewhere", async () => {
  rmSync(index(), { force: true });
  // A folder in place of the unfinished file stops everyone, even root.
  const blocked = `${index()}.${process.pid}.tmp`;
  mkdirSync(blocked);
  await expectSame(open().timeline, whole, 5);
  rmdirSync(blocked);
  expect(readdirSync(folder)).toEqual(["run.orlog"]);
});
