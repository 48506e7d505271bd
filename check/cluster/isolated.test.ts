import { expect, test } from "vitest";
import { defineDaemon } from "../../core/host/index.js";
import type { Predicate } from "../../sim/runs/index.js";
import { cluster, isolated } from "./index.js";

type Claim = readonly [what: string, value: unknown];

/** Checks a daemon that makes these claims at its start. */
function check(claims: readonly Claim[], level: Parameters<typeof isolated>[0] = "serializable") {
  const speaker = defineDaemon<object>({
    program: "speaker",
    create: () => ({}),
    step(_state, stimulus, _now, { facts }) {
      if (stimulus.kind === "start")
        for (const [kind, value] of claims) facts.push({ kind, value });
    },
  });
  return cluster({ etcd: false, faults: {} })
    .daemon(speaker, { copies: 1 })
    .always("isolated", isolated(level))
    .check({ seeds: 2, tested: true });
}

const begin = (id: number, read: string, written: string): Claim => [
  "begin",
  {
    id,
    steps: [
      { op: "read", key: read },
      { op: "append", key: written, value: id },
    ],
  },
];
const end = (id: number, list: unknown = []): Claim => [
  "end",
  { id, outcome: "committed", lists: [list] },
];
const SKEW = [begin(1, "x", "y"), begin(2, "y", "x"), end(1), end(2)];

test("the transactions that a daemon says are judged", async () => {
  await expect(check(SKEW)).rejects.toThrow(/a write skew \(G2-item\): T\d did not see/);
  const { properties } = await check(SKEW, "snapshot-isolation");
  expect(properties[0]?.judged).toBe(2);
});

test("the last transactions of a long history are judged at the end of the run", () => {
  const serial = [11, 12, 13, 14, 15, 16, 17, 18, 19].flatMap((id) => [
    begin(id, "a", "b"),
    end(id),
  ]);
  const said = [...serial, ...SKEW].map(([what, value], seq) => ({ who: "app", what, value, seq }));
  const after = (count: number) =>
    ({ said: (word: string) => said.slice(0, count).filter(({ what }) => what === word) }) as never;
  const holds = isolated("serializable") as Predicate & { atEnd: Predicate };
  expect([holds(after(serial.length)), holds(after(said.length))]).toEqual([true, true]);
  expect(() => holds.atEnd(after(said.length))).toThrow(/write skew/);
});

test("transactions that never overlap give no verdict", async () => {
  await expect(
    check([begin(1, "x", "y"), end(1), begin(2, "y", "x"), end(2, [1])]),
  ).rejects.toThrow(/no committed transactions that overlap on a list/);
});

test.each<[Claim[], RegExp]>([
  [[["begin", { id: 1, steps: [{ op: "put" }] }], end(1)], /expected steps such as/],
  [[begin(1, "x", "y"), end(2)], /a beginning before it/],
  [[begin(1, "x", "y"), end(1, null)], /lists\[0\]/],
  [[begin(1, "x", "y"), ["end", { id: 1, outcome: "ok" }]], /"committed" or "aborted"/],
  [[begin(1, "x", "y"), end(1), begin(1, "x", "y"), end(1)], /use unique values/],
])("an unfit claim is a mistake of the test, and no anomaly (%#)", async (claims, message) => {
  await expect(check(claims)).rejects.toThrow(message);
});

test("repeatable read is refused with the levels that it may mean", () => {
  expect(() => isolated("repeatable-read" as never)).toThrow(/PostgreSQL promises snapshot-iso/);
});
