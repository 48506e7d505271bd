import { spawnSync } from "node:child_process";
import { mkdtempDisposableSync, statSync } from "node:fs";
import { tmpdir } from "node:os";
import { join } from "node:path";
import { PassThrough, Writable } from "node:stream";
import { fileURLToPath } from "node:url";
import { IndexedPart, openLog, writeIndex } from "../adapters/files/orlog/index.js";
import { createGenerator, nextBelow } from "../core/kernel/index.js";
import { Timeline, type TimelineIndex, TimelineIndexer } from "../viz/analysis/timeline/index.js";
import { openReplay } from "../viz/tui/index.js";
import { writeLongLog } from "./replay-log.js";
import { figure, print } from "./report.js";

const root = fileURLToPath(new URL("..", import.meta.url));
const SEEKS = 1_000;
const PLAYED_MS = 15_000;

/** Work on a log file, each in its own process. */
export const REPLAYS: Readonly<Record<string, (path: string) => void | Promise<void>>> = {
  "replay-index": (path) => {
    const before = process.cpuUsage();
    const { reader, index } = placesOf(path);
    writeIndex(reader, index, (store) => new TimelineIndexer(reader.header, store));
    print("write the index", secondsSince(before));
    printMemory();
  },
  "replay-seek": seek,
  "replay-play": play,
};

/** How fast a long log opens. `ORRERY_RECORDS` sets the number of its records. */
export function benchReplay(): void {
  const count = Number(process.env.ORRERY_RECORDS ?? 10_000_000);
  console.log(`replay: a log of ${figure(count)} records of 100 hosts; CPU time`);
  using folder = mkdtempDisposableSync(join(tmpdir(), "orrery-bench-replay-"));
  const path = join(folder.path, "long.orlog");
  writeLongLog(path, join(root, "scenarios/first-light.yaml"), count);
  for (const name of Object.keys(REPLAYS)) {
    const words = [join(root, "dist/bench/alone.js"), name, path];
    const { status } = spawnSync(process.execPath, words, { stdio: "inherit" });
    if (status !== 0) throw new Error(`${name} failed`);
  }
  const [log, index] = [statSync(path).size, statSync(`${path}.idx`).size];
  print("size", `${figure(log)}B, and ${figure(index)}B of index`);
}

function placesOf(path: string) {
  const opened = openLog(path);
  if (!opened.ok) throw new Error("the log cannot be opened");
  return { reader: opened.value, index: `${path}.idx` };
}

function openIndexed(path: string): Timeline {
  const { reader, index } = placesOf(path);
  const part = IndexedPart.open<TimelineIndex>(reader, index);
  if (part === null) throw new Error("the index does not fit the log");
  return Timeline.stored(reader.header, part.index, part);
}

function seek(path: string): void {
  const before = process.cpuUsage();
  const timeline = openIndexed(path);
  const { hosts } = timeline.latest;
  print(`open with the index, ${hosts.length} hosts`, secondsSince(before));
  const random = createGenerator(1, "seeks");
  const times = Array.from({ length: SEEKS }, () => {
    const start = process.cpuUsage();
    const index = timeline.seekTime(nextBelow(random, Math.floor(timeline.duration / 1e6)) * 1e6);
    // As the screen does, which also says what the record changed.
    timeline.at(index - 1);
    timeline.at(index);
    timeline.describe(index);
    const { user, system } = process.cpuUsage(start);
    return (user + system) / 1e3;
  });
  times.sort((a, b) => a - b);
  const percentile = (part: number) => `${times[Math.floor(part * SEEKS)]?.toFixed(1)} ms`;
  print("seek to a time, p50 and p99", `${percentile(0.5)}, ${percentile(0.99)}`);
  printMemory();
}

/** Plays the log on a terminal that throws away what it gets. */
async function play(path: string): Promise<void> {
  const timeline = openIndexed(path);
  let frames = 0;
  const stdout = Object.assign(
    new Writable({
      write(_chunk, _encoding, done) {
        frames++;
        done();
      },
    }),
    { isTTY: true, columns: 200, rows: 50 },
  );
  const stdin = Object.assign(new PassThrough(), {
    isTTY: true,
    setRawMode: () => stdin,
    ref: () => stdin,
    unref: () => stdin,
  });
  const closed = openReplay(
    { timeline },
    {
      stdin: stdin as unknown as NodeJS.ReadStream,
      stdout: stdout as unknown as NodeJS.WriteStream,
      start: "50%",
      colour: true,
    },
  );
  await pause(3_000);
  // Eight times as fast as real time, so that each frame has changes.
  stdin.write("+++ ");
  await pause(3_000);
  const [before, drawn] = [process.cpuUsage(), frames];
  const start = performance.now();
  await pause(PLAYED_MS);
  const seconds = (performance.now() - start) / 1_000;
  const { user, system } = process.cpuUsage(before);
  const share = Math.round((user + system) / seconds / 1e4);
  const rate = Math.round((frames - drawn) / seconds);
  print("play it on a terminal of 200 × 50", `${share} % of a core, ${rate} frames/s`);
  stdin.write("q");
  await closed;
}

function pause(ms: number): Promise<void> {
  return new Promise((resolve) => setTimeout(resolve, ms));
}

function secondsSince(before: NodeJS.CpuUsage): string {
  const { user, system } = process.cpuUsage(before);
  return `${((user + system) / 1e6).toFixed(2)} s`;
}

function printMemory(): void {
  print("peak resident memory", `${Math.round(process.resourceUsage().maxRSS / 1024)} MB`);
}
