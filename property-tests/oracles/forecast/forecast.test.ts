import { afterAll, expect, test } from "vitest";
import { DAY, HOUR, MINUTE } from "../../../core/kernel/index.js";
import type { NebraskaPolicy } from "../../../core/models/update/index.js";
import { FCOS_APP_ID } from "../../../core/operate/update-server/defaults.js";
import { runCrowd } from "../../../core/operate/update-server/testing/fleet/crowd.js";
import { FLATCAR } from "../../../core/operate/update-server/testing/questions.js";
import { ServiceForecaster } from "../../../sim/plan/index.js";
import { CASES, compareCase, wavesPolicy, wholeRollout } from "./cases.js";
import { EARLIER, finish, GROUP, prepare, publish, RELEASE, UNLIMITED } from "./stage.js";
import { VirtualStage } from "./virtual.js";

const forecaster = new ServiceForecaster();
afterAll(() => forecaster.close());

async function prepared(policy: NebraskaPolicy, hosts = 20): Promise<VirtualStage> {
  const stage = new VirtualStage(forecaster, hosts, 1);
  await prepare(stage, policy);
  return stage;
}

const instancesOf = ({ state }: VirtualStage) => [
  ...(state.service.applications.get(GROUP.appId)?.instances.values() ?? []),
];

test.each(Object.entries(CASES))("the forecast agrees with the machines: %s", async (_, each) => {
  const { actual, band } = await compareCase(forecaster, each, 60, 1);
  // One rollout in ten ends outside a correct band, but not far.
  const margin = (band.high - band.low) / 2;
  expect(actual).toBeGreaterThanOrEqual(band.low - margin);
  expect(actual).toBeLessThanOrEqual(band.high + margin);
  if (band.middle > HOUR) expect(margin).toBeLessThan(band.middle / 6);
});

test("hosts that are parked behind a small limit take as long as the machines", async () => {
  const stage = await prepared(
    { ...UNLIMITED, maxUpdatesPerPeriod: 3, periodInterval: 2 * HOUR },
    250,
  );
  const { actual, band } = await wholeRollout(stage);
  expect(actual / band.middle).toBeCloseTo(1, 2);
});

test("a slow start takes as long as with the machines", async () => {
  const { actual, band } = await wholeRollout(
    await prepared({ ...UNLIMITED, slowStart: true }, 80),
  );
  expect(actual).toBeGreaterThan(5 * HOUR);
  expect(Math.abs(actual / band.middle - 1)).toBeLessThan(0.1);
});

test("a bad release reaches exactly the hosts of the first wave, and the waves are named as the limit", async () => {
  const waves = [
    { at: 0, share: 300_000 },
    { at: DAY, share: 1_000_000 },
  ];
  const stage = await prepared({ ...UNLIMITED, waves });
  const { present, proposed } = await stage.forecast({
    ...GROUP,
    version: RELEASE,
    policy: UNLIMITED,
  });
  await publish(stage, RELEASE);
  await stage.wait(6 * HOUR);
  const running = instancesOf(stage).filter(({ version }) => version === RELEASE).length;
  expect(present.exposed).toEqual({ low: running, middle: running, high: running });
  expect(present.limits[0]).toMatch(/^Without the waves/);
  expect(proposed?.exposed.low).toBe(20);
  const band = await forecaster.band(stage.state, stage.now, stage.state.rolloutCount);
  expect(band?.hosts).toBe(20);
  expect((band?.running[100]?.middle ?? 0) / DAY).toBeCloseTo(1.04, 1);
});

test.each([
  [{ updatesEnabled: false }, "disabled"],
  [{ maxUpdatesPerPeriod: 0 }, "is 0"],
  [{ maxUpdatesPerPeriod: 1, periodInterval: 100 * DAY }, "more than a year"],
  [{ waves: [{ at: 0, share: 500_000 }] }, "every host"],
])("a rollout with %j has no end, and the answer says why", async (rules, why) => {
  const stage = await prepared(UNLIMITED);
  const { proposed } = await stage.forecast({ ...GROUP, policy: { ...UNLIMITED, ...rules } });
  expect(proposed).toMatchObject({ done: null, limits: [expect.stringContaining(why)] });
  expect(proposed?.band.running[100]?.middle).toBeNull();
});

test.each([
  [{ updatesEnabled: false }, "disabled"],
  [{ maxUpdatesPerPeriod: 0 }, "limit of updates is 0"],
  [{ maxUpdatesPerPeriod: 0, officeHours: true }, "limit of updates is 0"],
])("with %j a bad release reaches no host, and the answer says why", async (rules, why) => {
  const stage = await prepared(UNLIMITED);
  const { proposed } = await stage.forecast({ ...GROUP, policy: { ...UNLIMITED, ...rules } });
  expect(proposed).toMatchObject({
    exposedUntilHalt: { high: 0 },
    exposedUntilMissed: { high: 0 },
    heldBy: expect.stringContaining(why),
  });
});

test.each([
  {},
  { maxUpdatesPerPeriod: 10 },
  { soak: HOUR },
  { ...UNLIMITED, slowStart: true },
  { halt: { silent: 10 } },
])("the forecast knows how far a release gets that kills hosts late, with %j", async (policy) => {
  const crowd = { seed: 1, hosts: 200, publishedAt: 600, policy, kills: { share: 1, after: 30 } };
  const { state } = runCrowd(crowd, crowd.publishedAt);
  const assume = {
    install: [2 * MINUTE, 6 * MINUTE],
    reboot: [9 * MINUTE, 19 * MINUTE],
  } as const;
  const question = { appId: FLATCAR.appId, groupId: FLATCAR.group.id, assume };
  const answer = await forecaster.forecast(state, crowd.publishedAt * MINUTE, question);
  const expected = ("present" in answer && answer.present.exposedUntilMissed?.middle) || 0;
  const { updated } = runCrowd(crowd).rollout.comparison ?? {};
  expect(Math.abs(expected / (updated?.hosts ?? 0) - 1)).toBeLessThan(0.25);
});

test("a host that has gone silent during its update keeps its place if the policy says so", async () => {
  const stage = await prepared({ ...UNLIMITED, safeMode: true, keepsPlaces: true });
  await publish(stage, RELEASE);
  while (stage.hosts.dead.size === 0) {
    await stage.wait(MINUTE);
    for (const each of instancesOf(stage))
      if (each.updateInProgress) stage.hosts.dead.add(each.host);
  }
  await stage.wait(DAY);
  const { present } = await stage.forecast(GROUP);
  expect(present.sentence).toBe("19 of 19 hosts will not get 2.0.0 within a year.");
  expect(present.limits[0]).toContain("went silent");
});

test("a halted rollout is forecast as if it were resumed, without the hosts on which it has failed", async () => {
  const stage = await prepared(wavesPolicy(20));
  stage.hosts.rollsBack = true;
  await publish(stage, RELEASE);
  await finish(stage);
  const { notes, present } = await stage.forecast(GROUP);
  expect(present.sentence).toMatch(/^15 hosts will run 2.0.0 .* if the halted rollout is resumed/);
  expect(notes.join()).toContain("Left out: 5 hosts");
  expect((await stage.forecast({ ...GROUP, version: EARLIER })).present.done).toBeNull();
});

test("Zincati's hosts check every five minutes and obey the policy", async () => {
  const stage = new VirtualStage(forecaster, 0, 1);
  for (let i = 0; i < 4; i++) {
    const host = { node_uuid: `host-${i}`, os_version: "41.20250105.3.0", os_checksum: "a" };
    stage.step({
      kind: "graph",
      query: { stream: "stable", basearch: "x86_64", ...host },
      address: "",
    });
  }
  const [groupId = ""] = stage.state.apps.get(FCOS_APP_ID)?.groups.keys() ?? [];
  const assume = { install: [MINUTE, MINUTE], reboot: [MINUTE, MINUTE] } as const;
  const { present, proposed } = await stage.forecast({
    appId: FCOS_APP_ID,
    groupId,
    assume,
    policy: { ...UNLIMITED, maxUpdatesPerPeriod: 4 },
  });
  // The hosts check together, so the release waits for up to one round.
  expect(proposed?.done?.low).toBeGreaterThanOrEqual(2 * MINUTE);
  expect(proposed?.done?.high).toBeGreaterThanOrEqual(6.5 * MINUTE);
  expect(proposed?.done?.high).toBeLessThanOrEqual(7.5 * MINUTE);
  expect(present.done?.low).toBeGreaterThan(17 * MINUTE);
});

test.each([
  [{ groupId: "other" }, "not-found"],
  [{ version: "latest" }, "invalid"],
  [{ policy: { ...UNLIMITED, officeHours: true, timezone: "Mars" } }, "invalid"],
])("a question with %j is refused", async (fields, problem) => {
  const { now, state } = await prepared(UNLIMITED, 1);
  expect(await forecaster.forecast(state, now, { ...GROUP, ...fields })).toMatchObject({ problem });
});

test("a full queue refuses, and cancelled forecasts don't change the next answer", async () => {
  const { now, state } = await prepared(UNLIMITED);
  const expected = await forecaster.forecast(state, now, GROUP);
  const callers = Array.from({ length: 31 }, () => new AbortController());
  const cancelled = callers.map(({ signal }) =>
    forecaster.forecast(state, now, { ...GROUP, version: EARLIER }, signal),
  );
  const last = forecaster.forecast(state, now, GROUP);
  expect(await forecaster.forecast(state, now, GROUP)).toMatchObject({ problem: "conflict" });
  for (const caller of callers.reverse()) caller.abort();
  for (const each of cancelled) expect(await each).toMatchObject({ ok: false });
  expect(await last).toEqual(expected);
});
