import { expect, test } from "vitest";
import { importTexts } from "../../../../adapters/explain/import/testing/import-texts.js";
import { lanesOf } from "../../lanes/index.js";
import { Timeline } from "../../timeline/index.js";
import { storyOf } from "../index.js";

type Line = readonly [second: number, host: string, text: string];

const every = (
  step: number,
  from: number,
  to: number,
  host: string,
  text: (second: number) => string,
): Line[] =>
  Array.from({ length: Math.floor((to - from) / step) }, (_, i) => [
    from + i * step,
    host,
    text(from + i * step),
  ]);

const timer = (host: string, to = 3_600): Line[] =>
  every(60, 0, to, host, () => "systemd[1]: Started sweep.service - Sweep.");

const request = (second: number, status = 200): string =>
  `nginx[7]: 192.0.2.${second % 200} - - "GET /a/${second} HTTP/1.1" ${status} ${300 + (second % 290)}`;

function story(...lines: readonly Line[]) {
  const files = Object.groupBy(
    lines.toSorted(([a], [b]) => a - b),
    ([, host]) => `${host}.log`,
  );
  const textOf = ([second, host, text]: Line): string =>
    `${new Date(Date.UTC(2026, 2, 2, 8, 0, second)).toISOString().slice(0, 19)}+0000 ${host} ${text}`;
  const texts = Object.entries(files).map(([file, own = []]) => [file, own.map(textOf).join("\n")]);
  const { header, records } = importTexts(Object.fromEntries(texts));
  const timeline = Timeline.of(header, records);
  const { sentence, rootCause, lines: quoted = [] } = storyOf(timeline);
  const work = lanesOf(timeline, []).lanes.filter(({ group }) => group === "work");
  return {
    sentence,
    work,
    kind: rootCause.kind,
    quoted: quoted.map(({ text }) => text).join("\n"),
  };
}

const SERVING = [...timer("h1"), ...every(5, 0, 3_600, "h1", request)];
const noise = (second: number): string => `pg[9]: ERROR: duplicate key ${second}`;

test("steady logs get the all-clear, also with an error of their own now and then", () => {
  expect(story(...SERVING).kind).toBe("none");
  expect(story(...SERVING, [2_000, "h1", "cups[4]: cannot find a printer"]).kind).toBe("none");
  expect(
    story(...SERVING, ...every(1, 900, 1_500, "h1", () => "backup[5]: copied a file")).kind,
  ).toBe("none");
});

test("a status that changes is found, although it is only a number", () => {
  const lines = every(5, 0, 3_600, "h1", (second) => request(second, second < 3_000 ? 200 : 502));
  expect(story(...timer("h1"), ...lines)).toMatchObject({
    kind: "unknown",
    sentence: expect.stringMatching(
      /^At 08:50:00 the logs changed, first with nginx on h1: .* 502 /,
    ),
  });
});

test("a crash at level info is found, and what came all along does not lead", () => {
  const crash: Line = [3_300, "h1", "pg[9]: LOG: server process 12 was terminated by signal 11"];
  const usual = every(170, 100, 3_600, "h1", noise);
  expect(story(...SERVING, ...usual, crash).sentence).toMatch(/^At 08:55:00 .* signal 11/);
  expect(story(...SERVING, ...usual).sentence).not.toContain("duplicate");
});

test("a usual error that surges is a change", () => {
  const lines = [...every(100, 0, 3_300, "h1", noise), ...every(1, 3_300, 3_600, "h1", noise)];
  expect(story(...SERVING, ...lines).sentence).toMatch(/^At 08:55:00 .*duplicate key/);
});

test("a steady program that falls silent is named, unless its unit was stopped", () => {
  const beats = every(10, 0, 2_410, "h1", () => "patroni[3]: I am the leader");
  expect(story(...SERVING, ...beats).sentence).toBe(
    "At 08:40:00 patroni on h1 fell silent, for the last 19 min 55 s of the logs",
  );
  const stop: Line = [2_401, "h1", "systemd[1]: Stopped patroni.service - Patroni."];
  expect(story(...SERVING, ...beats, stop).sentence).not.toContain("silent");
});

test("errors that stop are no silence", () => {
  const errors = every(10, 0, 2_410, "h1", noise);
  expect(story(...SERVING, ...errors).sentence).not.toContain("silent");
});

test("the picture has a lane for the program that changed, on a host that stays up", () => {
  const beats = every(10, 0, 2_410, "h1", () => "patroni[3]: I am the leader");
  expect(story(...SERVING, ...beats).work).toMatchObject([
    { name: "patroni on h1", bars: [[2_400e6, 3_595e6, "bad", "silent"]] },
  ]);
  expect(story(...SERVING).work).toEqual([]);
});

test.each([
  [1_200, "unknown"],
  [3_500, "none"],
])("a host whose log ends after %i of 3,600 s gives %s", (to, kind) => {
  const other = [...timer("h2", to), ...every(5, 0, to, "h2", request)];
  const { sentence, ...rest } = story(...SERVING, ...other);
  expect([rest.kind, sentence.includes("h2 fell silent")]).toEqual([kind, kind === "unknown"]);
});

test("new trouble on several hosts at once is a change, even if it passes", () => {
  const both = [...SERVING, ...timer("h2"), ...every(5, 0, 3_600, "h2", request)];
  const { sentence, quoted } = story(
    ...both,
    [2_999, "h1", "pg[9]: received a request to switch over"],
    [3_000, "h1", "pg[9]: cannot accept connections"],
    [3_001, "h2", "lb[2]: the primary is down"],
    [3_002, "h2", "shop[3]: the query failed"],
  );
  expect(sentence).toMatch(/^At 08:50:00 the logs changed, first with pg on h1/);
  expect(quoted).toContain("switch over");
});

test.each([
  [0, /^No problem was found, but/],
  [100, /report trouble/],
])("a warning at second %i of a short log that goes on gives %s", (warnedAt, answer) => {
  const text = every(5, 0, 200, "", (second) =>
    second === warnedAt ? "# Server initialized" : "* DB saved on disk",
  ).map(([second, , rest]) => {
    const time = new Date(second * 1_000).toISOString().slice(11, 23);
    return `7:M 02 Mar 2026 ${time} ${rest}`;
  });
  const { header, records } = importTexts({ "cache.log": text.join("\n") });
  const { sentence, rootCause } = storyOf(Timeline.of(header, records));
  expect([sentence, rootCause.kind]).toEqual([expect.stringMatching(answer), "unknown"]);
});

test("a line of stderr stays apart from the parts of a long line of stdout", () => {
  const lines = [
    "stdout P a long ",
    "stderr F FATAL no space ",
    "stdout P li",
    "stderr F left",
    "stdout F ne failed",
  ];
  const text = lines.map((line, i) => `2026-03-02T08:00:0${i}.000000000Z ${line}`).join("\n");
  const { records } = importTexts({ "app.log": text });
  const quotes = new Set(
    records.map(({ data }) => (data as { source?: { original: string } }).source?.original),
  );
  expect([...quotes]).toEqual(expect.arrayContaining(["a long line failed", "FATAL no space"]));
});

const STATES = [
  ["(VI_1) Entering FAULT STATE", "(VI_1) Entering BACKUP STATE"],
  ["Server shop/web is DOWN, reason: Layer4", "Server shop/web is UP, reason: Layer4"],
  [
    "pool data: state changed from ONLINE to DEGRADED",
    "pool data: state changed from DEGRADED to ONLINE",
  ],
  ["replica east marked as offline", "replica east is back online"],
] as const;

const LONG_DAY = timer("h1", 10_000);

test.each(STATES)("one line without a level, %s, ends the all-clear for good", (bad) => {
  const { kind, quoted } = story(
    ...LONG_DAY,
    [1_800, "h1", `guard[8]: ${bad}`],
    [1_900, "h1", "guard[8]: wrote its statistics"],
  );
  expect(kind).toBe("unknown");
  expect(quoted).toContain(bad);
});

test.each(STATES)("%s is no alarm after %s, unless it comes again", (bad, good) => {
  const passed: Line[] = [
    ...LONG_DAY,
    [1_800, "h1", `guard[8]: ${bad}`],
    [1_800, "h1", `guard[8]: ${good}`],
  ];
  expect(story(...passed).kind).toBe("none");
  expect(story(...passed, [5_000, "h1", `guard[8]: ${bad}`]).kind).toBe("unknown");
});
