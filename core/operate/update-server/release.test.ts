import { describe, expect, test } from "vitest";
import { HOUR, MINUTE } from "../../kernel/index.js";
import type { NebraskaPolicy } from "../../models/update/index.js";
import { type Change, DEFAULT_POLICY, type RolloutAction } from "./index.js";
import { byAda, FLATCAR, omaha } from "./testing/questions.js";
import { Service } from "./testing/service.js";

const { appId, policy, publish, release } = FLATCAR;

const ARM = { id: "arm", name: "stable", color: "", arch: "aarch64" } as const;

const armChannel = (releaseId: string | null): Change => ({
  kind: "put-channel",
  appId,
  channel: ARM,
  releaseId,
});

function armGroup(rules: Partial<NebraskaPolicy> = {}): Change {
  const group = { id: "arm", name: "arm", description: "", track: "arm", channelId: "arm" };
  return {
    kind: "put-group",
    appId,
    group: { ...group, policy: { ...DEFAULT_POLICY, soak: 0, ...rules } },
  };
}

/** Rollout 1 is that of the group `arm`, and 2 that of `stable`. */
function twoGroups(ofArm: Partial<NebraskaPolicy> = {}, ofStable: Partial<NebraskaPolicy> = {}) {
  const releases = [release("2.0.0"), release("2.0.0", { id: "2-arm", arch: "aarch64" })];
  return new Service(
    policy(ofStable),
    ...releases,
    armChannel("2-arm"),
    armGroup(ofArm),
    publish("2.0.0"),
  );
}

const statuses = ({ state }: Service) =>
  [...state.rollouts.values()].flatMap(({ isCurrent, status }) => (isCurrent ? status : []));

const steer = (action: RolloutAction): Change => ({
  kind: "steer-release",
  appId,
  version: "2.0.0",
  action,
});

describe("a stop", () => {
  test("applies to every group and processor, and no tool that writes its configuration ends it", () => {
    const service = twoGroups();
    service.fail("a");
    service.fail("arm/a");
    service.change(
      armGroup({ updatesEnabled: false }),
      armChannel(null),
      armChannel("2-arm"),
      armGroup(),
      policy(),
    );
    service.change({ kind: "delete-group", appId, groupId: "arm" }, armGroup());
    expect([statuses(service), service.check("b"), service.check("arm/b")]).toEqual([
      ["halted", "halted"],
      null,
      null,
    ]);
    service.change(steer("resume"));
    expect([statuses(service), service.check("arm/b")]).toEqual([["running", "running"], "2.0.0"]);
  });

  test("that is an abort of one rollout ends all, until the release is published again", () => {
    const service = twoGroups();
    service.steer("abort");
    expect([statuses(service), service.check("arm/a")]).toEqual([["aborted", "aborted"], null]);
    service.change(publish("2.0.0"));
    expect([service.check("a"), service.check("arm/a")]).toEqual(["2.0.0", null]);
  });

  test("keeps a release that has failed on most hosts from being what a group returns to", () => {
    const service = new Service(
      policy({ halt: { failures: 9 } }),
      release("2.0.0"),
      release("3.0.0"),
      publish("2.0.0"),
    );
    service.update("a");
    service.change(publish("3.0.0"));
    for (const host of ["b", "c"]) service.check(host);
    service.update("d");
    for (const host of ["b", "c"]) service.fail(host);
    service.send("a", "3.0.0");
    service.wait(MINUTE);
    service.change(release("4.0.0"), publish("4.0.0"));
    service.steer("abort");
    expect(service.check("e")).toBe("2.0.0");
  });
});

describe("a release", () => {
  test("has one canary for all groups, and for the next one if that fails", () => {
    const service = twoGroups({}, { safeMode: true });
    expect([service.check("a"), service.check("arm/a")]).toEqual(["2.0.0", null]);
    service.fail("a");
    expect(["arm/a", "arm/b", "b"].map((host) => service.check(host))).toEqual([
      "2.0.0",
      null,
      null,
    ]);
  });

  test("has another canary for each processor, and halts if those vanish", () => {
    const service = twoGroups({ safeMode: false, maxUpdatesPerPeriod: 999_999 });
    for (const host of ["a", "b", "c"]) service.update(host);
    const offers = ["arm/a", "arm/b", "arm/c"].map((host) => service.check(host));
    expect(offers).toEqual(["2.0.0", "2.0.0", null]);
    service.wait(121 * MINUTE);
    expect(service.state.rollouts.get(1)?.haltReason).toBe("silent");
  });

  test("has another canary when its payload is replaced", () => {
    const service = twoGroups({}, { safeMode: true });
    service.update("a");
    service.change(release("2.0.0", { sha256: "other" }));
    expect(["b", "c"].map((host) => service.check(host))).toEqual(["2.0.0", null]);
  });

  test("reaches a later stage when all hosts of the earlier one have soaked", () => {
    const service = twoGroups({ stage: 1, soak: 90 * MINUTE });
    service.update("arm/a");
    for (const expected of [null, "2.0.0"]) {
      service.wait(HOUR);
      service.check("arm/a", "2.0.0");
      service.wait(MINUTE);
      expect(service.check("a")).toBe(expected);
    }
  });

  test("halts when two hosts have vanished with it, and it has worked on none", () => {
    const service = twoGroups({}, { safeMode: true });
    for (const host of ["a", "arm/a"]) {
      expect(service.check(host)).toBe("2.0.0");
      service.wait(61 * MINUTE);
    }
    expect(service.check("b")).toBeNull();
    service.wait(HOUR);
    expect(statuses(service)).toEqual(["halted", "halted"]);
  });

  test("without a hash cannot be published", () => {
    const service = new Service(release("2.0.0", { sha256: "" }));
    expect(service.ask(byAda(publish("2.0.0")))).toMatchObject({
      message: expect.stringContaining("lacks its SHA-256"),
    });
  });
});

describe("a host", () => {
  const RETURNED = { type: 3, result: 0, errorCode: 44 };
  const installed = () => {
    const service = twoGroups();
    service.check("a");
    service.send("a", "1.0.0", { type: 3, result: 1 });
    return service;
  };

  test.each([
    ["second", "noupdate"],
    ["first", "ok"],
  ])("is barred only if it returns in another boot (%s)", (boot, status) => {
    const service = installed();
    service.send("a", "1.0.0", RETURNED, boot);
    expect(service.send("a", "1.0.0", undefined, boot).updateCheck?.status).toBe(status);
  });

  test("is not barred once it has shown that clones share its id", () => {
    const service = installed();
    service.send("a", "1.0.0", undefined, "clone");
    expect(service.check("a")).toBe("2.0.0");
  });

  test("whose id is in braces is a monitor, and takes no place", () => {
    const service = twoGroups({}, { safeMode: true });
    const offers = ["{00000000-0000-0000-0000-000000000000}", "a"].map((id) => service.check(id));
    expect([offers, service.flatcar?.hosts.size]).toEqual([["2.0.0", "2.0.0"], 1]);
  });

  test.each([
    [{}, true, "2.0.0"],
    [{}, false, null],
    [{ safeMode: true }, true, null],
  ])(
    "that waits for its reboot, with %j, after a success: %s, lets the next get %s",
    (rules, hasWorked, offer) => {
      const service = twoGroups({}, { maxUpdatesPerPeriod: 1, periodInterval: MINUTE, ...rules });
      if (hasWorked) service.update("first");
      service.check("a");
      for (let round = 0; round < 2; round++) {
        service.send("a", "1.0.0", { type: 3, result: 1 });
        service.wait(40 * MINUTE);
      }
      expect(service.check("b")).toBe(offer);
    },
  );

  test("that returns after its place was freed doesn't block the one that has taken it", () => {
    const service = new Service(
      policy({ maxUpdatesPerPeriod: 1 }),
      release("2.0.0"),
      publish("2.0.0"),
    );
    service.check("a");
    service.wait(90 * MINUTE);
    service.check("b");
    service.wait(20 * MINUTE);
    expect(["a", "b"].map((host) => service.check(host))).toEqual([null, "2.0.0"]);
  });
});

describe("nothing leads around a stop", () => {
  test("not a package that is deleted and added again, unless it has other bytes", () => {
    const service = new Service(policy(), release("2.0.0"), publish("2.0.0"));
    for (const host of ["a", "b"]) service.fail(host);
    for (const [sha256, offer] of [
      ["hash-of-2.0.0", null],
      ["other", "2.0.0"],
    ] as const) {
      service.change(publish(null), { kind: "delete-release", appId, releaseId: "2.0.0" });
      service.change(release("2.0.0", { sha256 }), publish("2.0.0"));
      expect(service.check("c")).toBe(offer);
    }
  });

  test("not another release behind a floor that has failed", () => {
    const service = new Service(
      policy(),
      ...["1.5.0", "2.0.0", "3.0.0"].map((each) => release(each)),
    );
    service.change(FLATCAR.floor("1.5.0"), publish("2.0.0"));
    for (const host of ["a", "b"]) service.fail(host);
    service.change(publish("3.0.0"));
    expect([service.check("c"), service.check("d", "1.5.0")]).toEqual([null, "3.0.0"]);
    service.change(steer("resume"));
    expect(service.check("c")).toBe("1.5.0");
  });

  test("not a group that was switched off in a backup", () => {
    const service = twoGroups({ updatesEnabled: false });
    service.change({ kind: "restore" }, armGroup());
    expect([statuses(service), service.check("arm/a")]).toEqual([["paused", "paused"], null]);
  });
});

test("a canary that leaves its group during the soak time is replaced", () => {
  const service = twoGroups({}, { soak: HOUR });
  service.update("a");
  const { request, ...rest } = omaha("a", "2.0.0", undefined, "second");
  service.ask({
    ...rest,
    request: { ...request, track: "arm" },
    contact: { ...rest.contact, arch: "aarch64" },
  });
  expect(service.check("b")).toBe("2.0.0");
});

test("the release that a group returns to needs no canary", () => {
  const service = new Service(
    policy({ maxUpdatesPerPeriod: 999_999 }),
    release("2.0.0"),
    release("3.0.0"),
    publish("2.0.0"),
  );
  service.update("a");
  service.change(publish("3.0.0"));
  service.steer("abort");
  expect(["b", "c", "d"].map((host) => service.check(host))).toEqual(["2.0.0", "2.0.0", "2.0.0"]);
});
