import { spawnSync } from "node:child_process";
import { closeSync, mkdtempSync, openSync, rmSync, writeSync } from "node:fs";
import { tmpdir } from "node:os";
import { join } from "node:path";
import { fileURLToPath } from "node:url";
import { journalText } from "./journal-text.js";
import { print } from "./report.js";

const PROGRAM = fileURLToPath(new URL("../dist/bin/orrery.js", import.meta.url));

/** Makes Node print its peak memory, in KiB. */
const PEAK =
  "data:text/javascript,process.on('exit',()=>console.error('peak',process.resourceUsage().maxRSS))";

const RATIO_MAX = 2;
const MEGABYTES_MAX = 300;

interface Measured {
  /** User and system time of all its threads. */
  readonly seconds: number;
  readonly megabytes: number;
  readonly out: string;
}

/** Explains 200 MB of journal beside lnav, which only indexes and counts its lines, and then 2 GB. `--short` leaves these out. */
export function benchImport(): void {
  console.log("import: orrery explain on the text of a journal");
  const folder = mkdtempSync(join(tmpdir(), "orrery-import-"));
  try {
    const file = join(folder, "cp-1.log");
    write(file, 200e6);
    const own = explain(file, folder);
    print(
      "200 MB",
      `${own.seconds.toFixed(1)} s of CPU, ${own.megabytes} MB (at most ${MEGABYTES_MAX})`,
    );
    const lnav = measure(folder, "lnav", "-n", "-c", ";SELECT count(*) FROM all_logs", file);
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
    write(file, 2e9);
    const large = explain(file, folder);
    print(
      "2 GB",
      `${(large.seconds / own.seconds).toFixed(1)} times as long as 200 MB, ${large.megabytes} MB`,
    );
    if (large.megabytes > MEGABYTES_MAX) process.exitCode = 1;
  } finally {
    rmSync(folder, { recursive: true, force: true });
  }
}

function write(path: string, bytes: number): void {
  const file = openSync(path, "w");
  for (const text of journalText(bytes)) writeSync(file, text);
  closeSync(file);
}

function explain(file: string, home: string): Measured {
  const measured = measure(
    home,
    process.execPath,
    "--import",
    PEAK,
    PROGRAM,
    "explain",
    file,
    "--json",
  );
  if (measured?.out.includes('"kind": "disk-full"') === true) return measured;
  throw new Error("orrery explain did not find the full disk");
}

/** Runs a program; null if it is missing. */
function measure(home: string, ...words: readonly string[]): Measured | null {
  const env = { ...process.env, HOME: home, XDG_CONFIG_HOME: home };
  const script = '"$@" || exit; times >&2';
  const { status, stdout, stderr } = spawnSync("sh", ["-c", script, "sh", ...words], {
    encoding: "utf8",
    env,
    maxBuffer: 2 ** 28,
  });
  if (status === 127) return null;
  if (status !== 0) throw new Error(`${words[0]} failed: ${stderr}`);
  // The last line of `times` has the user and system time of the shell's children.
  const times = [...stderr.matchAll(/(\d+)m([\d.]+)s/g)].slice(-2);
  const seconds = times.reduce(
    (sum, [, minutes, rest]) => sum + Number(minutes) * 60 + Number(rest),
    0,
  );
  return {
    seconds,
    megabytes: Math.round((Number(/peak (\d+)/.exec(stderr)?.[1]) * 1024) / 1e6),
    out: stdout,
  };
}
