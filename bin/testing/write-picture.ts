/**
 * Records pictures of the manual from the real screen of `orrery replay`, in tmux.
 * Without an argument it writes the animation docs/replay.svg. With a log that has a trace, it writes docs/lanes.svg.
 */
import { execFileSync, spawnSync } from "node:child_process";
import { mkdtempDisposableSync, writeFileSync } from "node:fs";
import { tmpdir } from "node:os";
import { join, resolve } from "node:path";
import { fileURLToPath } from "node:url";
import { until } from "../../property-tests/live/until.js";
import { type Shot, screensAsSvg } from "./screens-as-svg.js";

const [COLUMNS, ROWS] = [100, 24];
const ORRERY = [
  process.execPath,
  fileURLToPath(new URL("../../dist/bin/orrery.js", import.meta.url)),
];

/** The keys as tmux names them, what the screen shows when they have worked, the caption, and its seconds. */
type Step = readonly [keys: readonly string[], shows: string, caption: string, seconds: number];

const REPLAY: readonly Step[] = [
  [[], "q quit", "orrery replay failure: the cursor is at the cause", 6],
  [["Down"], "0:00:09.417 /", "↓  the next moment of the story", 2],
  [["Down"], "0:00:12.089 /", "↓  db is back, but requests still fail", 3],
  [["Tab", "Up"], "›      web", "tab ↑  select web", 1.5],
  [["s"], "notes/ $", "s  a shell in that host, at that moment", 2],
  [["ss -tn", "Enter"], "Peer", "web has no connection to db", 3],
  [
    ["sleep 10; curl -s localhost:5000/notes/1; echo", "Enter"],
    "closed",
    "and ten seconds later it still fails",
    5,
  ],
];

const LANES: readonly Step[] = [
  [[], "q quit", "", 0],
  [["t"], "c cause", "", 1],
];

using folder = mkdtempDisposableSync(join(tmpdir(), "orrery-picture-"));
const tmux = (...words: readonly string[]): string =>
  execFileSync("tmux", ["-u", "-f", "/dev/null", "-S", join(folder.path, "tmux"), ...words], {
    cwd: folder.path,
    encoding: "utf8",
  });

async function record(log: string, steps: readonly Step[]): Promise<Shot[]> {
  tmux("new-session", "-d", "-x", `${COLUMNS}`, "-y", `${ROWS}`, ...ORRERY, "replay", log);
  try {
    const shots: Shot[] = [];
    for (const [keys, shows, caption, seconds] of steps) {
      for (const key of keys) tmux("send-keys", key);
      await until(3, shows, () => tmux("capture-pane", "-p").includes(shows));
      if (seconds > 0) shots.push({ screen: tmux("capture-pane", "-p", "-e"), caption, seconds });
    }
    return shots;
  } finally {
    tmux("kill-server");
  }
}

const [given] = process.argv.slice(2);
const [node = "", ...words] = [...ORRERY, "check", "sample:notes", "--out", "failure"];
if (given === undefined) spawnSync(node, words, { cwd: folder.path });
const shots = await (given === undefined
  ? record("failure", REPLAY)
  : record(resolve(given), LANES));
writeFileSync(
  new URL(`../../docs/${given === undefined ? "replay" : "lanes"}.svg`, import.meta.url),
  screensAsSvg(shots, COLUMNS, ROWS),
);
