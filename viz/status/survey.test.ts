import { expect, test } from "vitest";
import { type HostReading, type HostStatus, survey } from "../../core/operate/status/index.js";
import { idle, member, STAGED, silent, slot } from "../../core/operate/status/testing/statuses.js";
import { formatSurvey } from "./index.js";

const LOCKSMITH = { name: "locksmithd", state: "active", reboots: true, askedAgo: null };
const locked = (...holders: string[]): Partial<HostStatus> => ({
  agents: [{ ...LOCKSMITH, strategy: "etcd-lock" }],
  lock: { kind: "locksmith", group: "", max: 1, holders, revision: 1 },
});

const kinds = (...readings: HostReading[]) => survey(readings).warnings.map(({ kind }) => kind);

test("the answer comes first, and each host that waits says why", () => {
  const readings = [
    idle("h1", { ...member("leader"), ...locked("id-h3"), ...STAGED }),
    idle("h2", { ...member("follower", { id: "b" }), ...locked("id-h3") }),
    silent("h3"),
  ];
  expect(formatSurvey(survey(readings))).toMatchInlineSnapshot(`
    "3 hosts: 2 on os 1. 1 is silent, 1 waits for a reboot. 2 warnings.
    etcd: 2 of 3 members answer, h1 leads, quorum can spare none.
    locksmith's lock: held by id-h3; room for 1.

    Silent
    - h3: no reply.

    Warnings
    - etcd may lose its quorum with the next reboot of a member: 2 of 3 members
      answer.
    - locksmith's lock is held by id-h3, which is none of the hosts that answered.
      If it is gone: locksmithctl unlock id-h3.

    HOST  VERSION  OTHER SLOT  AGENT       ETCD      STATE
    h1    1        2 next      locksmithd  leader    waiting
        needs a reboot into 2; the reboot lock is held by id-h3
    h2    1        0 good      locksmithd  follower  idle
    "
  `);
});

test.each<[Partial<HostStatus>, string]>([
  [{}, "no agent reboots it"],
  [locked("id-h"), "it holds the reboot lock"],
  [locked(), "locksmithd reboots it at its next attempt"],
  [{ agents: [{ ...LOCKSMITH, strategy: "etcd-lock" }] }, "the reboot lock cannot be read"],
  [
    { agents: [{ ...LOCKSMITH, window: "Thu 23:00 for 1h" }] },
    "only in its window, Thu 23:00 for 1h",
  ],
  [
    { agents: [{ ...LOCKSMITH, reboots: false, trouble: "it is stopped" }] },
    "locksmithd: it is stopped",
  ],
])("a host with a staged release waits: %#", (more, why) => {
  expect(survey([idle("h", { ...STAGED, ...more })]).hosts[0]?.why).toContain(why);
});

test("what hurts later is a warning, but not while it is usual", () => {
  const trying = { slots: [slot("A", "1", { isBooted: true, state: "trying" })] };
  expect(kinds(idle("h", trying))).toEqual(["never-marked-good"]);
  expect(kinds(idle("h", { ...trying, ...locked("id-h"), uptime: 1 }))).toEqual([]);
  expect(kinds(idle("h", locked("id-h")))).toEqual(["lock-not-released"]);
  expect(kinds(idle("h", locked("id-gone")))).toEqual(["lock-holder-gone"]);
  expect(kinds(idle("a"), idle("b", { machineId: "id-a" }))).toEqual(["same-machine-id"]);
  const slots = [
    slot("A", "1", { isBooted: true, isNext: true }),
    slot("B", "10", { state: "bad" }),
  ];
  expect(kinds(idle("h", { slots }))).toEqual(["fell-back"]);
});

test("members that were not asked don't count as failed", () => {
  const [a, b] = [idle("a", member("leader")), idle("b", member("follower", { id: "b" }))];
  expect(kinds(a, b)).toEqual([]);
  expect(kinds(a, b, silent("c"))).toEqual(["no-margin"]);
  expect(kinds(idle("a", member("no-leader")), silent("b"), silent("c"))).toEqual(["no-quorum"]);
});

test("unknown is never ok", () => {
  expect(survey([idle("a")]).verdict).toBe("ok");
  expect(survey([idle("a"), silent("b")]).verdict).toBe("unknown");
  const unread = survey([idle("a", { slots: [], unread: { slots: "needs root" } })]);
  expect([unread.verdict, unread.hosts[0]?.state]).toEqual(["unknown", "unknown"]);
});

test("500 hosts fit on a screen, and the silent ones are named", () => {
  const readings = Array.from({ length: 500 }, (_, i) => {
    const name = `worker-${i + 1}.eu-central-1.compute.internal`;
    return i % 100 === 7 ? silent(name) : idle(name, i < 40 ? STAGED : {});
  });
  const text = formatSurvey(survey(readings));
  expect(text.split("\n").length).toBeLessThan(24);
  expect(text.split("\n").filter(({ length }) => length > 80)).toEqual([]);
  for (const { name, status } of readings) if (status === null) expect(text).toContain(name);
});

test("what a host says cannot control the terminal", () => {
  const text = formatSurvey(
    survey([idle("h", { version: "\u001b[2J", installError: "\u009b1m" })]),
  );
  expect(text.replaceAll("\n", "")).not.toMatch(/\p{Cc}/u);
});

const cluster = (h3: Parameters<typeof member>[1]) => [
  idle("h1", member("leader", { id: "1" })),
  idle("h2", member("follower", { id: "2" })),
  idle("h3", member("follower", { id: "3", ...h3 })),
];

test.each([
  [{}, "etcd: 3 of 3 members answer, h1 leads, quorum can spare 1.", []],
  [
    { trouble: "behind" },
    "h3 cannot read, h1 leads, quorum can spare none.",
    ["no-margin", "member-trouble"],
  ],
  [{ role: "no-leader" }, "h1 leads, quorum can spare none.", ["no-margin"]],
  [{ alarms: ["NOSPACE"] }, "h1 leads, alarm NOSPACE, quorum can spare none.", ["alarm"]],
] as const)("a third member with %j: %s", (h3, text, warnings) => {
  expect(formatSurvey(survey(cluster(h3)))).toContain(text);
  expect(kinds(...cluster(h3))).toEqual(warnings);
});

test("a host that is listed under two names is one member", () => {
  const alias = { ...member("leader", { id: "1" }), machineId: "id-h1", bootId: "boot-h1" };
  const { clusters, warnings } = survey([...cluster({}), idle("10.0.0.1", alias)]);
  expect(clusters).toMatchObject([{ answering: ["h1", "h2", "h3"], margin: 1 }]);
  expect(warnings).toMatchObject([{ kind: "same-host", hosts: ["h1", "10.0.0.1"] }]);
});

const OPEN = { version: "2", phase: "installed", hasRebooted: false, failure: null };
const ended = (cause: string) => ({
  ...OPEN,
  phase: "failed",
  failure: { cause, detail: "no etcd" },
});
const claim = (isAlive: boolean) => ({ driver: "me", isAlive });
const spare = (more: object) => [
  slot("A", "1", { isBooted: true, isNext: true }),
  slot("B", "2", { state: "bad", ...more }),
];

test.each<[string, Partial<HostStatus>, string, number]>([
  [
    "updating",
    { rollout: { update: OPEN, claim: claim(true) } },
    "the rollout of 2 is running, and is before the reboot",
    0,
  ],
  [
    "interrupted",
    { rollout: { update: OPEN, claim: claim(false) } },
    "the rollout of 2 was interrupted before the reboot",
    2,
  ],
  [
    "interrupted",
    { slots: spare({ isUntried: true }) },
    "2 was installed and withdrawn, and has never been booted",
    0,
  ],
  ["failed", { slots: spare({}) }, "it went back from 2", 0],
  [
    "failed",
    { rollout: { update: { ...ended("unhealthy"), cordoned: "n" } } },
    "the rollout of 2 failed: no etcd",
    2,
  ],
  ["idle", { rollout: { update: ended("unhealthy") }, version: "3" }, "", 0],
  [
    "failed",
    { rollout: { update: ended("failed-late") }, version: "12", slots: [] },
    "the rollout of 2 failed: no etcd",
    1,
  ],
  [
    "idle",
    { rollout: { update: ended("taken-back") }, slots: spare({}) },
    "the rollout of 2 was taken back",
    0,
  ],
])("what a rollout has left: %s %#", (state, status, why, leftovers) => {
  expect(survey([idle("h", status)]).hosts).toMatchObject([{ state, why }]);
  expect(kinds(idle("h", status)).filter((kind) => kind === "rollout-left")).toHaveLength(
    leftovers,
  );
});

test.each([
  [{}, "unused"],
  [{ version: "2" }, "2 bad"],
  [{ hasFailed: true }, "bad"],
  [{ isUntried: true }, "bad"],
] as const)("a slot that cannot boot, with %o, is shown as %s", (signs, word) => {
  const other = { name: "b", version: null, isBooted: false, isNext: false, state: "bad" } as const;
  const booted = { name: "a", version: "1", isBooted: true, isNext: true, state: "good" } as const;
  const reading = idle("h", { slots: [booted, { ...other, ...signs }] });
  expect(formatSurvey(survey([reading]))).toMatch(new RegExp(`^h +1 +${word} `, "m"));
});
