import * as fc from "fast-check";
import { expect, test } from "vitest";
import { DAY, HOUR, MINUTE, type Micros, stepInPlace } from "../../../kernel/index.js";
import {
  type NebraskaPolicy,
  type OmahaEvent,
  placeOf,
  type ServiceFact,
  type ServiceProfile,
  type ServiceStimulus,
  turnOf,
  updateService,
} from "../index.js";
import { APP, OPEN_POLICY, serviceConfig } from "../testing/world.js";
import type { Following } from "./state.js";

const OLD = "1.0.0";
const NEW = "2.0.0";
const NEWER = "3.0.0";
const FAILED: OmahaEvent = { type: 3, result: 0, errorCode: 12 };
const NO_REPLY: OmahaEvent = { type: 3, result: 0, errorCode: 9 };
const BACK: OmahaEvent = { type: 3, result: 2, previousVersion: OLD };

/** An update service with the channel `stable`, and `beta`, which no host follows. */
class Service {
  now: Micros = 100 * DAY;
  readonly facts: ServiceFact[] = [];
  readonly timers: { readonly at: Micros; readonly timer: string }[] = [];
  readonly #state;

  constructor(
    policy: Partial<NebraskaPolicy>,
    profile: ServiceProfile = "faithful",
    follows?: Following,
  ) {
    const config = serviceConfig([OLD, NEW, NEWER], NEW, { profile });
    const channels = [
      { id: "stable", packageId: follows === undefined ? NEW : OLD, ...(follows && { follows }) },
      { id: "beta", packageId: OLD },
    ];
    const groups = ["stable", "beta"].map((id) => ({
      id,
      track: id,
      channelId: id,
      policy: { ...OPEN_POLICY, ...policy },
    }));
    const applications = config.applications.map((app) => ({ ...app, channels, groups }));
    this.#state = updateService.create({ ...config, applications });
    this.publish("beta", OLD);
  }

  /** Returns the version that a host is offered, or null. */
  check(host: string, events: readonly OmahaEvent[] = [], more: object = {}): string | null {
    const request = {
      appId: APP,
      track: "stable",
      version: OLD,
      machineId: host,
      bootId: "1",
      events,
      ping: true,
      updateCheck: true,
      ...more,
    };
    return this.tell({ kind: "omaha-request", id: 1, request });
  }

  publish(channelId: string, packageId: string): void {
    this.tell({ kind: "set-channel", appId: APP, channelId, packageId });
  }

  enable(groupId = "stable"): void {
    this.tell({ kind: "set-updates", appId: APP, groupId, enabled: true });
  }

  tell(stimulus: ServiceStimulus): string | null {
    const { facts, effects } = stepInPlace(updateService, this.#state, stimulus, this.now);
    this.facts.push(...facts);
    let offered: string | null = null;
    for (const effect of effects) {
      if (effect.kind === "arm-timer") {
        this.timers.push({ at: this.now + effect.delay, timer: effect.timer });
      } else if (effect.response.updateCheck?.status === "ok") {
        offered = effect.response.updateCheck.manifest.version;
      }
    }
    return offered;
  }

  /** The last denial. */
  get denial() {
    return this.facts.findLast((fact) => fact.kind === "service.denied");
  }

  get halts() {
    return this.facts.flatMap((fact) =>
      fact.kind === "service.rollout" && fact.rollout === "halted" ? [fact.cause] : [],
    );
  }
}

const hosts = Array.from({ length: 400 }, (_, i) => `host-${i}`);

test("a wave lets its share of the hosts update, and others learn when their turn comes", () => {
  const waves = [
    { at: 0, share: 100_000 },
    { at: DAY, share: 500_000 },
    { at: 3 * DAY, share: 1_000_000 },
  ];
  for (const profile of ["faithful", "fixed"] as const) {
    const service = new Service({ waves }, profile);
    const start = service.now;
    const updated = () => hosts.filter((host) => service.check(host) === NEW).length;
    expect(updated()).toBeGreaterThan(20);
    expect(updated()).toBeLessThan(60);
    expect([start + DAY, start + 3 * DAY]).toContain(service.denial?.earliest);
    service.now = start + DAY;
    expect(updated()).toBeGreaterThan(150);
    expect(updated()).toBeLessThan(250);
    service.now = start + 3 * DAY;
    expect(updated()).toBe(400);
  }
});

test("a wave for some machines has no place for others", () => {
  const service = new Service({ waves: [{ at: 0, share: 1_000_000, machines: ["a"] }] });
  expect([service.check("a"), service.check("b")]).toEqual([NEW, null]);
  expect(service.denial).toMatchObject({ reason: "not-its-turn", earliest: null });
});

// Catches a throttle that ends too late, and a service that lets the same hosts be first each time.
test("with a throttle, the share grows in a straight line, in another order for each version", async () => {
  await fc.assert(
    fc.property(
      fc.integer({ min: 0, max: 1_000_000 }),
      fc.integer({ min: 1, max: 30 * DAY }),
      fc.string(),
      (from, over, host) => {
        const turn = turnOf({ throttle: { from, over } }, host, NEW) ?? -1;
        expect(turn).toBeGreaterThanOrEqual(0);
        expect(turn).toBeLessThanOrEqual(over + 1);
        if (placeOf(host, NEW) < from) expect(turn).toBe(0);
      },
    ),
  );
  const first = (version: string) => hosts.filter((host) => placeOf(host, version) < 100_000);
  expect(first(NEW)).not.toEqual(first(NEWER));
});

test("a halt rule stops a rollout, also for hosts with a grant, until an operator enables updates", () => {
  for (const profile of ["faithful", "fixed"] as const) {
    const service = new Service({ halt: { failures: 2 } }, profile);
    for (const host of ["a", "b", "c"]) service.check(host);
    service.check("a", [FAILED], { updateCheck: false });
    expect(service.halts).toEqual([]);
    service.check("b", [FAILED], { updateCheck: false });
    expect(service.halts).toEqual(["failures"]);
    expect([service.check("c"), service.check("d")]).toEqual([null, null]);
    expect(service.denial).toMatchObject({ reason: "rollout-halted", earliest: null });
    service.enable();
    expect(service.check("d")).toBe(NEW);
    service.publish("stable", NEWER);
    expect(service.check("a")).toBe(NEWER);
  }
});

test("a single failure is not a rate, but two of eleven are more than 10 %", () => {
  const service = new Service({ halt: { rate: 100_000 } });
  for (const host of hosts.slice(0, 11)) service.check(host);
  const end = (i: number, event: OmahaEvent) =>
    service.check(`host-${i}`, [event], { updateCheck: false, version: NEW });
  end(0, FAILED);
  for (let i = 1; i < 10; i++) end(i, BACK);
  expect(service.halts).toEqual([]);
  end(10, FAILED);
  expect(service.halts).toEqual(["rate"]);
});

test("hosts that vanish during an update halt the rollout, but hosts that go on asking do not", () => {
  const service = new Service({ halt: { silent: 2 }, updateTimeout: HOUR });
  for (const host of ["a", "b", "c"]) service.check(host);
  service.now += 50 * MINUTE;
  service.check("b", [], { updateCheck: false });
  service.now += 20 * MINUTE;
  service.check("c", [], { updateCheck: false });
  expect(service.check("d")).toBe(NEW);
  service.now += HOUR;
  expect(service.check("e")).toBeNull();
  expect(service.halts).toEqual(["silent"]);
});

test("a service that remembers failures doesn't offer a version again where it failed", () => {
  const service = new Service({ remembersFailures: true });
  service.check("a");
  service.check("b");
  expect(service.check("a", [FAILED])).toBeNull();
  expect(service.denial).toMatchObject({ reason: "failed-before", earliest: null });
  // A failed download says nothing about the version.
  expect(service.check("b", [NO_REPLY])).toBe(NEW);
  // The host has rebooted, and runs the version that it updated from.
  expect(service.check("b", [BACK], { bootId: "2" })).toBeNull();
  service.publish("stable", NEWER);
  expect(service.check("a")).toBe(NEWER);
});

test("a channel gets what another one has had for a time, unless it was halted there", () => {
  const service = new Service({ halt: { failures: 1 } }, "faithful", {
    channelId: "beta",
    after: 3 * DAY,
  });
  service.publish("beta", NEW);
  const [{ at, timer } = { at: 0, timer: "" }] = service.timers;
  expect(at).toBe(service.now + 3 * DAY);
  service.now = at - 1;
  expect(service.check("a")).toBeNull();
  service.now = at;
  service.tell({ kind: "timer", timer });
  expect(service.check("a")).toBe(NEW);
  service.publish("beta", NEWER);
  service.check("b", [], { track: "beta" });
  service.check("b", [FAILED], { track: "beta", updateCheck: false });
  service.now += 4 * DAY;
  expect(service.check("c")).toBe(NEW);
  // After a stop, the time begins again.
  service.enable("beta");
  expect(service.check("d")).toBe(NEW);
  service.now += 3 * DAY;
  service.tell({ kind: "timer", timer });
  expect(service.check("d")).toBe(NEWER);
});
