import { expect, test } from "vitest";
import { type LogRecord, SECOND } from "../../core/kernel/index.js";
import { Lives } from "./lives.js";
import { type ClientScript, scriptedClient } from "./testing/scripted.js";

type Fact = readonly [host: string, kind: string, data?: object];

interface Script extends ClientScript {
  /** When the facts happen, and how long ago that is, in seconds. */
  readonly at?: number;
  readonly age?: number;
  /** The hosts that have opened a port, and those that have dialled one in vain. */
  readonly listening?: readonly string[];
  readonly dialling?: readonly string[];
}

function livesAfter(
  facts: readonly Fact[],
  { at = 8, age = 4, listening = [], dialling = [], ...script }: Script = {},
) {
  const { client, run } = scriptedClient(script);
  Object.assign(client.network, {
    openedPorts: listening.map((host) => ({ host, port: 80 })),
    vainPortsOf: (host: string) => (dialling.includes(host) ? [5432] : []),
  });
  const lives = new Lives(client);
  run.at = at * SECOND;
  for (const [host, kind, data = {}] of facts)
    lives.fact({ host, kind, data, at: run.at } as LogRecord);
  run.at += age * SECOND;
  return lives;
}

const starts = (host = "web"): Fact => [host, "program.started", { module: `${host}.js` }];
const exits = (code: number, host = "web"): Fact => [
  host,
  "program.ended",
  { reason: "exit", code },
];
const prints = (text: string, host = "web"): Fact => [host, "program.printed", { text }];
const times = (count: number, ...facts: Fact[]): Fact[] => Array(count).fill(facts).flat();
const fails = (count: number, host = "web") => times(count, starts(host), exits(1, host));
const failsWith = (...lines: string[]) =>
  lines.flatMap((line) => [starts(), prints(line), exits(1)]);
const KILLED: Fact = ["web", "program.ended", { reason: "killed", signal: "SIGKILL" }];
const MIGRATES: Fact = ["web", "program.step", { module: "migrate" }];
const HELD: Fact = ["web", "program.held", { dependency: "db", goal: "started" }];
const procfile = { hosts: ["web", "db"], dependencies: ["db"] };
const WITH_DB: Script = { scenario: { procfile } };
const DOWN = /^web does not stay up/;

test.each<[string, Fact[], Script, RegExp | null]>([
  ["is up after 4 s", [starts()], {}, null],
  ["is not up before that", [starts()], { age: 3.9 }, DOWN],
  ["is not up after a failure", fails(1), {}, DOWN],
  ["is up after a restart", [...fails(1), starts()], {}, null],
  ["may be a job that completes", [starts(), exits(0)], {}, null],
  [
    "may be excused by its host",
    [...fails(1), HELD],
    { scenario: { allowUntested: ["web"] } },
    null,
  ],
  ["may be excused by its module", fails(1), { scenario: { allowUntested: ["web.js"] } }, null],
  ["must have started", [starts()], WITH_DB, /^db has not started/],
  [
    "need not start if it is excused",
    [starts()],
    { scenario: { procfile, allowUntested: ["db"] } },
    null,
  ],
  [
    "must not wait for another",
    [starts(), HELD],
    {},
    /^web cannot start, because db has not started/,
  ],
  ["is up after its release", [starts(), HELD, ["web", "program.released"]], {}, null],
  [
    "must get past its steps",
    [starts(), MIGRATES],
    { listening: ["db"] },
    /^web does not get past migrate/,
  ],
  ["may listen in a step", [starts(), MIGRATES], { listening: ["web"] }, null],
  [
    "is past its steps at the last one",
    [starts(), MIGRATES, ["web", "program.step", { module: "serve", isLast: true }]],
    {},
    null,
  ],
])("a server %s", (_, facts, script, problem) => {
  expect(livesAfter(facts, script).problem).toEqual(problem && expect.stringMatching(problem));
});

test.each<[string, boolean, Fact[], Script]>([
  ["no start", false, [], { servers: [] }],
  ["two equal failures", false, fails(2), { servers: [] }],
  ["three equal failures", true, fails(3), {}],
  ["failures that differ in numbers", true, failsWith("pid 1", "pid 2", "pid 3"), {}],
  ["different failures", false, failsWith("one", "two", "two"), {}],
  [
    "different failures without an open port",
    true,
    failsWith("one", "two", "two"),
    { servers: [] },
  ],
  ["failures and a start that lasts", false, [...fails(3), starts()], {}],
  [
    "failures around a success",
    false,
    [...fails(2), starts(), exits(0), ...fails(2)],
    { servers: [] },
  ],
  ["failures beside a running peer", false, [starts("peer"), ...fails(3)], { servers: [] }],
  ["failures beside a completed job", true, [starts("job"), exits(0, "job"), ...fails(3)], {}],
  [
    "failed migrations beside a running peer",
    true,
    [starts("peer"), ...times(3, starts(), MIGRATES, exits(1))],
    {},
  ],
  ["failures before the database starts", false, fails(3), { ...WITH_DB, servers: [] }],
  ["failures before the database listens", false, [starts("db"), ...fails(3)], WITH_DB],
  [
    "failures while the database warms up",
    false,
    [starts("db"), ...fails(3)],
    { ...WITH_DB, listening: ["db"], at: 7.9 },
  ],
  [
    "failures with a warm database",
    true,
    [starts("db"), ...fails(3)],
    { ...WITH_DB, listening: ["db"] },
  ],
  [
    "early failures with a supplied database",
    true,
    [starts("db"), ...fails(3)],
    { scenario: { procfile: { ...procfile, supplied: ["db"] } }, listening: ["db"], at: 1 },
  ],
  ["three kills", true, times(3, starts(), KILLED), {}],
  [
    "three kills by trials",
    false,
    times(3, starts(), KILLED),
    { workload: { trial: "start" }, servers: [] },
  ],
])("after %s, waiting is hopeless: %s", (_, isHopeless, facts, script) => {
  expect(livesAfter(facts, script).isHopeless).toBe(isHopeless);
});

test.each<[string, Fact[], isRunning: boolean, isDone: boolean]>([
  ["has not started", [], false, false],
  ["runs", [starts()], true, false],
  ["has failed", fails(1), false, false],
  ["has completed", [...fails(1), starts(), exits(0)], false, true],
])("a host that %s is known as such", (_, facts, isRunning, isDone) => {
  const lives = livesAfter(facts);
  expect([lives.isRunning("web"), lives.isDone("web")]).toEqual([isRunning, isDone]);
});

test("only a dependency that has failed three times and is not up again is stuck", () => {
  const stuckAfter = (facts: Fact[]) => livesAfter(facts, WITH_DB).stuckDependency;
  expect(stuckAfter(fails(3, "db"))).toMatch(/^the dependency db .* status 1$/);
  for (const facts of [fails(2, "db"), fails(3), [...fails(3, "db"), starts("db")]])
    expect(stuckAfter(facts)).toBeUndefined();
});

test.each<[Script, boolean]>([
  [{ age: 7.9 }, true],
  [{ age: 8 }, false],
  [{ age: 0.9, listening: ["db"] }, true],
  [{ age: 1, listening: ["db"] }, false],
  [{ age: 0.9, listening: ["db"], dialling: ["web"] }, false],
])("with %j, a port may still be opened: %s", (script, mayOpen) => {
  expect(livesAfter([starts(), starts("db")], { ...WITH_DB, ...script }).mayOpenPort).toBe(mayOpen);
});

test("the aftermath has what the user's own servers did by themselves since the latest fault", () => {
  const aftermathOf = (facts: Fact[]) => livesAfter(facts, WITH_DB).aftermath;
  const failure = failsWith("Error: gone");
  expect(aftermathOf([...failure, starts(), exits(2)])).toEqual({
    complaint: 'web printed "Error: gone"',
    exit: 'web ended by itself, with status 1 after "Error: gone"',
  });
  expect(aftermathOf([...failure, ["", "fault.begin", { fault: {} }]])).toEqual({});
  expect(aftermathOf([starts(), KILLED, starts(), exits(0), ...fails(1, "db")])).toEqual({});
});

test("the evidence has the ports, the health, and the last words of each host", () => {
  const refusal = 'FATAL:  role "app" does not exist';
  const unhealthy: Fact = ["db", "program.health", { status: "unhealthy" }];
  const facts = [
    ...fails(1),
    starts("db"),
    prints(refusal, "db"),
    prints("waiting", "db"),
    unhealthy,
  ];
  const lives = livesAfter(facts, { ...WITH_DB, listening: ["db"], dialling: ["web"] });
  expect(lives.evidence).toEqual([
    "open ports: db:80",
    "db is unhealthy: its test printed nothing",
    'db last printed "waiting"',
    `  its error: "${refusal}"`,
    "web ended with status 1",
    "web dialled port 5432, which no server has opened",
  ]);
  expect([lives.ownEvidence, lives.vainPorts, lives.refusal]).toEqual([
    ["web ended with status 1"],
    [5432],
    refusal,
  ]);
});

const begins = (kind: string): Fact => ["", "fault.begin", { fault: { kind, host: 0 } }];

test.each<[string, Fact[], boolean]>([
  ["gives up with the status 0", [starts(), begins("kill-process"), exits(0)], true],
  ["fails when it is told to stop", [starts(), begins("restart-engine"), exits(1)], false],
  [
    "fails after its next start",
    [starts(), begins("stop-unit"), exits(0), starts(), exits(1)],
    true,
  ],
  [
    "completes as it did before the fault",
    [starts(), exits(0), starts(), begins("crash"), exits(0)],
    false,
  ],
])("the aftermath of a server that %s", (_, facts, isOwn) => {
  const { exit } = livesAfter(facts, { simulation: { name: () => "web" } }).aftermath;
  expect(exit !== undefined).toBe(isOwn);
});

test("a container that Docker leaves down is the cause of an outage that needs it", () => {
  const left: Fact = ["web", "program.left-down", { after: "exit", policy: "on-failure:3" }];
  const lives = livesAfter([starts(), exits(1), left]);
  expect(lives.whyDown(["db"])).toBeUndefined();
  expect(lives.whyDown(["web"])?.text).toBe(
    "web exited with status 1, and is not restarted, because it has restart: on-failure:3",
  );
  expect(livesAfter([starts(), exits(1), left, starts()]).leftDown).toBeUndefined();
});
