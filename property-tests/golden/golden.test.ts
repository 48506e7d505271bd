import { mkdtempSync, rmSync } from "node:fs";
import { tmpdir } from "node:os";
import { join } from "node:path";
import { afterAll, expect, onTestFinished, test } from "vitest";
import { originOf } from "../../adapters/explain/rerun/index.js";
import { LogWriter, openLog } from "../../adapters/files/orlog/index.js";
import type { LogHeader, Parsed } from "../../core/kernel/index.js";
import { runHeader } from "../../sim/runs/index.js";
import { sampled } from "../../sim/testing/sampled.js";
import { goldenNames, goldenRuns, hashesOf, loadRun, readGolden } from "./golden.js";

const recorded = readGolden();
const folder = mkdtempSync(join(tmpdir(), "orrery-"));
afterAll(() => rmSync(folder, { recursive: true }));

function accepted<Value>(parsed: Parsed<Value>): Value {
  if (!parsed.ok) throw new Error(parsed.diagnostics[0]?.found);
  return parsed.value;
}

test("every shipped scenario and every run of a program has golden hashes", () => {
  expect(Object.keys(recorded)).toEqual(goldenNames());
});

// The scenarios of fleet's history expect correct behaviour, which its bugs prevent.
test("no scenario is recorded as violated, except with a bug", () => {
  const violated = [...goldenRuns().keys()].filter((name) => !recorded[name]?.startsWith("held "));
  expect(violated.filter((name) => !/^fleet\/history\/| --bug /.test(name))).toEqual([]);
});

// The hashes were recorded from the scenario's file. This run starts from the header of its log, as `orrery verify` does.
test.each(sampled([...goldenRuns()]))("%s runs as recorded, and its log is whole", (name, run) => {
  const path = join(folder, "run.orlog");
  const header = runHeader(loadRun(run));
  const stored: LogHeader = JSON.parse(JSON.stringify(header));
  const origin = accepted(originOf({ header: stored }, path));
  expect(origin.scenario).toEqual(header.origin.scenario);

  const writer = accepted(LogWriter.create(path, header, { overwrite: true, sync: "close" }));
  const written: string[] = [];
  const found = hashesOf(origin, (record) => {
    writer.write(record);
    written.push(JSON.stringify(record));
  });
  expect(writer.close()).toBeNull();
  expect(found, "if this is intended: npm run golden -- --write").toBe(recorded[name]);

  const reader = accepted(openLog(path));
  onTestFinished(() => reader.close());
  expect(reader.header).toMatchObject(stored);
  expect(reader.verify().kind).toBe("ended");
  // `toEqual` is slow on long lists.
  let count = 0;
  for (const record of reader.records()) {
    const [read, wanted] = [JSON.stringify(record), written[count++]];
    if (read !== wanted) expect(read, `record ${count}`).toBe(wanted);
  }
  expect(count).toBe(written.length);
});
