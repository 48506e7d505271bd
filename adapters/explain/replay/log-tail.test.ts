import { mkdtempSync, rmSync } from "node:fs";
import { tmpdir } from "node:os";
import { join } from "node:path";
import { afterEach, beforeEach, expect, test } from "vitest";
import type { LogRecord } from "../../../core/kernel/index.js";
import { LogWriter, openLog } from "../../files/orlog/index.js";
import { logTail } from "./log-tail.js";

let folder: string;
beforeEach(() => {
  folder = mkdtempSync(join(tmpdir(), "orrery-tail-"));
});
afterEach(() => rmSync(folder, { recursive: true }));

function record(seq: number, type: LogRecord["type"] = "fact"): LogRecord {
  return {
    seq,
    at: seq,
    host: "a",
    type,
    kind: type === "end" ? "end" : "x.y",
    data: {},
    cause: null,
  };
}

test("each record of a growing log is read once, up to its end", () => {
  const path = join(folder, "run.orlog");
  const created = LogWriter.create(path, { orrery: 1, kind: "recording", origin: {} });
  if (!created.ok) throw new Error("not created");
  const writer = created.value;
  const write = (...records: LogRecord[]): void => {
    for (const one of records) expect(writer.write(one)).toBeNull();
    expect(writer.flush()).toBeNull();
  };
  write(record(1));
  const opened = openLog(path);
  if (!opened.ok) throw new Error("not opened");
  expect([...opened.value.records()].map(({ seq }) => seq)).toEqual([1]);
  const tail = logTail(opened.value, opened.value.status);
  const seqs = (): number[] => tail.read().map(({ seq }) => seq);
  expect(seqs()).toEqual([]);
  expect(tail.isOver).toBe(false);
  write(record(2), record(3));
  expect(seqs()).toEqual([2, 3]);
  write(record(4, "end"));
  expect(seqs()).toEqual([4]);
  expect(tail.isOver).toBe(true);
  writer.close();
  opened.value.close();
});
