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

/** A node without a line has an empty file. */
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
  const empty = Object.fromEntries(NODES.map((node) => [`${node}.log`, ""]));
  const { header, records } = importTexts({ ...empty, ...Object.fromEntries(texts) });
  const timeline = Timeline.of(header, records);
  const { sentence, rootCause, notKnown = [] } = storyOf(timeline);
  const problems = problemsIn(timeline).map(({ kind }) => kind);
  return { sentence, hosts: rootCause.hosts, kind: rootCause.kind, problems, notKnown };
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

test("an orderly restart during which requests fail is an outage", () => {
  const failed: Line = [605, "n1", "[ERROR] GET /orders 503"];
  expect(story(...BIRTH, ...stop(600, "n2"), failed, ...start(620, "n2")).hosts).toEqual(["n2"]);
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

/** A line every two seconds. */
const repeat = (from: number, to: number, node: string, text: string): Line[] =>
  Array.from({ length: (to - from) / 2 }, (_, i) => [from + 2 * i, node, text]);

const lose = (node: string, peer: string, from = 600): Line[] =>
  repeat(from, 630, node, `[WARN] peer ${peer} timed out`);

const addressOf = (node: string): string => `10.0.0.${node.slice(1)}`;
const BOTH_LOSE = [...lose("n1", "10.0.0.2"), ...lose("n3", "10.0.0.2")];
const BOUND = NODES.map((node): Line => [100, node, `[INFO] bound to ${addressOf(node)}`]);

test("a node that two peers have lost was silent until its next line", () => {
  const woke: Line = [630, "n2", "[INFO] wrote a snapshot"];
  const { sentence, hosts, kind, problems } = story(...BIRTH, ...BOUND, ...BOTH_LOSE, woke);
  expect(sentence).toBe(
    "n2 stopped answering its peers at 08:10:00 and was away for 30.0 s, until 08:10:30",
  );
  expect({ hosts, kind, problems }).toEqual({
    hosts: ["n2"],
    kind: "node-silent",
    problems: ["node"],
  });
});

test("a node that complains of all its peers is outvoted, and is back when a peer says so", () => {
  const own = [...lose("n2", "n1", 598), ...lose("n2", "n3", 598)];
  const back: Line = [632, "n1", "[INFO] peer n2 is up"];
  const { sentence, hosts } = story(...own, ...lose("n1", "n2"), ...lose("n3", "n2"), back);
  expect(sentence).toBe(
    "n2 was cut off from its peers at 08:09:58 and was away for 34.0 s, until 08:10:32",
  );
  expect(hosts).toEqual(["n2"]);
});

test("a node that wakes and complains does not accuse its peers", () => {
  const woke = ["n1", "n3"].flatMap((peer) =>
    repeat(630, 650, "n2", `[WARN] peer ${peer} refused`),
  );
  expect(story(...BOUND, ...BOTH_LOSE, ...woke).hosts).toEqual(["n2"]);
});

test("an address that all others have lost is assumed to be that of the empty file", () => {
  const { hosts, notKnown } = story(...BOTH_LOSE);
  expect(hosts).toEqual(["n2"]);
  expect(notKnown.join()).toContain("whether 10.0.0.2 is n2");
});

test("an empty file with another kind of name is not blamed", () => {
  const renamed = BOTH_LOSE.map(([second, file, text]): Line => [second, `db-${file}`, text]);
  expect(story(...renamed).hosts).toEqual([]);
});

test.each(["binding to port 7000", "accepting connections", "Start ring server at n:7000"])(
  "a start without a version is known by `%s`",
  (listens) => {
    const plain = ([second, file, text]: Line): Line => [
      second,
      file,
      text.replace(" 2.4.1", "").replace("listening on port 7000", listens),
    ];
    expect(story(...[...BIRTH, ...KILLED].map(plain)).sentence).toMatch(VANISHED);
  },
);

test("a bare `Stopping` is a farewell", () => {
  const { sentence } = story(
    ...BIRTH,
    [599, "n2", "[INFO] Stopping"],
    ...KILLED,
    ...stop(620, "n1"),
    ...start(650, "n1"),
  );
  expect(sentence).toMatch(/^n2 was stopped in order at 08:09:59/);
});

test("a number is that of the only node that never names it", () => {
  const links = NODES.flatMap((node) =>
    NODES.filter((peer) => peer !== node).map(
      (peer): Line => [100, node, `[INFO] linked with host ${peer.slice(1)}`],
    ),
  );
  const { hosts, notKnown } = story(...links, ...lose("n1", "2"), ...lose("n3", "2"));
  expect(hosts).toEqual(["n2"]);
  expect(notKnown.join()).not.toContain("is n2");
});

test("two nodes that name each other do not own those names", () => {
  const links = ["opened", "tested", "used"].flatMap((verb): Line[] => [
    [100, "n1", `[INFO] ${verb} a link to 10.0.0.2`],
    [100, "n2", `[INFO] ${verb} a link to 10.0.0.1`],
  ]);
  expect(story(...links, ...BOTH_LOSE).hosts).toEqual(["n2"]);
});

test("an address that is no node's is named without blame", () => {
  const { sentence, hosts } = story(...BOUND, ...lose("n1", "10.0.0.9"), ...lose("n3", "10.0.0.9"));
  expect(sentence).toMatch(/^n1 and n3 could not reach 10.0.0.9 from 08:10:00/);
  expect(hosts).toEqual([]);
});

const REFUSED = repeat(600, 630, "n1", "[WARN] dial 10.0.0.2:7000: connection refused");
const work = (from: number, to: number, node: string): Line[] =>
  repeat(from, to, node, "[INFO] wrote a block");

test.each([
  ["its connections are refused", REFUSED, ["n2"]],
  ["the node wrote steadily until then", [...work(500, 600, "n2"), ...lose("n1", "n2")], ["n2"]],
  [
    "it is the last peer",
    [...stop(590, "n3"), ...lose("n1", "n3", 592), ...lose("n1", "n2")],
    ["n2", "n3"],
  ],
])("one witness is enough if %s", (_, lines, hosts) => {
  expect(story(...BOUND, ...lines).hosts).toEqual(hosts);
});

test.each<[string, Line[]]>([
  ["one peer has lost a quiet node", [...BOUND, ...lose("n1", "n2")]],
  ["one peer has lost an unknown address", [...BOUND, ...lose("n1", "10.0.0.9")]],
  [
    "one peer is refused at an address that is only assumed to be a node's",
    [
      ...BOUND.filter(([, node]) => node !== "n2"),
      ...repeat(600, 630, "n1", "[WARN] peer 10.0.0.9 refused"),
    ],
  ],
  ["two nodes have lost each other", [...BOUND, ...lose("n1", "n2"), ...lose("n2", "n1")]],
  [
    "all have lost each other",
    NODES.flatMap((node) =>
      NODES.filter((peer) => peer !== node).flatMap((peer) => lose(node, peer)),
    ),
  ],
  ["the node works without a complaint", [...BOUND, ...BOTH_LOSE, ...work(590, 640, "n2")]],
  [
    "the lost address is another service's",
    ["n1", "n3"].flatMap((node) =>
      repeat(600, 630, node, "[WARN] the database at 10.0.0.9 timed out"),
    ),
  ],
  [
    "connections only end",
    ["n1", "n3"].flatMap((node) => repeat(600, 630, node, "[INFO] peer n2 disconnected")),
  ],
  [
    "the node is back at once",
    ["n1", "n3"].flatMap((node): Line[] => [
      [600, node, "[WARN] peer n2 is down"],
      [603, node, "[INFO] peer n2 is up"],
    ]),
  ],
  [
    "peers wait for a node that starts later",
    [...start(590, "n1"), ...start(590, "n3"), ...BOTH_LOSE, ...start(630, "n2")],
  ],
  [
    "peers wait in a start without a banner",
    ["n1", "n3"].flatMap((node) => [
      ...[...PARTS, "log", "port"].map((part): Line => [595, node, `[INFO] opened the ${part}`]),
      ...lose(node, "n2"),
    ]),
  ],
  [
    "the last lines of all logs are losses",
    [
      [600, "n1", "[WARN] peer n2 lost"],
      [600, "n3", "[WARN] peer n2 lost"],
      [600, "n2", "[WARN] peer n1 lost"],
    ],
  ],
])("no node is lost if %s", (_, lines) => {
  expect(story(...lines).problems).not.toContain("node");
});

test("a node that said farewell was stopped, even if its next start is not clear", () => {
  const vague: Line[] = [[640, "n2", "[INFO] starting the listener"]];
  const { sentence } = story(...BOUND, ...stop(600, "n2"), ...BOTH_LOSE, ...vague);
  expect(sentence).toMatch(/^No outage was found: n2 restarted in order/);
});

test("names date each of two nodes that vanished", () => {
  const losses = [...lose("n3", "n1"), ...lose("n3", "n2", 612)];
  const { sentence } = story(...BIRTH, ...losses, ...start(660, "n1"), ...start(660, "n2"));
  expect(sentence).toMatch(
    /^n1 vanished without a shutdown at 08:10:00 .*; n2 vanished without a shutdown at 08:10:12/,
  );
});

test("harm is reported if a line of a remaining node shows it", () => {
  const failed = (node: string): Line => [601, node, "[ERROR] the request failed"];
  expect(story(...BOUND, ...BOTH_LOSE, failed("n1")).sentence).toContain(
    "; n1 reported failed requests",
  );
  expect(story(...BOUND, ...BOTH_LOSE, failed("n2")).sentence).not.toContain("reported");
});

test("a complaint is called harmless only as far as no line shows harm", () => {
  const errors = [...BOUND, ...repeat(600, 660, "n1", "[ERROR] the index is stale")];
  expect(story(...errors).sentence).toMatch(
    /; no failed request or lost quorum was found with it$/,
  );
  const { sentence } = story(...errors, [610, "n2", "[WARN] the quorum is lost"]);
  expect(sentence).toMatch(/; n2 reported a lost quorum$/);
});

test("an error that a node passes on is its own only if no other node has it", () => {
  const full = "write raft.db: no space left on device";
  const relayed: Line = [601, "n1", `[ERROR] cannot store: rpc error: ${full}`];
  const { hosts, problems } = story(relayed, ...repeat(600, 630, "n2", `[ERROR] ${full}`));
  expect({ hosts, count: problems.length }).toEqual({ hosts: ["n2"], count: 1 });
  expect(story(relayed).hosts).toEqual(["n1"]);
});

test.each([
  ["08:10:05", "fenced"],
  ["08:10:20", "unclean-reboot"],
])("fencing at %s of a host that last wrote at 08:10:10 gives the cause %s", (time, kind) => {
  const line = (at: string, text: string): string => `2026-03-02T${at}.000+00:00 ${text}`;
  const boot = (at: string): string =>
    line(at, "n2 kernel: Linux version 6.1.0 (b@example.org) #1 SMP");
  const { header, records } = importTexts({
    "n1.log": line(time, "n1 manager[8]: warning: n2 is to be fenced"),
    "n2.log": [
      boot("08:00:00"),
      line("08:10:10", "n2 CRON[7]: (root) CMD (true)"),
      boot("08:10:40"),
    ].join("\n"),
  });
  const { rootCause } = storyOf(Timeline.of(header, records));
  expect(rootCause).toMatchObject({ kind, hosts: ["n2"] });
  expect(rootCause.evidence).toContainEqual(expect.objectContaining({ file: "n1.log" }));
});
