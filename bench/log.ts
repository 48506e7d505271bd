import { mkdtempDisposableSync, rmSync, statSync } from "node:fs";
import { tmpdir } from "node:os";
import { join } from "node:path";
import { LogWriter, openLog } from "../adapters/files/orlog/index.js";
import { LogDecoder, LogEncoder, type LogHeader, type LogRecord } from "../core/kernel/index.js";
import { figure, print } from "./report.js";

const RECORDS = 200_000;
const SEEKS = 200;
const HEADER: LogHeader = { orrery: 1, kind: "run", origin: {} };

/** Speed of the log format in memory and of log files. */
export function benchLog(): void {
  console.log("log: records of about 190 bytes, in CPU time");
  const records = Array.from({ length: RECORDS }, (_, i) => recordOf(i));
  const lines: string[] = [];
  const encoding = cpuSecondsOf(3, () => {
    const encoder = new LogEncoder();
    lines.length = 0;
    lines.push(encoder.header(HEADER));
    for (const record of records) lines.push(encoder.record(record));
  });
  print("encode (JSON, escape, checksum)", perSecond(encoding));
  const bare = lines.map((line) => line.slice(0, -1));
  const decoding = cpuSecondsOf(3, () => {
    const decoder = new LogDecoder();
    for (const line of bare) if (!decoder.line(line).ok) throw new Error("a line is damaged");
  });
  print("decode (checksum, JSON, shape, order)", perSecond(decoding));
  using folder = mkdtempDisposableSync(join(tmpdir(), "orrery-bench-log-"));
  benchFile(join(folder.path, "bench.orlog"), records);
}

function benchFile(path: string, records: readonly LogRecord[]): void {
  const writing = cpuSecondsOf(3, () => {
    rmSync(path, { force: true });
    const created = LogWriter.create(path, HEADER, { sync: "close" });
    if (!created.ok) throw new Error("the log cannot be created");
    for (const record of records) created.value.write(record);
    if (created.value.close() !== null) throw new Error("the log cannot be written");
  });
  print("write to a file, synced when it is closed", perSecond(writing));
  const opened = openLog(path);
  if (!opened.ok) throw new Error("the log cannot be opened");
  const reader = opened.value;
  const seek = () => {
    for (let i = 0; i < SEEKS; i++) reader.seek({ seq: Math.floor((i * RECORDS) / SEEKS) });
  };
  const size = `${figure(statSync(path).size)}B`;
  print(`seek in ${size}, without an index`, eachSeek(cpuSecondsOf(3, seek)));
  print("read and verify a file", perSecond(cpuSecondsOf(3, () => void reader.verify())));
  print(`seek in ${size}, after verify`, eachSeek(cpuSecondsOf(3, seek)));
  reader.close();
}

function recordOf(i: number): LogRecord {
  return {
    seq: i * 3,
    at: i * 250,
    host: `core-${(i % 5) + 1}`,
    type: "fact",
    kind: "systemd.unit-changed",
    data: { unit: `web@${i % 7}.service`, active: "active", sub: "running" },
    cause: i === 0 ? null : i * 3 - 1,
  };
}

/** Seconds of processor time, best of `runs`: other programs and a slow disk count for little. */
function cpuSecondsOf(runs: number, work: () => void): number {
  const times = Array.from({ length: runs }, () => {
    const start = process.cpuUsage();
    work();
    const { user, system } = process.cpuUsage(start);
    return (user + system) / 1e6;
  });
  return Math.min(...times);
}

function perSecond(seconds: number): string {
  return `${figure(RECORDS / seconds)} records/s`;
}

function eachSeek(seconds: number): string {
  return `${((seconds * 1_000) / SEEKS).toFixed(2)} ms`;
}
