import { closeSync, mkdtempDisposableSync, openSync, writeSync } from "node:fs";
import { tmpdir } from "node:os";
import { join } from "node:path";
import { journalText } from "./journal-text.js";
import { type Measured, measure, measureOrrery } from "./process.js";
import { print } from "./report.js";

/** It takes about 5 times as long as lnav, and must not get slower. */
const RATIO_MAX = 7;
const MEGABYTES_MAX = 260;

/** Explains 200 MB of journal beside lnav, which only indexes and counts its lines, and then 2 GB. `--short` leaves these out. */
export function benchImport(): void {
  console.log("import: orrery explain on the text of a journal");
  using folder = mkdtempDisposableSync(join(tmpdir(), "orrery-import-"));
  const file = join(folder.path, "cp-1.log");
  writeJournal(file, 200e6);
  const own = explain(file, folder.path);
  print(
    "200 MB",
    `${own.seconds.toFixed(1)} s of CPU, ${own.megabytes} MB (at most ${MEGABYTES_MAX})`,
  );
  const lnav = measure(folder.path, "lnav", "-n", "-c", ";SELECT count(*) FROM all_logs", file);
  const ratio = own.seconds / (lnav?.seconds ?? Number.POSITIVE_INFINITY);
  if (lnav === null) print("lnav", "skipped: it is not installed");
  else {
    print(
      `lnav, counting ${/\d+/.exec(lnav.out)?.[0]} lines`,
      `${lnav.seconds.toFixed(1)} s of CPU`,
    );
    print("Orrery takes", `${ratio.toFixed(2)} times as long (at most ${RATIO_MAX})`);
  }
  if (ratio > RATIO_MAX || own.megabytes > MEGABYTES_MAX) process.exitCode = 1;
  if (process.argv.includes("--short")) return;
  writeJournal(file, 2e9);
  const large = explain(file, folder.path);
  print(
    "2 GB",
    `${(large.seconds / own.seconds).toFixed(1)} times as long as 200 MB, ${large.megabytes} MB`,
  );
  if (large.megabytes > MEGABYTES_MAX) process.exitCode = 1;
}

export function writeJournal(path: string, bytes: number): void {
  const file = openSync(path, "w");
  for (const text of journalText(bytes)) writeSync(file, text);
  closeSync(file);
}

function explain(file: string, home: string): Measured {
  const measured = measureOrrery(home, "explain", file, "--json");
  if (measured.out.includes('"kind": "disk-full"')) return measured;
  throw new Error("orrery explain did not find the full disk");
}
