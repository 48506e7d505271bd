import { spawn, spawnSync } from "node:child_process";
import { mkdtempDisposableSync, readFileSync } from "node:fs";
import { tmpdir } from "node:os";
import { join } from "node:path";
import { fileURLToPath } from "node:url";
import { quoteWord } from "../core/models/shell/index.js";
import { writeJournal } from "./import.js";
import { writeLongLog } from "./replay-log.js";
import { print } from "./report.js";

const root = fileURLToPath(new URL("..", import.meta.url));
const REPLAY = [process.execPath, join(root, "dist/bin/orrery.js"), "replay"];

/** Of lnav's time, from 20 MB on. Below that, starting Node takes most of the time. */
const RATIO_MAX = 0.5;
const RUNS = 5;

/** The CPU time until `orrery replay` and lnav show a line of a log on a terminal. It needs Linux, and `script` of util-linux. */
export async function benchFirstFrame(): Promise<void> {
  console.log(`first-frame: CPU time until a terminal shows a line, the median of ${RUNS} runs`);
  using folder = mkdtempDisposableSync(join(tmpdir(), "orrery-first-frame-"));
  const hasLnav = spawnSync("lnav", ["-V"]).status === 0;
  for (const megabytes of [1, 20, 200]) {
    const file = join(folder.path, "journal.log");
    writeJournal(file, megabytes * 1e6);
    const own = await medianSeconds([...REPLAY, file], "cp-1", folder.path);
    const lnav = hasLnav ? await medianSeconds(["lnav", file], "cp-1", folder.path) : null;
    const peer = lnav === null ? "is not installed" : `${lnav.toFixed(2)} s`;
    print(`${megabytes} MB of journal`, `${own.toFixed(2)} s; lnav ${peer}`);
    if (lnav !== null && megabytes >= 20 && own > RATIO_MAX * lnav) process.exitCode = 1;
  }
  const log = join(folder.path, "long.orlog");
  writeLongLog(log, join(root, "scenarios/first-light.yaml"), 1_000_000);
  const own = await medianSeconds([...REPLAY, log], "core-", folder.path);
  print("a run of a million records", `${own.toFixed(2)} s`);
}

async function medianSeconds(
  words: readonly string[],
  text: string,
  home: string,
): Promise<number> {
  const times: number[] = [];
  for (let i = 0; i < RUNS; i++) times.push(await secondsUntil(words, text, home));
  return times.sort((a, b) => a - b)[RUNS >> 1] ?? Number.NaN;
}

async function secondsUntil(words: readonly string[], text: string, home: string): Promise<number> {
  const command = `stty cols 140 rows 40; echo $$; exec ${words.map(quoteWord).join(" ")}`;
  // lnav writes its sample formats into the folder of its settings.
  const folders = { HOME: home, XDG_CONFIG_HOME: home };
  const env = { ...process.env, ...folders, SHELL: "/bin/sh", TERM: "xterm-256color" };
  const terminal = spawn("script", ["-qc", command, "/dev/null"], { env });
  let shown = "";
  for await (const bytes of terminal.stdout) {
    shown += bytes;
    if (!shown.includes(text)) continue;
    const pid = Number.parseInt(shown, 10);
    // proc_pid_stat(5): utime and stime, in hundredths of a second.
    const fields = readFileSync(`/proc/${pid}/stat`, "utf8").split(") ")[1]?.split(" ") ?? [];
    process.kill(pid, "SIGKILL");
    return (Number(fields[11]) + Number(fields[12])) / 100;
  }
  throw new Error(`${words.join(" ")} did not show ${text}: ${shown.slice(-500)}`);
}
