import { expect, test } from "vitest";
import { pointOf } from "../../../client/testing/points.js";
import {
  boundOfLoops,
  boundsOf,
  heldInSqlite,
  planTrials,
  restartsProcess,
  type Trial,
  tellingFileCalls,
  unseenSqlite,
} from "./kinds.js";
import type { Learned } from "./learn.js";
import type { Point } from "./wire.js";

const statement = (text: string, fields = {}) => [
  pointOf("request", text, fields),
  pointOf("reply", text, fields),
];
const TRANSACTION = [
  ...statement("SELECT"),
  ...statement("INSERT", { isUncommitted: true }),
  ...statement("COMMIT"),
];
const WITH_TWIN = { serials: new Map([["B", {}]]) };
const WORKER = { caller: { host: "worker" } };
const HELD = ["request INSERT", "request COMMIT", "reply COMMIT"];
const TWELVE = Array.from({ length: 12 }, (_, i) => i + 1);
const everySecond = (name: string) => [2, 4, 6, 8, 10, 12].map((number) => `${name} ${number}`);

function planOf(...steps: object[]): Trial[] {
  const usuals = steps.map((step) => ({
    points: TRANSACTION,
    viewPoints: [],
    isLate: false,
    serials: new Map(),
    hastySerials: new Map(),
    ...step,
  }));
  return planTrials({ usuals } as unknown as Learned, ["web"]);
}

const kindOf = ({ kind }: Trial) =>
  kind.holdsView ? `held view, ${kind.rival}` : (kind.fault ?? kind.rival);

test.each<[kind: string, rule: string, step: object, points: string[]]>([
  ["nothing", "is not tried if the work ends with the reply", {}, []],
  ["nothing", "delays late work where races do", { isLate: true }, HELD],
  ["twin", "needs a value", {}, []],
  ["twin", "overtakes each write and the last reply", WITH_TWIN, [...HELD, "at once"]],
  ["repeat", "overtakes each write and the last reply", {}, [...HELD, "at once"]],
  ["views", "are read before each write and the last reply", {}, HELD],
  [
    "held view, repeat",
    "holds only replies",
    { viewPoints: statement("SELECT") },
    ["reply SELECT"],
  ],
  [
    "held view, repeat",
    "holds at most six",
    { viewPoints: TWELVE.flatMap((n) => statement(`SELECT ${n}`)) },
    everySecond("reply SELECT"),
  ],
  [
    "reset",
    "precedes each statement and follows each write",
    {},
    ["request SELECT", "request INSERT", "reply INSERT", "request COMMIT", "reply COMMIT"],
  ],
  [
    "reset",
    "strikes two rounds of a loop",
    { points: TWELVE.map((visit) => pointOf("request", `SELECT ${visit}`, { visit })) },
    ["request SELECT 1", "request SELECT 2"],
  ],
  ["views", "are not read at a file call", { points: [pointOf("file call", "fsync a")] }, []],
  ["resets", "strike the first write", {}, ["request INSERT"]],
  ["silence", "spares databases", {}, []],
  [
    "silence",
    "follows a write over HTTP",
    { points: ["SELECT", "POST"].flatMap((text) => statement(text, { isHttp: true })) },
    ["reply POST"],
  ],
  [
    "SIGTERM",
    "meets the first reply to each host",
    { points: [...TRANSACTION, ...statement("UPDATE", WORKER)] },
    ["reply SELECT", "reply UPDATE"],
  ],
  ["SIGKILL", "follows each committed write", {}, ["reply COMMIT"]],
  [
    "SIGKILL",
    "follows at most six writes",
    { points: TWELVE.flatMap((n) => statement(`SET ${n}`)) },
    everySecond("reply SET"),
  ],
  [
    "SIGKILL",
    "meets at most six file calls",
    { points: TWELVE.map((n) => pointOf("file call", `fsync ${n}`)) },
    everySecond("file call fsync"),
  ],
  [
    "SIGKILL",
    "spares a host that only answers",
    { points: [pointOf("file call", "fsync a", WORKER)] },
    [],
  ],
  [
    "SIGKILL",
    "strikes a host that sends statements",
    { points: [...statement("SELECT", WORKER), pointOf("file call", "fsync a", WORKER)] },
    ["file call fsync a"],
  ],
])("%j %s", (kind, _, step, points) => {
  const trials = planOf(step).filter((trial) => kindOf(trial) === kind);
  expect(trials.map(({ point }) => point?.name ?? "at once")).toEqual(points);
});

test("trials are numbered kind by kind over all steps, and those that restart a process come last", () => {
  const points = statement("POST", { isHttp: true });
  const step = { ...WITH_TWIN, isLate: true, points, viewPoints: points };
  const trials = planOf(step, step);
  const kinds = [
    "nothing",
    "twin",
    "repeat",
    "views",
    "held view, repeat",
    "reset",
    "resets",
    "silence",
    "SIGTERM",
    "SIGKILL",
  ];
  expect([...new Set(trials.map((trial) => `${kindOf(trial)} ${trial.step}`))]).toEqual(
    kinds.flatMap((kind) => [`${kind} 0`, `${kind} 1`]),
  );
  expect(trials.map(({ number }) => number)).toEqual(trials.map((_, i) => i + 1));
  expect(trials.filter(({ kind }) => restartsProcess(kind))).toEqual(trials.slice(-4));
});

test.each([
  [
    ["write", "fsync", "unlink", "rename", "ftruncate"],
    ["unlink", "rename", "ftruncate"],
  ],
  [
    ["write", "fsync", "fdatasync"],
    ["fsync", "fdatasync"],
  ],
  [["write"], ["write"]],
  [[], []],
])("of the file calls %j, kills strike %j", (calls, struck) => {
  const points = [...TRANSACTION, ...calls.map((text) => pointOf("file call", text))];
  expect(tellingFileCalls(points).map((point) => point.statement.text)).toEqual(struck);
});

test.each<[object, string[]]>([
  [{}, []],
  [{ points: statement("SELECT", { visit: 2 }) }, []],
  [
    { points: statement("SELECT", { visit: 3 }) },
    ["a statement that repeats was struck only in its first 2 rounds"],
  ],
  [
    { points: TWELVE.flatMap((n) => statement(`INSERT ${n}`)) },
    ["only 6 of 12 committed writes got a kill"],
  ],
  [
    { points: TWELVE.map((n) => pointOf("file call", `fsync ${n}`)) },
    ["only 6 of 12 file calls got a kill"],
  ],
  [
    { viewPoints: TWELVE.flatMap((n) => statement(`SELECT ${n}`)) },
    ["only 6 of 12 statements of the views were overtaken"],
  ],
])("a limit is named if it leaves out a point: %#", (step, bounds) => {
  const usuals = [{ points: TRANSACTION, viewPoints: [], ...step }];
  expect(boundsOf({ usuals } as unknown as Learned, ["web"])).toEqual(bounds);
});

const HELPERS = { threads: {} };
const BEGIN = pointOf("transaction", "BEGIN");

test.each<[rule: string, points: Point[], held: string[]]>([
  ["a thread is held before its transaction", [pointOf("sqlite", "SELECT"), BEGIN], ["BEGIN"]],
  [
    "helpers are held after a read",
    [pointOf("sqlite", "SELECT", HELPERS), BEGIN],
    ["SELECT", "BEGIN"],
  ],
  [
    "a read after the last transaction is not held",
    [BEGIN, pointOf("sqlite", "SELECT", HELPERS)],
    ["BEGIN"],
  ],
  [
    "nothing is held within a transaction",
    [BEGIN, pointOf("sqlite", "UPDATE", { ...HELPERS, isUncommitted: true }), BEGIN],
    ["BEGIN", "BEGIN"],
  ],
])("in SQLite, %s", (_, points, held) => {
  expect(heldInSqlite({ points }).map(({ statement }) => statement.text)).toEqual(held);
});

test("of many transactions that begin alike, eight are held, and the report says so", () => {
  const points = TWELVE.map((visit) => pointOf("transaction", "BEGIN", { visit }));
  expect(heldInSqlite({ points })).toHaveLength(8);
  expect(boundOfLoops(points)).toEqual([expect.stringContaining("only the first 8 transactions")]);
});

test("races are named as untested if a host has a journal, but shows no statement of SQLite", () => {
  const commit = pointOf("file call", "unlink app.db-journal");
  expect(unseenSqlite([commit])).toEqual([
    expect.stringMatching(/^races were not tested, because web/),
  ]);
  expect(unseenSqlite([pointOf("transaction", "BEGIN", WORKER), commit])).toHaveLength(1);
  expect(unseenSqlite([BEGIN, commit])).toEqual([]);
  expect(unseenSqlite([pointOf("file call", "fsync app.db")])).toEqual([]);
});
