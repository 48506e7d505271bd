import { readFileSync, writeFileSync } from "node:fs";
import { LogWriter, openLog } from "../../adapters/files/orlog/index.js";
import { createSimulation, type RunOrigin } from "../../sim/index.js";
import { runHeader } from "../../sim/runs/index.js";
import type { Finding } from "./finding.js";

/** Runs a scenario and writes its log to a file, as `orrery run --out` does. */
export function writeRunLog(path: string, origin: RunOrigin): void {
  const writer = LogWriter.create(path, runHeader(origin), { overwrite: true, sync: "close" });
  if (!writer.ok) throw new Error(writer.diagnostics.map((d) => d.found).join("; "));
  const simulation = createSimulation(origin, {
    record: (record) => void writer.value.write(record),
  });
  simulation.advance(origin.scenario.duration);
  simulation.finish();
  const problem = writer.value.close();
  if (problem !== null) throw new Error(problem.found);
}

/** Reads a log: `intact`, `cut` if its end is missing, or the number of the first damaged record. */
export function logVerdict(path: string): number | "intact" | "cut" {
  const opened = openLog(path);
  if (!opened.ok) return 0;
  try {
    const status = opened.value.verify();
    if (status.kind === "ended") return "intact";
    return status.kind === "truncated" ? "cut" : (status.place.lines ?? -1);
  } finally {
    opened.value.close();
  }
}

/**
 * Checks that a flipped bit is found: a reader must name the record that contains it.
 *
 * @param path - an intact log, which isn't changed
 * @param scratch - where to write the damaged copy
 */
export function flipIsNamed(path: string, scratch: string, byte: number, bit: number): Finding {
  const bytes = readFileSync(path);
  const value = bytes[byte];
  if (value === undefined) return `no byte ${byte}`;
  let record = 0;
  for (let i = bytes.indexOf(10); i >= 0 && i < byte; i = bytes.indexOf(10, i + 1)) record++;
  bytes[byte] = value ^ (1 << bit);
  writeFileSync(scratch, bytes);
  const verdict = logVerdict(scratch);
  return verdict === record ? null : `bit ${bit} of byte ${byte}, record ${record}: ${verdict}`;
}
