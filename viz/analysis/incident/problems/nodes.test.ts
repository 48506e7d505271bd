import { expect, test } from "vitest";
import { importTexts } from "../../../../adapters/explain/import/testing/import-texts.js";
import { Timeline } from "../../timeline/index.js";
import { problemsIn, storyOf } from "../index.js";

type Line = readonly [second: number, file: string, text: string];

const NODES = ["n1", "n2", "n3"];
const PARTS = ["journal", "index", "cache", "queue", "locks", "timers", "peers", "routes"];

const start = (second: number, node: string): Line[] => [
  [second, node, "[INFO] Starting ringd 2.4.1"],
  ...PARTS.map((part): Line => [second, node, `[INFO] opened the ${part}`]),
  [second + 1, node, "[INFO] listening on port 7000"],
  [second + 8, node, "[ERROR] no leader is known"],
  [second + 9, node, "[INFO] joined the ring"],
];

const stop = (second: number, node: string): Line[] => [
  [second, node, "[INFO] received SIGTERM"],
  [second + 1, node, "[INFO] closed the journal"],
];

/** The peers of a node complain every two seconds. */
const miss = (from: number, to: number, node: string): Line[] =>
  NODES.filter((peer) => peer !== node).flatMap((peer) =>
    Array.from({ length: (to - from) / 2 }, (_, i): Line => {
      return [from + 2 * i, peer, "[ERROR] lost the link to a peer"];
    }),
  );

const BIRTH = NODES.flatMap((node) => start(0, node));

function story(...lines: readonly Line[]) {
  const files = Map.groupBy(
    lines.toSorted(([a], [b]) => a - b),
    ([, file]) => (file.includes(".") ? file : `${file}.log`),
  );
  const textOf = ([second, , text]: Line): string =>
    text.startsWith("=")
      ? text
      : `${new Date(Date.UTC(2026, 2, 2, 8, 0, second)).toISOString().slice(0, 19).replace("T", " ")} ${text}`;
  const texts = [...files].map(([file, own]) => [file, own.map(textOf).join("\n")]);
  const { header, records } = importTexts(Object.fromEntries(texts));
  const timeline = Timeline.of(header, records);
  const { sentence, rootCause } = storyOf(timeline);
  const problems = problemsIn(timeline).map(({ kind }) => kind);
  return { sentence, hosts: rootCause.hosts, kind: rootCause.kind, problems };
}

const KILLED = [...miss(600, 640, "n2"), ...start(640, "n2")];
const VANISHED =
  /^n2 vanished without a shutdown at 08:10:00 and was down for 40.0 s, until 08:10:40/;

test("a node that starts again without a farewell vanished when its peers began to complain", () => {
  const { sentence, hosts, kind } = story(...BIRTH, ...KILLED);
  expect(sentence).toMatch(VANISHED);
  expect({ hosts, kind }).toEqual({ hosts: ["n2"], kind: "node-down" });
});

test("the complaints during an outage are no further problem", () => {
  expect(story(...BIRTH, ...KILLED).problems).toEqual(["node"]);
});

test("a stray loss long before is not taken for the time", () => {
  const stray: Line = [200, "n1", "[WARN] a client timed out"];
  expect(story(...BIRTH, stray, ...KILLED).sentence).toMatch(VANISHED);
});

test("without a complaint, the time is a range", () => {
  expect(story(...BIRTH, ...start(640, "n2")).sentence).toMatch(
    /^n2 vanished without a shutdown between 08:00:09 and its start at 08:10:40/,
  );
});

test("a start is found without the head of any log", () => {
  const work = NODES.map((node): Line => [500, node, "[INFO] wrote a snapshot"]);
  expect(story(...work, ...KILLED).sentence).toMatch(VANISHED);
});

test("a banner without a time is found after an error", () => {
  const withBanner = (second: number, node: string): Line[] => [
    [second, node, "==> Starting ringd 2.4.1"],
    ...start(second, node).slice(1),
  ];
  const birth = NODES.flatMap((node) => withBanner(0, node));
  const error: Line = [300, "n2", "[ERROR] a request was invalid"];
  const killed = [...miss(600, 640, "n2"), ...withBanner(640, "n2")];
  expect(story(...birth, error, ...killed).sentence).toMatch(VANISHED);
});

test("a job that starts now and then is no start of its node", () => {
  const jobs = NODES.flatMap((node) =>
    [0, 300, 600].flatMap((at) => [
      [at, node, "[INFO] compaction starting"] as const,
      ...PARTS.map((part): Line => [at, node, `[INFO] compacted the ${part}`]),
    ]),
  );
  expect(story(...jobs).sentence).toMatch(/^No problem was found/);
});

test("nodes that are down together are one outage, and the complaints about one do not date the other", () => {
  const { sentence, hosts } = story(
    ...BIRTH,
    ...stop(600, "n1"),
    ...miss(600, 620, "n1"),
    [630, "n2", "[WARN] the quorum is lost"],
    ...start(660, "n1"),
    ...start(660, "n3"),
  );
  expect(sentence).toMatch(
    /^n1 was stopped in order at 08:10:00 .*; n3 vanished without a shutdown between 08:10:18 and/,
  );
  expect(hosts).toEqual(["n1", "n3"]);
});

test("a node that was stopped and is missed is still down", () => {
  expect(story(...BIRTH, ...stop(600, "n2"), ...miss(600, 640, "n2"))).toMatchObject({
    sentence: "n2 was stopped in order at 08:10:00; no later line shows a recovery",
    hosts: ["n2"],
  });
});

test("a cluster that is shut down has no outage", () => {
  const stops = NODES.flatMap((node, i) => stop(600 + 10 * i, node));
  const noticed: Line = [602, "n3", "[INFO] a peer is down"];
  expect(story(...BIRTH, ...stops, noticed).problems).toEqual([]);
});

test.each([
  ["with farewells", stop],
  ["without farewells", (at: number, node: string): Line[] => [[at, node, "[INFO] flushed"]]],
])("a rolling restart %s is no outage", (_, end) => {
  const turns = NODES.flatMap((node, i) => {
    const at = 600 + 60 * i;
    return [...end(at, node), ...miss(at, at + 20, node), ...start(at + 20, node)];
  });
  const later = NODES.map((node): Line => [800, node, "[INFO] wrote a snapshot"]);
  const { sentence, problems } = story(...BIRTH, ...turns, ...later);
  expect(sentence).toMatch(/^No outage was found: n1.* restarted, one at a time$/);
  expect(problems).toEqual([]);
});

test("an orderly stop that takes long is an outage", () => {
  expect(story(...BIRTH, ...stop(600, "n2"), ...start(1_200, "n2")).hosts).toEqual(["n2"]);
});

test("errors that end with the start-up are no incident, but those that go on are", () => {
  expect(story(...BIRTH).sentence).toMatch(/^No problem was found/);
  const later = NODES.map((node): Line => [61, node, "[INFO] wrote a snapshot"]);
  expect(story(...BIRTH, ...miss(2, 60, "n2"), ...later).sentence).toContain(
    "lost the link to a peer",
  );
});

test("a fatal error before a restart is how a single server ended", () => {
  const fatal: Line = [100, "n1", "[ERROR] FATAL: the donor sent nothing"];
  const { sentence, kind } = story(...start(0, "n1"), fatal, ...start(400, "n1"));
  expect(sentence).toMatch(/^n1 ended at 08:01:40 with "FATAL: the donor sent nothing"/);
  expect(kind).toBe("process-failed");
});
