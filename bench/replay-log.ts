import { readFileSync } from "node:fs";
import { LogWriter } from "../adapters/files/orlog/index.js";
import { type LogCause, type LogRecord, MINUTE } from "../core/kernel/index.js";
import { createSimulation, NO_FAULTS, parseScenario } from "../sim/index.js";
import { runHeader } from "../sim/runs/index.js";

const HOSTS = 100;
const DURATION = 12 * MINUTE;

/**
 * Writes a log of `count` records, and returns its bytes. The records are those of 100 hosts that boot, run
 * units, lose a link and begin an update, again and again, with later times and higher sequence numbers.
 */
export function writeLongLog(path: string, scenarioFile: string, count: number): number {
  const text = readFileSync(scenarioFile, "utf8").replace(
    "    count: 5\n",
    `    count: ${HOSTS}\n`,
  );
  const parsed = parseScenario(text, { file: scenarioFile });
  if (!parsed.ok || parsed.value.hosts.length !== HOSTS)
    throw new Error("the scenario is not valid");
  const scenario = { ...parsed.value, duration: DURATION, expect: [] };
  const origin = { scenario, seed: 1, plan: NO_FAULTS };
  const round: LogRecord[] = [];
  const simulation = createSimulation(origin, {
    causes: true,
    record: (record) => void round.push(record),
  });
  simulation.advance(DURATION);
  const created = LogWriter.create(path, runHeader(origin), { sync: "close", lock: false });
  if (!created.ok) throw new Error("the log cannot be created");
  const writer = created.value;
  const seqs = simulation.events + 1_000_000;
  for (let i = 0; i < count - 1; i++) {
    const record = round[i % round.length];
    if (record === undefined) throw new Error("the run has no records");
    writer.write(later(record, Math.floor(i / round.length), seqs));
  }
  const rounds = Math.ceil(count / round.length);
  writer.write({
    seq: rounds * seqs,
    at: rounds * DURATION,
    host: "",
    type: "end",
    kind: "end",
    data: { verdict: "held" },
    cause: null,
  });
  if (writer.close() !== null) throw new Error("the log cannot be written");
  return writer.bytes;
}

function later(record: LogRecord, rounds: number, seqs: number): LogRecord {
  const [seq, at] = [rounds * seqs, rounds * DURATION];
  const cause = record.cause === null ? null : record.cause + seq;
  const moved = { ...record, seq: record.seq + seq, at: record.at + at, cause };
  if (record.causes === undefined) return moved;
  const causes = record.causes.map((item): LogCause | number =>
    typeof item === "number" ? item + seq : [item[0] + seq, item[1] + at, item[2], item[3]],
  );
  return { ...moved, causes };
}
