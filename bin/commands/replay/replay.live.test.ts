import { execFileSync } from "node:child_process";
import { appendFileSync, mkdirSync, readdirSync, writeFileSync } from "node:fs";
import { beforeAll, describe, expect, onTestFinished, test } from "vitest";
import { openLog } from "../../../adapters/files/orlog/index.js";
import { whyNot } from "../../../property-tests/live/needs.js";
import { until } from "../../../property-tests/live/until.js";
import { eventSentence, Timeline } from "../../../viz/analysis/timeline/index.js";
import { incidentOf } from "../../../viz/report/page/index.js";
import { INCIDENTS, logOf } from "../../testing/incidents.js";
import { orrery, PROGRAM, scratch } from "../../testing/program.js";

const folder = scratch();
const hasTmux = whyNot("tmux") === null;
let terminals = 0;

/** Opens a log in a tmux server of its own. */
function replay(log: string, columns: number, rows: number, before: readonly string[] = []) {
  const socket = folder.at(`tmux-${terminals++}`);
  const tmux = (...words: string[]) =>
    execFileSync("tmux", ["-u", "-f", "/dev/null", "-S", socket, ...words], { encoding: "utf8" });
  tmux(
    "new-session",
    "-d",
    "-x",
    `${columns}`,
    "-y",
    `${rows}`,
    ...before,
    ...PROGRAM,
    "replay",
    log,
  );
  onTestFinished(() => void tmux("kill-server"));
  const screen = () => tmux("capture-pane", "-p");
  return {
    screen,
    press: (...keys: string[]) => tmux("send-keys", ...keys),
    shows: (text: string) => until(5, text, () => screen().includes(text)),
  };
}

/** The titles in the table of hosts below which every row is blank. */
function emptyColumns(screen: string): string[] {
  const [head = "", ...below] = screen.slice(screen.indexOf("\n HOST ") + 1).split("\n");
  const rows = below.slice(
    0,
    below.findIndex((line) => /^[─▸]/.test(line)),
  );
  expect([head.slice(0, 5), rows.length > 1]).toEqual([" HOST", true]);
  return [...head.matchAll(/[A-Z]{2,}/g)]
    .filter(({ 0: title, index }) =>
      rows.every((row) => /^[ –]*$/.test(row.slice(index, index + title.length))),
    )
    .map(([title]) => title);
}

describe.each(Object.entries(INCIDENTS))("%s", (name, { screen: wanted, cause, loss }) => {
  let log = "";
  beforeAll(async () => {
    log = await logOf(name, folder);
  });

  test.skipIf(!hasTmux).each([
    [80, 24],
    [160, 50],
  ])(
    "is plain on the first screen of %d × %d, with its cause, and one key shows the hosts",
    async (columns, rows) => {
      const { screen, press, shows } = replay(log, columns, rows);
      await shows("q quit");
      expect(screen()).toMatch(/over time[\s\S]*▲[\s\S]*▸ why/);
      expect(screen()).toMatch(cause);
      for (let i = 0; i < 12; i++) press("Down");
      press("1");
      await shows("\n HOST ");
      const hosts = screen();
      for (const each of wanted) expect(hosts).toMatch(each);
      expect(hosts).not.toMatch(/w: all|checkpoint|^[^│\n]*\w=/m);
      expect(emptyColumns(hosts)).toEqual([]);
    },
  );

  test("has its loss in an open lane of the page, and a sentence for each record", () => {
    const opened = openLog(log);
    if (!opened.ok) throw new Error(`${log} cannot be read`);
    const timeline = Timeline.of(opened.value.header, opened.value.records());
    const red = incidentOf(timeline)
      .incident.lanes.filter(({ isPlain }) => !isPlain)
      .flatMap(({ name, bars }) =>
        bars.flatMap(([, , tone, text]) => (tone === "bad" ? `${name}: ${text}` : [])),
      );
    expect(red.join("\n")).toMatch(loss);
    const sentences = Array.from({ length: timeline.length }, (_, index) =>
      eventSentence(timeline, index),
    );
    expect(sentences.filter((sentence) => /\w=/.test(sentence))).toEqual([]);
  });
});

test.skipIf(!hasTmux || process.platform !== "linux")(
  "s opens a shell at the cursor, and the replay goes on after it",
  async () => {
    const out = folder.at("drill");
    await orrery("check", "sample:notes", "--out", out);
    const { press, screen, shows } = replay(out, 80, 24);
    await shows("s shell");
    expect(screen()).toMatch(/requests +▪+ ✗+ \d+ requests got 500/);
    press("s");
    await shows("db 0:00:09.000 notes/ $");
    press("C-d");
    await shows("back from db at 0:00:09.000");
    press("Down");
    await shows("0:00:09.417 /");
  },
);

/** Runs a command, and then prints its exit code and whether the terminal is in its usual mode. */
const reporting = (options = ""): string[] => [
  "sh",
  "-c",
  `"$@" ${options}; echo "code $?" $(stty -a | grep -oE -- "-?icanon"); sleep 60`,
  "sh",
];

describe.skipIf(!hasTmux)("while logs are read", () => {
  const log = folder.at("long.log");
  beforeAll(() => {
    const line = "Mar 01 10:00:00 db-1 app[7]: request served\n";
    writeFileSync(log, `${line.repeat(2_000_000)}Mar 01 10:07:00 db-1 app[7]: last words\n`);
  });

  test.each([
    ["q", 0],
    ["C-c", 130],
  ])("their last lines are shown, and %s ends the program with code %d", async (key, code) => {
    const { press, screen, shows } = replay(log, 80, 24, reporting());
    await shows("█");
    expect(screen()).toMatch(/reading[\s\S]*10:00:00 to 03-01 10:07:00[\s\S]*last words/);
    press(key);
    await shows(`code ${code} icanon`);
    expect(screen()).not.toContain("last words");
  });

  test("an error is printed on the restored terminal", async () => {
    const { screen, shows } = replay(log, 80, 24, reporting("--zone x"));
    await shows("code 2 icanon");
    expect(screen()).toMatch(/^error: option '--zone/);
  });
});

test.skipIf(!hasTmux)("real logs open at the time of day that follows their path", async () => {
  const { screen, shows } = replay("sample:outage@04:05:40", 120, 24);
  await shows("paused");
  expect(screen().split("\n")[0]).toContain("04:05:40.999");
});

describe.skipIf(!hasTmux)("--follow shows a new line", () => {
  const line = (second: number, text: string) => `Mar 01 10:00:0${second} db-1 app[7]: ${text}\n`;

  test.each([
    ["of a file", (log: string) => ['"$@" -f', log]],
    ["of a pipe", (log: string) => [`tail -f ${log} | TMPDIR=${folder.at("spool")} "$@" -f`, "-"]],
  ])("%s, and leaves no copy", async (name, commandFor) => {
    const log = folder.at(`${name.replaceAll(" ", "-")}.log`);
    writeFileSync(log, line(0, "ready"));
    mkdirSync(folder.at("spool"), { recursive: true });
    const [script = "", path = ""] = commandFor(log);
    const { press, shows } = replay(path, 80, 24, [
      "sh",
      "-c",
      `${script}; echo over; sleep 60`,
      "sh",
    ]);
    await shows("● live");
    appendFileSync(log, line(1, "a quiet word") + line(2, "and another"));
    await shows("a quiet word");
    press("q");
    await shows("over\n");
    expect(readdirSync(folder.at("spool"))).toEqual([]);
  });
});
