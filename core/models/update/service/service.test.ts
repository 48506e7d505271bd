import * as fc from "fast-check";
import { expect, test } from "vitest";
import {
  DAY,
  HOUR,
  MINUTE,
  type Micros,
  SECOND,
  stepImmutable,
  stepInPlace,
} from "../../../kernel/index.js";
import { runs } from "../../../kernel/testing/sample.js";
import {
  type Instance,
  type NebraskaPolicy,
  type OmahaEvent,
  type OmahaRequest,
  type OmahaResponse,
  type ServiceConfig,
  type ServiceFact,
  type ServiceState,
  type ServiceStimulus,
  updateService,
} from "../index.js";
import { APP, packageOf, serviceConfig } from "../testing/world.js";

const OLD = "1500.0.0";
const NEW = "3000.0.0";

const BOOTED: OmahaEvent = { type: 3, result: 2, previousVersion: "" };
const STARTED: OmahaEvent = { type: 13, result: 1 };
const FINISHED: OmahaEvent = { type: 14, result: 1 };
const FAILED: OmahaEvent = { type: 3, result: 0, errorCode: 10 };
const completedFrom = (previousVersion: string): OmahaEvent => ({
  type: 3,
  result: 2,
  previousVersion,
});

/** A service that is spoken to by hand. */
class Desk {
  readonly state: ServiceState;
  now: Micros = 10 * DAY;
  facts: ServiceFact[] = [];
  responses = new Map<number, OmahaResponse>();
  timers: string[] = [];
  #id = 0;

  constructor(config: ServiceConfig) {
    this.state = updateService.create(config);
  }

  hear(stimulus: ServiceStimulus): void {
    const { facts, effects } = stepInPlace(updateService, this.state, stimulus, this.now);
    this.facts.push(...facts);
    for (const effect of effects) {
      if (effect.kind === "arm-timer") this.timers.push(effect.timer);
      else this.responses.set(effect.id, effect.response);
    }
  }

  send(machineId: string, more: Partial<OmahaRequest>): number {
    const id = ++this.#id;
    const request: OmahaRequest = {
      appId: APP,
      version: OLD,
      track: "stable",
      machineId,
      bootId: "boot",
      events: [],
      ping: true,
      updateCheck: true,
      ...more,
    };
    this.hear({ kind: "omaha-request", id, request });
    return id;
  }

  /** What a check came to: the offered version, `noupdate`, or the app's error. */
  check(machineId: string, more: Partial<OmahaRequest> = {}): string {
    return this.outcome(this.send(machineId, more));
  }

  outcome(id: number): string {
    const response = this.responses.get(id);
    if (response === undefined) return "no answer";
    const { updateCheck } = response;
    if (updateCheck?.status === "ok") return updateCheck.manifest.version;
    return updateCheck?.status === "noupdate" ? "noupdate" : response.appStatus;
  }

  event(machineId: string, event: OmahaEvent, more: Partial<OmahaRequest> = {}): void {
    this.send(machineId, { events: [event], ping: false, updateCheck: false, ...more });
  }

  instance(machineId: string): Instance {
    const found = this.state.applications.get(APP)?.instances.get(machineId);
    if (found === undefined) throw new Error(`no instance ${machineId}`);
    return found;
  }

  get enabled(): boolean {
    return this.state.applications.get(APP)?.groups.get("g")?.policy.updatesEnabled ?? false;
  }
}

function desk(
  policy: Partial<NebraskaPolicy> = {},
  more: Partial<ServiceConfig> = {},
  target = NEW,
): Desk {
  return new Desk(serviceConfig([OLD, "2000.0.0", "2500.0.0", NEW], target, { ...more, policy }));
}

test("an unknown application or group, an invalid version and an empty channel each get their own error", () => {
  const d = desk();
  expect(d.check("a", { appId: "other" })).toBe("error-failedToRetrieveUpdatePackageInfo");
  expect(d.check("a", { track: "other" })).toBe("error-failedToRetrieveUpdatePackageInfo");
  expect(d.check("a", { version: "latest" })).toBe("error-instanceRegistrationFailed");
  d.hear({ kind: "set-channel", appId: APP, channelId: "stable", packageId: null });
  expect(d.check("a")).toBe("error-noPackageFound");
  d.hear({ kind: "set-group-channel", appId: APP, groupId: "g", channelId: null });
  expect(d.check("a")).toBe("error-failedToRetrieveUpdatePackageInfo");
});

test("a host that is up to date or ahead gets noupdate, one behind gets the target", () => {
  const d = desk();
  expect(d.check("a", { version: NEW })).toBe("noupdate");
  expect(d.check("b", { version: "3000.0.1" })).toBe("noupdate");
  expect(d.check("c", { version: `${NEW}-alpha.1` })).toBe(NEW);
  expect(d.check("d")).toBe(NEW);
});

test("no host skips a floor", () => {
  const d = desk();
  d.hear({ kind: "set-floors", appId: APP, channelId: "stable", floors: ["2500.0.0", "2000.0.0"] });
  const next = (version: string) => d.check(`host-${version}`, { version });
  expect(
    ["1500.0.0", "2000.0.0", "2200.0.0", "2500.0.0", "2700.0.0", "3000.0.0"].map(next),
  ).toEqual(["2000.0.0", "2500.0.0", "2500.0.0", "3000.0.0", "3000.0.0", "noupdate"]);
});

test("a package its own channel has blacklisted is not served", () => {
  const d = desk();
  const item = packageOf("3100.0.0", { channelsBlacklist: ["stable"] });
  d.hear({ kind: "add-package", appId: APP, package: item });
  d.hear({ kind: "set-channel", appId: APP, channelId: "stable", packageId: "3100.0.0" });
  expect(d.check("a")).toBe("noupdate");
});

test("a group hands out no more than its maximum a period, and again when the period has passed", () => {
  const d = desk({ maxUpdatesPerPeriod: 2, periodInterval: HOUR });
  expect(["a", "b", "c"].map((host) => d.check(host))).toEqual([
    NEW,
    NEW,
    "error-maxUpdatesPerPeriodLimitReached",
  ]);
  for (const host of ["a", "b"]) d.event(host, completedFrom(OLD));
  d.now += HOUR + 1;
  expect(d.check("c")).toBe(NEW);
});

test("hosts in progress hold their places until the timeout, and then leave them: more are under way than allowed", () => {
  const limits = { maxUpdatesPerPeriod: 1, periodInterval: MINUTE, updateTimeout: HOUR };
  const d = desk(limits);
  expect(d.check("a")).toBe(NEW);
  d.event("a", STARTED);
  d.now += 30 * MINUTE;
  expect(d.check("b")).toBe("error-maxConcurrentUpdatesLimitReached");
  d.now += 31 * MINUTE;
  expect(d.check("b")).toBe(NEW);
  expect([d.instance("a"), d.instance("b")].every((i) => i.updateInProgress)).toBe(true);

  const fixed = desk(limits, { profile: "fixed" });
  expect(fixed.check("a")).toBe(NEW);
  fixed.now += 2 * DAY;
  expect(fixed.check("b")).toBe("noupdate");
  expect(fixed.facts).toContainEqual({
    kind: "service.denied",
    host: "b",
    reason: "max-concurrent",
    earliest: null,
  });
});

test("safe mode lets one canary through; when it hangs the group is disabled", () => {
  const d = desk({ safeMode: true, maxUpdatesPerPeriod: 10, periodInterval: MINUTE });
  expect(d.check("canary")).toBe(NEW);
  d.now += 2 * MINUTE;
  expect(d.check("b")).toBe("error-maxConcurrentUpdatesLimitReached");
  d.now += HOUR;
  expect(d.check("b")).toBe("error-maxTimedOutUpdatesLimitReached");
  expect(d.enabled).toBe(false);
  expect(d.check("b")).toBe("error-updatesDisabled");
});

test("safe mode opens to the full maximum when the canary fails, because a failure counts as an attempt", () => {
  const d = desk({ safeMode: true, maxUpdatesPerPeriod: 10, periodInterval: MINUTE });
  d.check("canary");
  d.event("canary", FAILED);
  d.now += 2 * MINUTE;
  expect(["b", "c", "d"].map((host) => d.check(host))).toEqual([NEW, NEW, NEW]);
});

test("a canary that dies is forgotten after a day, and the next one is sent after it", () => {
  const d = desk({
    safeMode: true,
    maxUpdatesPerPeriod: 1,
    updateTimeout: DAY,
    periodInterval: HOUR,
  });
  expect(d.check("canary-1")).toBe(NEW);
  d.now += DAY + 1;
  expect(d.check("canary-2")).toBe(NEW);
  expect(d.enabled).toBe(true);
});

test("requests that fall between counting and granting are granted over the maximum", () => {
  const d = desk({ maxUpdatesPerPeriod: 1 }, { grantLatency: 5_000 });
  const ids = ["a", "b", "c"].map((host) => d.send(host, {}));
  for (const timer of d.timers) d.hear({ kind: "timer", timer });
  expect(ids.map((id) => d.outcome(id))).toEqual([NEW, NEW, NEW]);
  d.timers.length = 0;
  const late = d.send("d", {});
  expect(d.outcome(late)).toBe("error-maxUpdatesPerPeriodLimitReached");

  const fixed = desk({ maxUpdatesPerPeriod: 1 }, { grantLatency: 5_000, profile: "fixed" });
  expect(["a", "b"].map((host) => fixed.check(host))).toEqual([NEW, "noupdate"]);
});

test("office hours are Monday to Friday, 09:00 to 16:59 in the group's zone, and never in an unknown one", () => {
  const berlin = { name: "Europe/Berlin", table: { offset: 7_200, changes: [] } };
  const at = (epochSeconds: number, timezone: string) => {
    const d = desk({ officeHours: true, timezone }, { zones: [berlin] });
    d.now = epochSeconds * SECOND;
    return d.check("a");
  };
  // 2024-06-03T00:00:00Z
  const monday = 1_717_372_800;
  const closed = "error-updatesDisabled";
  expect(at(monday + 9 * 3_600, "UTC")).toBe(NEW);
  expect(at(monday + 9 * 3_600 - 1, "UTC")).toBe(closed);
  expect(at(monday + 17 * 3_600 - 1, "UTC")).toBe(NEW);
  expect(at(monday + 17 * 3_600, "UTC")).toBe(closed);
  expect(at(monday - 86_400 + 12 * 3_600, "UTC")).toBe(closed);
  expect(at(monday + 7 * 3_600, "Europe/Berlin")).toBe(NEW);
  expect(at(monday + 12 * 3_600, "")).toBe(closed);
  expect(at(monday + 12 * 3_600, "Mars/Olympus")).toBe(closed);
});

test("a granted host is served again whatever the policy says by now, even an older version than its own", () => {
  const d = desk({}, {}, NEW);
  expect(d.check("a")).toBe(NEW);
  d.hear({ kind: "set-updates", appId: APP, groupId: "g", enabled: false });
  expect(d.check("a")).toBe(NEW);
  d.hear({ kind: "set-channel", appId: APP, channelId: "stable", packageId: OLD });
  expect(d.check("a", { version: "2000.0.0" })).toBe(OLD);

  const fixed = desk({}, { profile: "fixed" });
  expect(fixed.check("a")).toBe(NEW);
  fixed.hear({ kind: "set-updates", appId: APP, groupId: "g", enabled: false });
  expect(fixed.check("a")).toBe("noupdate");
});

test("a host is refused while it downloads, until a check shows that it is no longer updating", () => {
  const d = desk();
  d.check("a");
  d.event("a", STARTED);
  expect(d.check("a")).toBe("error-updateInProgressOnInstance");
  expect(d.check("a", { events: [BOOTED] })).toBe(NEW);
});

test("the completion of a host that was silent for a day is dropped, and its next error makes the update a failure", () => {
  const d = desk();
  d.check("a");
  d.event("a", STARTED);
  d.event("a", FINISHED);
  d.now += DAY + MINUTE;
  const done = completedFrom(OLD);
  expect(d.check("a", { version: NEW, events: [done] })).toBe("error-updateInProgressOnInstance");
  d.event("a", { type: 3, result: 0, errorCode: 34 }, { version: NEW });
  expect(d.instance("a")).toMatchObject({ status: "Error", version: NEW });

  const fixed = desk({}, { profile: "fixed" });
  fixed.check("a");
  fixed.event("a", STARTED);
  fixed.now += DAY + MINUTE;
  expect(fixed.check("a", { version: NEW, events: [done] })).toBe("noupdate");
  expect(fixed.instance("a").status).toBe("Complete");
});

test("a completion and its version are recorded before the host reports that version", () => {
  const d = desk();
  d.check("a");
  d.event("a", completedFrom(OLD));
  expect(d.instance("a")).toMatchObject({
    status: "Complete",
    version: NEW,
    updateInProgress: false,
  });
});

test("a check within five minutes of the last one is not written down again, unless the version changed", () => {
  const d = desk();
  d.check("a", { version: NEW });
  const first = d.now;
  d.now += 5 * MINUTE;
  d.check("a", { version: NEW });
  expect(d.instance("a").lastCheck).toBe(first);
  d.check("a", { version: "3000.0.1" });
  expect(d.instance("a").lastCheck).toBe(d.now);
});

test("events of hosts that are not updating are dropped", () => {
  const d = desk();
  d.event("stranger", FAILED);
  d.check("a", { version: NEW });
  d.event("a", FAILED);
  expect(d.instance("a").status).toBeNull();
});

test("a host that a limit denies is put on hold, also without an earlier grant", () => {
  for (const profile of ["faithful", "fixed"] as const) {
    const d = desk({ maxUpdatesPerPeriod: 1 }, { profile });
    d.check("a");
    d.check("b");
    expect(d.instance("b").status).toBe("OnHold");
  }
});

test("under the fixed profile, a late request of a host that is updating doesn't free its place", () => {
  const fixed = desk({ maxUpdatesPerPeriod: 2, periodInterval: HOUR }, { profile: "fixed" });
  expect(fixed.check("a")).toBe(NEW);
  fixed.now += 2 * HOUR;
  for (const host of ["b", "c"]) {
    expect(fixed.check(host)).toBe(NEW);
    expect(fixed.check(host, { version: NEW })).toBe("noupdate");
  }
  expect(fixed.check("a")).toBe("noupdate");
  fixed.now += 2 * HOUR;
  expect([fixed.check("d"), fixed.check("e")]).toEqual([NEW, "noupdate"]);
});

test("a lost completion is mended by the version a host shows, under the fixed profile", () => {
  const fixed = desk({}, { profile: "fixed" });
  fixed.check("a");
  fixed.event("a", { type: 3, result: 1 });
  expect(fixed.check("a", { version: NEW, bootId: "next", events: [BOOTED] })).toBe("noupdate");
  expect(fixed.instance("a").status).toBe("Complete");
});

test("an installed update that was cancelled does not count as a rollback", () => {
  const fixed = desk({}, { profile: "fixed" });
  fixed.check("a");
  fixed.event("a", { type: 3, result: 1 });
  expect(fixed.check("a", { events: [completedFrom(OLD)] })).toBe(NEW);
  expect(fixed.state.denied.size).toBe(0);
});

test("a rollback whose event was lost shows in a later boot on the old version", () => {
  const fixed = desk({ maxUpdatesPerPeriod: 5 }, { profile: "fixed" });
  fixed.check("a");
  fixed.event("a", { type: 3, result: 1 });
  expect(fixed.check("a", { bootId: "next", events: [BOOTED] })).toBe("noupdate");
  expect([...fixed.state.denied]).toEqual([`a ${NEW}`]);
});

const hosts = ["a", "b", "c"];
const stimulus: fc.Arbitrary<ServiceStimulus> = fc.oneof(
  {
    weight: 8,
    arbitrary: fc
      .record({
        machineId: fc.constantFrom(...hosts),
        version: fc.constantFrom(OLD, NEW, "2000.0.0", "bad"),
        bootId: fc.constantFrom("1", "2"),
        events: fc.subarray([BOOTED, STARTED, FINISHED, FAILED, completedFrom(OLD)], {
          maxLength: 2,
        }),
        updateCheck: fc.boolean(),
        ping: fc.boolean(),
      })
      .map(
        (more): ServiceStimulus => ({
          kind: "omaha-request",
          id: 1,
          request: { appId: APP, track: "stable", ...more },
        }),
      ),
  },
  fc.constant<ServiceStimulus>({ kind: "timer", timer: "grant/1" }),
  fc.constantFrom(null, OLD, NEW).map(
    (packageId): ServiceStimulus => ({
      kind: "set-channel",
      appId: APP,
      channelId: "stable",
      packageId,
    }),
  ),
  fc.boolean().map(
    (enabled): ServiceStimulus => ({
      kind: "set-updates",
      appId: APP,
      groupId: "g",
      enabled,
    }),
  ),
);

const config = (profile: "faithful" | "fixed", grantLatency: Micros, safeMode: boolean) =>
  serviceConfig([OLD, "2000.0.0", NEW], NEW, {
    profile,
    grantLatency,
    policy: { maxUpdatesPerPeriod: 1, safeMode, periodInterval: MINUTE },
  });

// Catches a step that depends on identity or on a part of the state it was not given as a draft.
test("the service behaves the same in place and under immer, for any requests", async () => {
  await fc.assert(
    fc.property(
      fc.array(fc.tuple(stimulus, fc.nat(3)), { maxLength: 40, size: "max" }),
      fc.constantFrom("faithful", "fixed"),
      fc.constantFrom(0, 1_000),
      fc.boolean(),
      (script, profile, latency, safeMode) => {
        const owned = updateService.create(config(profile, latency, safeMode));
        let immutable = updateService.create(config(profile, latency, safeMode));
        let now = 0;
        for (const [next, hours] of script) {
          now += hours * HOUR;
          const a = stepInPlace(updateService, owned, next, now);
          const b = stepImmutable(updateService, immutable, next, now);
          immutable = b.state;
          expect(b.facts).toEqual(a.facts);
          expect(b.effects).toEqual(a.effects);
          expect(immutable).toEqual(owned);
        }
      },
    ),
    { numRuns: runs(150) },
  );
});

// Catches a path around the policy: a grant that is not counted, or counted after the next one.
test("the fixed service never has more hosts in progress than its maximum, whatever hosts say", async () => {
  await fc.assert(
    fc.property(
      fc.array(fc.tuple(stimulus, fc.nat(30)), { maxLength: 60, size: "max" }),
      (script) => {
        const state = updateService.create(config("fixed", 1_000, false));
        let now = 0;
        for (const [next, hours] of script) {
          now += hours * HOUR;
          stepInPlace(updateService, state, next, now);
          const instances = [...(state.applications.get(APP)?.instances.values() ?? [])];
          expect(instances.filter((i) => i.updateInProgress).length).toBeLessThanOrEqual(1);
        }
      },
    ),
  );
});

test("a grant that was not used ends with the next check, which meets the policy of that time", () => {
  const d = desk({ safeMode: true, maxUpdatesPerPeriod: 10, periodInterval: MINUTE });
  expect(d.check("canary")).toBe(NEW);
  d.now += 2 * HOUR;
  d.check("b");
  expect(d.enabled).toBe(false);
  // Each check of update_engine has this event. Without a previous version it says that no update has happened.
  const booted: OmahaEvent = { type: 3, result: 2, previousVersion: "" };
  expect(d.check("canary", { events: [booted] })).toBe("error-updatesDisabled");
});
