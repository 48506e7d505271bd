import { expect, test } from "vitest";
import { importTexts } from "../../../adapters/explain/import/testing/import-texts.js";
import { quorumOutages, storyOf } from "../../../viz/analysis/incident/index.js";
import { Timeline } from "../../../viz/analysis/timeline/index.js";

const [A, B, C] = ["aaaa000000000001", "bbbb000000000002", "cccc000000000003"];

/** A second of the incident, and a message with the fields that zap would write. */
type Line = readonly [second: number, message: string, fields?: object];

const timeOf = (second: number) =>
  new Date(Date.UTC(2024, 4, 1, 12) + second * 1_000).toISOString();

const zap = (lines: readonly Line[]): string =>
  lines
    .map(([second, msg, fields]) =>
      JSON.stringify({ level: "info", ts: timeOf(second), msg, ...fields }),
    )
    .join("\n");

const capnslog = (lines: readonly Line[]): string =>
  lines
    .map(([second, text]) => `${timeOf(second).replace("T", " ").slice(0, -1)}000 I | ${text}`)
    .join("\n");

function explain(logs: Readonly<Record<string, readonly Line[]>>, logger = zap) {
  const files = Object.entries(logs).map(([host, lines]) => [`${host}.log`, logger(lines)]);
  const { header, records } = importTexts(Object.fromEntries(files));
  const timeline = Timeline.of(header, records);
  const { sentence, rootCause, next } = storyOf(timeline);
  const outages = quorumOutages(timeline).flatMap(({ spans }) =>
    spans.map(({ from, to }) => to && (to - from) / 1e6),
  );
  return {
    sentence,
    cause: `${rootCause.kind} ${rootCause.hosts}`.trim(),
    basis: rootCause.basis,
    next,
    outages,
    records,
    assumed: header.origin.assumed,
  };
}

const follows = (second: number, self: string, leader: string, term: number): Line => [
  second,
  `raft.node: ${self} elected leader ${leader} at term ${term}`,
];

const campaigns = (self: string, ...seconds: readonly number[]): Line[] =>
  seconds.flatMap((second): Line[] => [
    [second, `${self} is starting a new election at term 2`],
    [second, `${self} became pre-candidate at term 2`],
  ]);

const wins = (second: number, self: string, voter: string): Line[] => [
  [second, `${self} became candidate at term 3`],
  [second, `${self} received MsgVoteResp from ${voter} at term 3`],
  [second, `${self} became leader at term 3`],
];

const votes = (second: number, self: string, winner: string): Line[] => [
  [
    second,
    `${self} [logterm: 2, index: 9, vote: 0] cast MsgVote for ${winner} [logterm: 2, index: 9] at term 3`,
  ],
  follows(second, self, winner, 3),
];

const loses = (second: number, peer: string, error: string): Line => [
  second,
  "lost TCP streaming connection with remote peer",
  { "remote-peer-id": peer, error },
];

const stops = (second: number): Line => [second, "received signal; shutting down"];

const restarts = (second: number, self: string): Line[] => [
  [second, "starting an etcd server", { "election-timeout": "1s" }],
  [second, "restarting local member", { "local-member-id": self, "cluster-id": "c1" }],
];

const [a, b, c] = [follows(0, A, A, 2), follows(0, B, A, 2), follows(0, C, A, 2)];

test("a leader that is killed and writes nothing is found by its peers, and named by its empty file", () => {
  const killed = loses(10, A, "unexpected EOF");
  const found = explain({
    n1: [],
    n2: [b, killed, ...wins(11.5, B, C)],
    n3: [c, killed, ...votes(11.5, C, B)],
  });
  expect(found).toMatchObject({ cause: "member-down n1", outages: [1.5] });
  expect(found.sentence).not.toContain("aaaa");
});

test("a clock that is behind does not change the order of two ends", () => {
  const late = (lines: readonly Line[]) =>
    lines.map(([second, ...rest]): Line => [second - 90, ...rest]);
  const found = explain({
    n1: [a],
    n2: [b, loses(10, A, "unexpected EOF"), ...wins(11.5, B, C), [40, "request stats"]],
    n3: late([c, ...votes(11.5, C, B), stops(20)]),
  });
  expect(found.assumed.join()).toMatch(/clock of n\d is 1 min 30 s/);
  expect(found).toMatchObject({ cause: "majority-down n1,n3", outages: [1.5, null] });
});

test("restarts are an incident only if they overlap", () => {
  const turn = (self: string, stop: number, start: number, back: number): Line[] => [
    stops(stop),
    ...restarts(start, self),
    follows(back, self, A, 2),
    [back, "ready to serve client requests"],
  ];
  expect(
    explain({ n1: [a], n2: [b, ...turn(B, 10, 15, 16)], n3: [c, ...turn(C, 20, 25, 26)] }).cause,
  ).toBe("none");
  const tooFast = explain({
    n1: [a],
    n2: [b, ...turn(B, 10, 25, 26)],
    n3: [c, ...turn(C, 20, 35, 36)],
  });
  expect(tooFast).toMatchObject({ cause: "rolling-restart-too-fast n2,n3", outages: [6] });
});

test("members that all start again without having seen each other end were all down", () => {
  const found = explain({
    n1: [a, ...restarts(30, A), ...wins(33, A, B)],
    n2: [b, ...restarts(32, B), ...votes(33, B, A), [33, "ready to serve client requests"]],
    n3: [c, ...restarts(35, C)],
  });
  expect(found.cause).toBe("all-down n1,n2,n3");
});

test("who hears a member's campaigns tells a cut link from an isolated member", () => {
  const alone = [c, ...campaigns(C, 10, 12, 14, 16), follows(17, C, A, 2)];
  const heard = [10, 12, 14, 16].map(
    (second): Line => [
      second,
      `${B} [logterm: 2, index: 9, vote: 0] ignored MsgPreVote from ${C} [logterm: 2, index: 5] at term 2: lease is not expired`,
    ],
  );
  expect(explain({ n1: [a], n2: [b], n3: alone })).toMatchObject({
    cause: "member-isolated n3",
    outages: [],
  });
  expect(explain({ n1: [a], n2: [b, ...heard], n3: alone }).cause).toBe("partial-partition n1,n3");
});

test("unanswered campaigns in one log prove neither a cause nor a lost quorum", () => {
  expect(explain({ n3: [c, ...campaigns(C, 10, 12, 14)] })).toMatchObject({
    cause: "unknown",
    outages: [],
  });
});

test("a late heartbeat blames the disk only with a slow sync", () => {
  const late: Line = [
    20,
    "leader failed to send out heartbeat on time; likely from slow disk",
    { "exceeded-duration": "9s" },
  ];
  expect(explain({ n1: [a, late] }).cause).toBe("member-frozen n1");
  expect(explain({ n1: [a, [20, "slow fdatasync", { took: "9s" }], late] }).cause).toBe(
    "slow-disk n1",
  );
});

test("a slow probe is no difference of clocks, and the odd clock is the one that differs from both others", () => {
  const drift = (peer: string, by: string, rtt: string): Line => [
    30,
    "prober found high clock drift",
    { "remote-peer-id": peer, "clock-drift": by, rtt },
  ];
  expect(explain({ n1: [a, drift(B, "1.4s", "400ms")], n2: [b] }).cause).toBe("none");
  expect(
    explain({ n1: [a, drift(C, "40s", "1ms")], n2: [b, drift(C, "40s", "1ms")], n3: [c] }).cause,
  ).toBe("clock-skew n3");
});

test("the history that a member replays adds nobody, but a member that is added later counts", () => {
  const added = (second: number, id: string, n: number): Line => [
    second,
    `etcdserver/membership: added member ${id} [http://10.0.0.${n}:2380] to cluster c1`,
  ];
  const start: Line[] = [
    [0, "etcdmain: etcd Version: 3.3.15"],
    [0, "etcdserver: heartbeat = 200ms"],
    [0, `etcdserver: restarting member ${A} in cluster c1 at commit index 9`],
    added(0, A, 1),
    [1, `raft: ${A} became leader at term 2`],
    [1, "embed: ready to serve client requests"],
  ];
  const calm = explain({ n1: start }, capnslog);
  expect(calm.cause).toBe("none");
  expect(calm.records.find(({ kind }) => kind === "etcd.started")?.data).toMatchObject({
    version: "3.3.15",
    heartbeatMs: 200,
    members: ["n1"],
  });
  const grown = explain(
    { n1: [...start, added(10, B, 2), [30, "etcdserver: server is likely overloaded"]] },
    capnslog,
  );
  expect(grown.cause).toBe("member-added-not-started");
  expect(grown.sentence).toContain("10.0.0.2 was added");
  // The quorum is lost until the second member runs, which is an incident only if that takes long.
  const joinedAt = (second: number) => {
    const elected: Line[] = [
      [12, `raft: ${A} stepped down to follower since quorum is not active`],
      [second - 1, `rafthttp: peer ${B} became active`],
      [second, `raft: ${A} became leader at term 5`],
      [90, "mvcc: store.index: compact 5"],
    ];
    return explain({ n1: [...start, added(10, B, 2), ...elected] }, capnslog);
  };
  expect(joinedAt(16).cause).toBe("none");
  expect(joinedAt(60).sentence).toContain("no quorum");
});

test("a learner does not count for the quorum until raft lists it as a voter", () => {
  const [one, two] = [A, B].map((id) => BigInt(`0x${id}`));
  const lines: Line[] = [
    a,
    [10, `${A} switched to configuration voters=(${one}) learners=(${two})`],
    [10, "added member", { "added-peer-id": B, "added-peer-peer-urls": ["http://10.0.0.2:2380"] }],
    [30, "peer became active", { "peer-id": B }],
    [40, `${A} switched to configuration voters=(${one} ${two})`],
  ];
  expect(explain({ n1: lines })).toMatchObject({ cause: "none", outages: [] });
  expect(explain({ n1: [...lines, loses(50, B, "unexpected EOF")] }).outages).toEqual([null]);
});

test.each([
  [
    "mvcc/backend: cannot commit tx (write /data/member/snap/db: no space left on device)",
    "disk-full n1",
  ],
  ["etcdserver: raft save state and entries error: input/output error", "disk-error n1"],
  ["etcdserver: alarm NOSPACE raised by peer bbbb000000000002", "quota-exceeded n1"],
  ["raft: tocommit(900) is out of range [lastIndex(0)]", "data-dir-wiped n1"],
  ["raft: tocommit(900) is out of range [lastIndex(850)]", "data-corrupt n1"],
  ["etcdmain: listen tcp 10.0.0.1:2380: bind: address already in use", "port-in-use n1"],
  [
    "etcdserver: the member has been permanently removed from the cluster",
    "removed-member-restarted n1",
  ],
  [
    'embed: rejected connection from "10.0.0.2:5" (error "remote error: tls: expired certificate")',
    "tls-expired n1",
  ],
  [
    'embed: rejected connection from "10.0.0.2:5" (error "remote error: tls: bad certificate")',
    "unknown",
  ],
])("the single line %s gives %s", (line, cause) => {
  expect(explain({ n1: [[0, line]] }, capnslog).cause).toBe(cause);
});

const fatal = (second: number, error: string): Line => [
  second,
  "a message without a row",
  { level: "fatal", caller: "etcd.go:1", error },
];

/** What a member reports of a peer every five seconds. */
const probes = (peer: string, error: string, from: number, to: number): Line[] =>
  Array.from({ length: (to - from) / 5 + 1 }, (_, i) => [
    from + 5 * i,
    "prober detected unhealthy status",
    { "remote-peer-id": peer, error },
  ]);

const REFUSED = "dial tcp 10.0.0.3:2380: connect: connection refused";

test("a stop explains a downtime only until the next start", () => {
  const n1 = [a, ...probes(C, REFUSED, 15, 40)];
  const causeAfter = (...lines: Line[]) => explain({ n1, n3: [c, stops(10), ...lines] }).cause;
  const locked: Line = [22, "db file is flocked by another process, or taking too long"];
  expect(causeAfter()).toBe("stopped-from-outside n3");
  expect(causeAfter(...restarts(12, C))).toBe("unknown");
  expect(causeAfter(...restarts(12, C), fatal(12, "permission denied"))).toBe(
    "permission-denied n3",
  );
  expect(causeAfter(...restarts(12, C), locked)).toBe("data-dir-locked n3");
});

test("a member that refuses its peers has not ended", () => {
  const listens = (address: string) => {
    const n3: Line[] = [
      c,
      stops(5),
      ...restarts(6, C),
      [6, "serving peer traffic", { address }],
      follows(7, C, A, 2),
    ];
    return explain({ n1: [a, ...probes(C, REFUSED, 15, 40)], n3 });
  };
  expect(listens("127.0.0.1:2380")).toMatchObject({
    cause: "bad-configuration n3",
    basis: "inferred",
  });
  expect(listens("[::]:2380").cause).toBe("unknown");
  expect(listens("[::]:2380").sentence).not.toMatch(/ended|down/);
});

test("a name that does not resolve is no partition, and no fault while its member is away", () => {
  const error = "dial tcp: lookup n3.etcd: no such host";
  const n1: Line[] = [a, ...probes(C, error, 15, 35), [60, "request stats"]];
  expect(explain({ n1, n2: [b], n3: [c, ...campaigns(C, 12, 22, 32)] }).cause).toBe("dns-failure");
  const away = [c, stops(10), ...restarts(36, C), follows(37, C, A, 2)];
  expect(explain({ n1, n2: [b], n3: away }).cause).toBe("none");
});

test("clients that are refused again and again come before an outage that is over", () => {
  const refusals = [50, 53, 56, 59, 62].map(
    (second): Line => [
      second,
      "rejected connection on client endpoint",
      { error: "x509: certificate has expired" },
    ],
  );
  const away = (self: string): Line[] => [
    stops(5),
    ...restarts(40, self),
    follows(41, self, A, 2),
    [41, "ready to serve client requests"],
  ];
  const earlier = { n2: [b, ...away(B)], n3: [c, ...away(C)] };
  expect(explain({ n1: [a, ...refusals], ...earlier }).cause).toBe("tls-expired");
  expect(explain({ n1: [a, ...refusals.slice(0, 2)], ...earlier }).cause).toBe(
    "majority-down n2,n3",
  );
});

test("a damaged member is told to join anew only while the others show a quorum", () => {
  const damaged = fatal(10, "invalid database");
  const n1 = [a, ...probes(C, REFUSED, 15, 20)];
  expect(explain({ n1, n2: [b], n3: [c, damaged] }).next).toContain("member remove");
  for (const logs of [{ n3: [c, damaged] }, { n1, n2: [b, stops(5)], n3: [c, damaged] }]) {
    expect(explain(logs)).toMatchObject({ cause: "data-corrupt n3", basis: "seen" });
    expect(explain(logs).next).toMatch(/^keep a copy[^`]*restore a snapshot$/);
  }
});

test("a routine topic does not hide an error", () => {
  const lines = (level: string) =>
    [10, 20, 30].map((second): Line => [second, "failed to update storage version", { level }]);
  expect(explain({ n1: [a, ...lines("info")] }).cause).toBe("none");
  expect(explain({ n1: [a, ...lines("error")] }).sentence).toContain("storage version");
});

test("a peer without TLS is a fault, but a single request from its host is not", () => {
  const error = "tls: first record does not look like a TLS handshake";
  const causeAfter = (...seconds: number[]) => {
    const rejections = seconds.map(
      (second): Line => [second, "rejected connection", { "remote-addr": "n2:4000", error }],
    );
    return explain({ n1: [a, ...rejections], n2: [b] }).cause;
  };
  expect([causeAfter(10), causeAfter(10, 11, 12)]).toEqual(["none", "tls-mismatch"]);
});
