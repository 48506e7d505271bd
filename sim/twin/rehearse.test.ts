import { expect, test } from "vitest";
import { DAY, HOUR, hashState, SECOND } from "../../core/kernel/index.js";
import { type Claim, DEFAULT_DRIVER_POLICY, type Note } from "../../core/operate/rollout/index.js";
import type { HostStatus } from "../../core/operate/status/index.js";
import type { ForecastBand } from "../../core/operate/update-server/index.js";
import { bandOf } from "./band.js";
import { durationsOfRollout } from "./durations.js";
import { rehearse } from "./rehearse.js";
import { configFor, looksOf, raucHost } from "./testing.js";

const given = (low: number, high: number) =>
  ({ low: low * SECOND, high: high * SECOND, source: "given" }) as const;

const durations = { install: given(1, 2), reboot: given(2, 4), health: given(0, 1) };
const QUICK = { seeds: 3, budgetMs: Infinity, durations };
const policy = { ...DEFAULT_DRIVER_POLICY, healthyWithin: 10 * SECOND, silentAfter: 30 * SECOND };

/** Hosts without etcd, which are cheap to simulate. */
const plain = (changes: Partial<HostStatus> = {}) =>
  looksOf([4, 5].map((n) => raucHost(n, changes)));

test("a rehearsal says how a rollout goes, and where each bad release stops", () => {
  const looks = looksOf([1, 2, 3].map((n) => raucHost(n)));
  const { cases, lines } = rehearse(looks, configFor(looks, { policy }), QUICK);
  expect(lines[0]).toMatch(
    /^3 hosts in \d+ to \d+ s, leader last\. Quorum holds in 3 of 3 runs, and in \d of 3 if one more host fails\.$/,
  );
  expect(lines[1]).toMatch(
    /^A release that doesn't boot stops after 1 host, which runs its old slot/,
  );
  expect(lines.at(-1)).toBe("Assumed: command 50 to 500 ms.");
  const endings = cases
    .slice(1, 5)
    .map((each) => each.endings.map((e) => `${e.cause} ${e.fate} ${e.runs}`));
  expect(endings).toEqual([
    ["fell-back old-slot 3"],
    ["unhealthy old-slot 3"],
    ["install-failed old-slot 3"],
    ["install-interrupted old-slot 3"],
  ]);
  expect(cases.flatMap(({ violations }) => violations)).toEqual([]);
});

test("a host that cannot fall back stays down", () => {
  const slots = [
    { name: "sha256:1", version: "1", isBooted: true, isNext: true, state: "good" },
  ] as const;
  const looks = plain({ system: "bootc", slots });
  const { cases } = rehearse(looks, configFor(looks, { policy }), QUICK);
  expect(cases[1]?.endings).toMatchObject([{ cause: "silent", fate: "down", runs: 3 }]);
});

test("hosts without slots are rebooted if they need it", () => {
  const debian = { system: "packages", slots: [] } as const;
  const looks = looksOf([raucHost(4, debian), raucHost(5, { ...debian, needsReboot: true })]);
  const { cases } = rehearse(looks, configFor(looks, { policy, version: "" }), QUICK);
  expect(cases[0]).toMatchObject({ order: ["h5"], endings: [{ outcome: "done" }] });
});

test("the wait for a window and a wave counts, without being simulated", () => {
  const looks = plain();
  const window = { dayOfWeek: 6, hour: 12, minute: 0, lengthNs: 8 * HOUR * 1_000 };
  const waves = [
    { at: 0, share: 500_000 },
    { at: 3 * DAY, share: 1_000_000 },
  ];
  const rehearsal = rehearse(
    looks,
    configFor(looks, { policy: { ...policy, window, waves } }),
    QUICK,
  );
  // From Thursday to the Saturday after next.
  expect(Math.round((rehearsal.cases[0]?.took?.high ?? 0) / HOUR)).toBe(9 * 24);
  const { running } = bandOf(rehearsal) as ForecastBand;
  const days = [0, 1, 50, 51, 100].map((percent) => (running[percent]?.middle ?? NaN) / DAY);
  expect(days.map(Math.round)).toEqual([0, 2, 2, 9, 9]);
});

test("a rollout that another driver has left is rehearsed from there", () => {
  const slots = [
    { name: "rootfs.0", version: "1", isBooted: false, isNext: false, state: "good" },
    { name: "rootfs.1", version: "2", isBooted: true, isNext: true, state: "good" },
  ] as const;
  const note: Note = {
    phase: "failed",
    version: "2",
    from: "rootfs.0",
    bootId: "old",
    driver: "gone",
    isMember: false,
    oldError: "",
    rolloutAt: 0,
    hostAt: 0,
    failure: { cause: "unhealthy", detail: "web.service is not active" },
  };
  const [first, second] = looksOf([raucHost(4, { version: "2", slots }), raucHost(5)]);
  const looks = first && second ? [{ ...first, note }, second] : [];
  expect(rehearse(looks, configFor(looks), QUICK).lines).toEqual([
    "The rollout changes no host: h4: web.service is not active.",
  ]);
});

test("the patch of a killed driver is rehearsed from there, but not one that has ended", () => {
  const [first, second] = plain({ system: "packages", slots: [] });
  if (first === undefined || second === undefined) throw new Error("two hosts are needed");
  const config = configFor([first, second], { version: "", patch: "upgrade", epoch: HOUR });
  const note: Note = {
    phase: "confirmed",
    version: "",
    from: "",
    patch: hashState("upgrade"),
    bootId: "old",
    driver: "gone",
    isMember: false,
    oldError: "",
    rolloutAt: 0,
    hostAt: 0,
    failure: null,
  };
  const patched = (claim: Claim | null) =>
    rehearse(
      [
        { ...first, note },
        { ...second, claim },
      ],
      config,
      QUICK,
    ).lines[0];
  expect(patched({ driver: "gone", beat: 1, expires: HOUR, rolloutAt: 0 })).toMatch(/^1 host in/);
  expect(patched(null)).toMatch(/^2 hosts in/);
});

test("an agent that the model lacks still makes the controller refuse", () => {
  const looks = plain({
    agents: [{ name: "kured", state: "active", reboots: true, askedAgo: null }],
  });
  expect(rehearse(looks, configFor(looks), QUICK)).toMatchObject({
    refusal: { cause: "agent" },
    cases: [],
  });
});

test("of many hosts a sample is rehearsed, and the answer says so", () => {
  const looks = looksOf(Array.from({ length: 600 }, (_, n) => raucHost(n + 4)));
  const rehearsal = rehearse(looks, configFor(looks, { policy }), {
    ...QUICK,
    budgetMs: 600_000,
  });
  const { lines, cases } = rehearsal;
  expect(bandOf(rehearsal)).toMatchObject({ hosts: 600 });
  expect(lines[0]).toMatch(/^600 hosts in roughly \d/);
  expect(lines[1]).toContain("only 6 of the 600 hosts");
  expect(cases[1]?.hosts).toEqual({ low: 1, high: 1 });
});

test.each([
  ["a gate and a soak", true, HOUR, 2, "halts the rollout after 1 host"],
  ["no soak", true, undefined, 2, "reaches 2 hosts unnoticed"],
  ["no gate", false, HOUR, 2, "halts the rollout after 1 host"],
  ["a gate, a soak and many hosts", true, HOUR, 40, "halts the rollout after 1 host"],
  ["no soak and many hosts", true, undefined, 40, "is not kept to a first wave"],
])("a service that fails late is rehearsed with %s", (_, hasGate, soak, count, outcome) => {
  const looks = looksOf(Array.from({ length: count }, (_, n) => raucHost(n + 4)));
  const gates = hasGate ? [{ kind: "port", port: 80 } as const] : [];
  const config = configFor(looks, { policy: { ...policy, gates, ...(soak && { soak }) } });
  const { lines } = rehearse(looks, config, { seeds: 3, durations });
  expect(lines.find((line) => line.startsWith("A service"))).toContain(outcome);
  expect(lines.filter((line) => line.startsWith("Warning"))).toEqual([]);
});

test("two rehearsals of the same hosts agree, and leave out those that are only looked at", () => {
  const looks = looksOf([4, 5, 6].map((n) => raucHost(n)));
  const config = configFor(looks, { policy, observed: ["h5"] });
  const rehearsal = rehearse(looks, config, { durations });
  expect(rehearsal.cases[0]).toMatchObject({ runs: 10, order: ["h4", "h6"] });
  expect(rehearse(looks, config, { durations })).toEqual(rehearsal);
});

test("without time, nothing is claimed", () => {
  const looks = plain();
  const { lines, cases } = rehearse(looks, configFor(looks), { budgetMs: 0 });
  expect(cases.map(({ runs }) => runs)).toEqual([0, 0, 0, 0, 0, 0]);
  expect(lines[0]).toMatch(/^The whole rollout is unknown/);
});

test("the boots of a host that fell back are no reboot's duration", () => {
  const fact = (kind: string, host: string, took?: number) =>
    ({ at: 0, type: "fact", kind: `rollout.${kind}`, data: { host, took } }) as const;
  const records = [
    fact("booted", "h1", 3),
    fact("updated", "h1", 1),
    fact("booted", "h2", 5),
    fact("updated", "h2", 1),
    fact("booted", "h1", 90),
    fact("failed", "h1"),
  ];
  expect(durationsOfRollout(records).reboot).toEqual({ low: 3, high: 5, source: "observed" });
});
