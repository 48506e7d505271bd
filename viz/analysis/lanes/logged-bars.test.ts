import { expect, test } from "vitest";
import { importTexts } from "../../../adapters/explain/import/testing/import-texts.js";
import { SECOND } from "../../../core/kernel/index.js";
import { isPowerUnknown, Timeline } from "../timeline/index.js";
import { lanesOf } from "./index.js";

type Line = readonly [second: number, text: string];

const stamp = (second: number) => new Date(Date.UTC(2026, 2, 2, 8, 0, second)).toISOString();

function open(files: Record<string, Line[]>) {
  const texts = Object.entries(files).map(([host, lines]) => [
    `${host}.log`,
    lines.map(([second, text]) => `${stamp(second)} ${text}`).join("\n"),
  ]);
  const { header, records } = importTexts(Object.fromEntries(texts));
  const timeline = Timeline.of(header, records);
  const hosts = lanesOf(timeline, []).lanes.filter(({ group }) => group === "host");
  return {
    bars: Object.fromEntries(
      hosts.map(({ name, bars }) => [
        name,
        bars.map(([from, , tone]) => `${from / SECOND} ${tone}`),
      ]),
    ),
    unknown: timeline.latest.hosts
      .filter((host) => isPowerUnknown(timeline, host, timeline.length - 1))
      .map(({ name }) => name),
  };
}

const start = (second: number): Line[] => [
  [second, "[INFO] Starting ringd 2.4.1"],
  ...["journal", "index", "cache", "queue", "locks", "timers", "peers", "routes"].map(
    (part): Line => [second, `[INFO] opened the ${part}`],
  ),
  [second + 1, "[INFO] listening on port 7000"],
];

test("the lines of a program without rules make no host up, and its absences are drawn", () => {
  const lost = [600, 602, 604, 606].map(
    (second): Line => [second, "[ERROR] lost the link to a peer"],
  );
  const { bars, unknown } = open({
    n1: [...start(0), ...lost, [900, "[INFO] received SIGTERM"], ...start(1_300)],
    n2: [...start(0), ...start(640)],
    n3: [...start(0), ...lost],
  });
  expect(bars).toEqual({
    n1: ["0 unknown", "900 stopped", "1300 unknown"],
    n2: ["0 unknown", "600 down", "640 unknown"],
    n3: ["0 unknown"],
  });
  expect(unknown).toEqual(["n1", "n2", "n3"]);
});

test("a node is drawn as down while its peers have lost it", () => {
  const lost: Line[] = [[600, "[WARN] peer n2 timed out"]];
  const { bars } = open({
    n1: [...start(0), ...lost, [700, "[INFO] flushed"]],
    n2: [...start(0), [640, "[INFO] flushed"]],
    n3: [...start(0), ...lost],
  });
  expect(bars.n2).toEqual(["0 unknown", "600 down", "640 unknown"]);
});

test("a journal vouches for its host until its last line", () => {
  const journal = (host: string, ...seconds: number[]) =>
    seconds.map((second): Line => [second, `${host} systemd[1]: Started cron.service - Cron.`]);
  const { bars, unknown } = open({ h1: journal("h1", 0, 500), h2: journal("h2", 0, 100) });
  expect(bars).toEqual({ h1: ["0 up"], h2: ["0 up", "100 unknown"] });
  expect(unknown).toEqual(["h2"]);
});
