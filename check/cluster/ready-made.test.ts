import { fileURLToPath } from "node:url";
import { describe, expect, test } from "vitest";
import type { LogRecord } from "../../core/kernel/index.js";
import { importProperties, runHeader } from "../../sim/runs/index.js";
import { PropertyMonitor } from "../../sim/runs/judges/property-monitor.js";
import { type Predicate, property } from "../../sim/runs/properties/property.js";
import { NO_FAULTS } from "../../sim/scenario/index.js";
import { cluster } from "./cluster.js";
import { etcdHistory } from "./etcd-history.js";
import { exclusive, linearizable, oneLeader, unique } from "./ready-made.js";

const header = runHeader({ scenario: cluster().scenario, seed: 1, plan: NO_FAULTS });

type Fact = readonly [host: string, kind: string, data?: object];
const says = (host: string, what: string, value?: unknown): Fact => [
  host,
  "program.said",
  { what, ...(value === undefined ? {} : { value: JSON.stringify(value) }) },
];
const [A, B] = ["host-1", "host-2"];

/** What breaks when two copies start and these facts follow, one each second; null if nothing does. */
function judged(holds: Predicate, ...facts: readonly Fact[]): string | null {
  const monitor = new PropertyMonitor(header, [property("always", "it", holds)]);
  const all: Fact[] = [[A, "program.started"], [B, "program.started"], ...facts];
  for (const [seq, [host, kind, data = {}]] of all.entries()) {
    const at = seq * 1_000_000;
    monitor.record({ seq, at, host, type: "fact", kind, data, cause: null } as LogRecord);
    monitor.settle(at);
  }
  monitor.finish(all.length * 1_000_000, 0);
  return monitor.broken?.detail ?? null;
}

test("properties see all claims, but only the living copies with the claims of their process", () => {
  const seen: unknown[] = [];
  const look: Predicate = (now) => seen.push([now.said("n"), now.programs]) > 0;
  judged(look, says(A, "n", 0.5), says(B, "n", 2), [A, "program.started"], [B, "host.down"]);
  expect(seen.at(-3)).toMatchObject([{ length: 2 }, [{ name: A }, { name: B, n: 2 }]]);
  expect(seen.at(-1)).toEqual([
    [
      { who: A, what: "n", value: 0.5, seconds: 2, seq: 2 },
      { who: B, what: "n", value: 2, seconds: 3, seq: 3 },
    ],
    [{ name: A }],
  ]);
});

test("unique compares values, not the order of their fields", () => {
  const issued = unique("issued");
  expect(judged(issued, says(A, "issued", 9), says(B, "issued", "9"))).toBeNull();
  expect(judged(issued, says(A, "issued", 9), says(B, "issued", 9))).toBe("9 was issued twice");
  const twice = [says(A, "id", { a: 1, b: 2 }), says(A, "id", { b: 2, a: 1 })];
  expect(judged(unique("id"), ...twice)).toBe('id {"b":2,"a":1} was said twice');
});

test("a word that nobody says leaves its property untested", async () => {
  const quiet = cluster({ duration: "8s", faults: "none" }).always("once", unique("isued"));
  await expect(quiet.check({ seeds: 1 })).rejects.toThrow('"once" waits for say("isued")');
});

test("a leader counts unless it has resigned, ended or is paused", () => {
  const [first, second] = [says(A, "leads", true), says(B, "leads", true)];
  const pause: Fact = ["", "fault.begin", { id: 1, fault: { kind: "pause", host: 0 } }];
  const both = "host-1 and host-2 led at the same time";
  expect(judged(oneLeader(), first, second)).toBe(both);
  expect(judged(oneLeader(), first, says(A, "leads", false), second)).toBeNull();
  expect(judged(oneLeader(), first, [A, "program.ended"], second)).toBeNull();
  expect(judged(oneLeader(), first, pause, second)).toBeNull();
  expect(judged(oneLeader(), first, pause, second, ["", "fault.end", { id: 1 }])).toBe(both);
});

test("two copies may hold different locks, and a restart releases one", () => {
  const [first, second] = [says(A, "enter", "x"), says(B, "enter", "x")];
  expect(judged(exclusive(), first, second)).toBe('host-1 and host-2 held "x" at the same time');
  expect(judged(exclusive(), first, says(B, "enter", "y"))).toBeNull();
  expect(judged(exclusive(), first, says(A, "leave", "x"), second)).toBeNull();
  expect(judged(exclusive(), first, [A, "program.started"], second)).toBeNull();
});

describe("linearizable", () => {
  const write = says(A, "call", { op: "write", key: "k", value: "new" });
  const read = (value: unknown, key = "k") => [
    says(B, "call", { op: "read", key }),
    says(B, "return", { value }),
  ];

  test("names a stale read", () => {
    expect(judged(linearizable(), write, says(A, "return"), ...read(null))).toBe(
      `host-2's read of "k" returned null, which no order of the operations explains`,
    );
  });

  test("lets a write without a result take effect late, but only once and on its key", () => {
    expect(
      judged(linearizable(), write, ...read(null), ...read("new"), ...read(null, "j")),
    ).toBeNull();
    expect(judged(linearizable(), write, ...read("new"), ...read(null))).toMatch(/returned null/);
  });

  test("decides thirty writes that have all waited for the end of an outage", () => {
    const ids = Array.from({ length: 30 }, (_, id) => id);
    const writes = [
      ...ids.map((id) => says(A, "call", { op: "write", key: "k", value: id, id })),
      ...ids.map((id) => says(A, "return", { id })),
    ];
    expect(judged(linearizable(), ...writes, ...read(0))).toBeNull();
    expect(judged(linearizable(), ...writes, ...read(null))).toMatch(/returned null/);
  });

  test("finds two swaps from the same value", () => {
    const swap = (who: string) => [
      says(who, "call", { op: "cas", from: null, to: who }),
      says(who, "return", { swapped: true }),
    ];
    expect(judged(linearizable(), ...swap(A), ...swap(B))).toMatch(/^host-2's cas succeeded/);
  });

  test("refuses a result without a call", () => {
    expect(() => judged(linearizable(), says(A, "return"))).toThrow(
      /expected say\("call"\) before/,
    );
  });
});

test.each([
  [
    ["m1", "m2", "m3"],
    [true, true],
  ],
  [
    ["m1", "m2"],
    [true, false],
  ],
  [["m1"], [false, false]],
])(
  "if only %j answer, the real etcd's properties of most and all members are %j",
  async (members, expected) => {
    const module = fileURLToPath(
      new URL("../../scenarios/programs/go/etcd/properties.mjs", import.meta.url),
    );
    const { properties } = await importProperties({ module, hash: "" });
    const claims = [60, 80].flatMap((seconds) =>
      members.map((member) => ({
        who: A,
        seconds,
        value: { id: member, call: "Put", member, message: {} },
      })),
    );
    const now = { seconds: 90, hosts: [1, 2, 3], said: () => claims } as never;
    expect(
      properties.filter(({ kind }) => kind === "eventually").map(({ holds }) => holds(now)),
    ).toEqual(expected);
  },
);

describe("etcdHistory", () => {
  const ask = (id: number, call: string, message: object) =>
    says(A, "request", { id, call, message, member: "m1" });
  const answer = (id: number, revision: number, rest = {}) =>
    says(A, "response", { id, message: { header: { revision }, ...rest } });
  const kv = { key: "k", value: "one", create_revision: 2, mod_revision: 2, version: 1 };
  const put = ask(1, "Put", { key: "k", value: "one" });
  const get = ask(2, "Range", { key: "k" });
  const found = answer(2, 2, { kvs: [kv], count: 1 });

  test("a confirmed write must be read, and one that failed may be", () => {
    const failed = says(A, "response", { id: 1, error: "etcdserver: request timed out" });
    expect(judged(etcdHistory(), put, answer(1, 2), get, found)).toBeNull();
    expect(judged(etcdHistory(), put, failed, get, found)).toBeNull();
    expect(judged(etcdHistory(), put, failed, get, answer(2, 1))).toBeNull();
    expect(judged(etcdHistory(), put, answer(1, 2), get, answer(2, 1))).toContain(
      "at m1 returned nothing at revision 1",
    );
  });

  test("a watch sends nothing from before its start", () => {
    const watching = (start_revision: number) =>
      judged(
        etcdHistory(),
        put,
        answer(1, 2),
        ask(3, "Watch", { create_request: { key: "k", start_revision } }),
        answer(3, 2, { created: true }),
        answer(3, 2, { events: [{ kv }] }),
      );
    expect(watching(2)).toBeNull();
    expect(watching(5)).toContain("watch 3 of host-1 at m1");
  });

  test.each(["k", "j"])(
    "a watch is not judged by a guess about an unseen write, here of %s",
    (key) => {
      const writes = [
        ask(1, "Put", { key: "k", value: "k" }),
        ask(2, "Put", { key: "j", value: "j" }),
      ];
      const last = {
        ...kv,
        mod_revision: 3,
        ...(key === "k" ? { version: 2 } : { create_revision: 3 }),
      };
      const watch = ask(4, "Watch", { create_request: { key: "k", start_revision: 3 } });
      const seen = [
        ask(3, "Put", { key: "k", value: "one" }),
        answer(3, 3),
        watch,
        answer(4, 3, { events: [{ kv: last }] }),
      ];
      expect(
        judged(etcdHistory(), ...writes, ...seen, says(A, "waits"), answer(key === "k" ? 1 : 2, 2)),
      ).toBeNull();
    },
  );

  test("a lost reply does not hide a watch that goes back in time", () => {
    const event = (value: string, revision: number) => ({
      kv: { ...kv, value, create_revision: 3, mod_revision: revision, version: revision - 2 },
    });
    const history = [
      ask(0, "Put", { key: "other", value: "unanswered" }),
      put,
      answer(1, 3),
      ask(2, "Put", { key: "k", value: "two" }),
      answer(2, 4),
      ask(3, "Watch", { create_request: { key: "k", start_revision: 3 } }),
      answer(3, 4, { events: [event("one", 3), event("two", 4)] }),
    ];
    expect(judged(etcdHistory(), ...history)).toBeNull();
    expect(
      judged(etcdHistory(), ...history, answer(3, 4, { events: [event("one", 3)] })),
    ).toContain("watch 3");
  });

  test("a key lasts as long as its lease", () => {
    const goneWith = (TTL: number) =>
      judged(
        etcdHistory(),
        ask(0, "LeaseGrant", { TTL }),
        answer(0, 1, { ID: 7, TTL }),
        ask(1, "Put", { key: "k", value: "one", lease: 7 }),
        answer(1, 2),
        get,
        answer(2, 3),
      );
    expect(goneWith(3)).toBeNull();
    expect(goneWith(60)).toContain("returned nothing");
  });

  test.each([
    [[put, put], "a value that no other request puts"],
    [[found], 'say("request") before it'],
    [[ask(1, "Defragment", {})], "a call among Range"],
    [[ask(1, "Range", { key: "k", keys_only: true })], "no keys_only"],
  ])("what it cannot judge is a mistake of the claims: %#", (facts, text) => {
    expect(() => judged(etcdHistory(), ...facts)).toThrow(text);
  });
});
