import * as fc from "fast-check";
import { expect, test } from "vitest";
import { DAY, HOUR, MINUTE, type Micros, stepInPlace } from "../../../kernel/index.js";
import { runs } from "../../../kernel/testing/sample.js";
import {
  type OmahaEvent,
  type ServiceProfile,
  type ServiceState,
  type ServiceStimulus,
  type UpdateStats,
  updateService,
  updateStats,
} from "../index.js";
import { APP, OPEN_POLICY, packageOf, serviceConfig } from "../testing/world.js";

const VERSIONS = ["1.0.0", "2.0.0", "3.0.0"] as const;
const EVENTS: readonly OmahaEvent[] = [
  { type: 3, result: 2, previousVersion: "" },
  { type: 3, result: 2, previousVersion: "1.0.0" },
  { type: 3, result: 0, errorCode: 10 },
  { type: 3, result: 1 },
  { type: 13, result: 1 },
  { type: 14, result: 1 },
];

/** Two groups, so that hosts can move between them. */
function create(profile: ServiceProfile, max: number, safeMode: boolean): ServiceState {
  const config = serviceConfig([...VERSIONS], "2.0.0", { profile });
  const [app] = config.applications;
  if (app === undefined) throw new Error("no application");
  const policy = {
    ...OPEN_POLICY,
    maxUpdatesPerPeriod: max,
    safeMode,
    periodInterval: 2 * HOUR,
    updateTimeout: 5 * HOUR,
  };
  const groups = ["g", "h"].map((id) => ({ id, track: id, channelId: "stable", policy }));
  return updateService.create({ ...config, applications: [{ ...app, groups }] });
}

const request = fc
  .record({
    machineId: fc.constantFrom("a", "b", "c", "d", "e"),
    track: fc.constantFrom("g", "g", "g", "h"),
    version: fc.constantFrom(...VERSIONS),
    bootId: fc.constantFrom("1", "2"),
    events: fc.subarray([...EVENTS], { maxLength: 2 }),
    ping: fc.boolean(),
    updateCheck: fc.boolean(),
  })
  .map(
    (more): ServiceStimulus => ({
      kind: "omaha-request",
      id: 1,
      request: { appId: APP, ...more },
    }),
  );

const order = fc.oneof(
  fc.constantFrom(...VERSIONS).map(
    (packageId): ServiceStimulus => ({
      kind: "set-channel",
      appId: APP,
      channelId: "stable",
      packageId,
    }),
  ),
  fc.constantFrom(HOUR, 2 * DAY).map(
    (time): ServiceStimulus => ({
      kind: "set-policy",
      appId: APP,
      groupId: "g",
      policy: { ...OPEN_POLICY, maxUpdatesPerPeriod: 2, periodInterval: time, updateTimeout: time },
    }),
  ),
  fc.constant<ServiceStimulus>({ kind: "add-package", appId: APP, package: packageOf("2.0.0") }),
);

/** Steps of time. The clock may also be set back. */
const delay = fc.constantFrom(0, MINUTE, 10 * MINUTE, HOUR, 2 * HOUR, 5 * HOUR, DAY, -HOUR);
const history = fc.array(
  fc.tuple(fc.oneof({ weight: 12, arbitrary: request }, { weight: 1, arbitrary: order }), delay),
  { maxLength: 60, size: "max" },
);

/** The counts by a walk over all hosts, as Nebraska's query does it. */
function walk(state: ServiceState, groupId: string, now: Micros): UpdateStats {
  const app = state.applications.get(APP);
  const policy = app?.groups.get(groupId)?.policy ?? OPEN_POLICY;
  const target = app?.channels.get("stable")?.packageId;
  const fixed = state.config.profile === "fixed";
  const hosts = [...(app?.instances.values() ?? [])]
    .filter((host) => host.groupId === groupId)
    .filter((host) => host.lastCheck > now - DAY || (fixed && host.updateInProgress));
  const granted = hosts.filter((host) => host.lastUpdateVersion !== null);
  const open = granted.filter((host) => host.updateInProgress);
  const late = open.filter((host) => now - host.lastGranted > policy.updateTimeout).length;
  const ended = granted.filter(
    (host) => !host.updateInProgress && host.lastUpdateVersion === target,
  );
  return {
    total: hosts.length,
    attempted: ended.length,
    succeeded: ended.filter((host) => host.version === target).length,
    grantedInLastPeriod: granted.filter((host) => host.lastGranted > now - policy.periodInterval)
      .length,
    inProgress: fixed ? open.length : open.length - late,
    timedOut: late,
  };
}

// Catches a change of a host that is not counted, and a time after which it should count no more.
test("the counts that a group keeps are those of a walk over its hosts", async () => {
  await fc.assert(
    fc.property(
      history,
      fc.constantFrom("faithful", "fixed"),
      fc.boolean(),
      (steps, profile, safeMode) => {
        const state = create(profile, 2, safeMode);
        let now = 10 * DAY;
        for (const [stimulus, wait] of steps) {
          now += wait;
          stepInPlace(updateService, state, stimulus, now);
          const app = state.applications.get(APP);
          for (const group of app?.groups.values() ?? []) {
            if (app === undefined) continue;
            expect(updateStats(state, app, group, now)).toEqual(walk(state, group.id, now));
          }
        }
      },
    ),
    { numRuns: runs(150) },
  );
});

// Catches an earliest time that is too late, so that a planner waits in vain, or too early.
test("a denied host passes the rule that denied it at the earliest time, and not before", async () => {
  await fc.assert(
    fc.property(history, fc.constantFrom("faithful", "fixed"), (steps, profile) => {
      const state = create(profile, 2, false);
      let now = 10 * DAY;
      for (const [stimulus, wait] of steps) {
        now += Math.max(0, wait);
        stepInPlace(updateService, state, stimulus, now);
      }
      const ask = (at: Micros) => {
        const copy = structuredClone(state);
        const check: ServiceStimulus = {
          kind: "omaha-request",
          id: 1,
          request: {
            appId: APP,
            track: "g",
            version: "1.0.0",
            machineId: "new",
            bootId: "1",
            events: [],
            ping: true,
            updateCheck: true,
          },
        };
        const { facts } = stepInPlace(updateService, copy, check, at);
        return facts.find((fact) => fact.kind === "service.denied");
      };
      const denied = ask(now);
      if (denied === undefined || denied.earliest === null) return;
      const { earliest, reason } = denied;
      expect(earliest).toBeGreaterThan(now);
      expect(ask(earliest - 1)?.reason).toBe(reason);
      expect(ask(earliest)?.reason).not.toBe(reason);
    }),
    { numRuns: runs(200) },
  );
});
