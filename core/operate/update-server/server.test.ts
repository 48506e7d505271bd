import { describe, expect, test } from "vitest";
import { DAY, HOUR, MINUTE } from "../../kernel/index.js";
import { turnOf, zincati } from "../../models/update/index.js";
import { type Health, type HostRecord, historyOf } from "./index.js";
import { byAda, FCOS, FLATCAR, fleetLock, graph, omaha } from "./testing/questions.js";
import { Service } from "./testing/service.js";

const { appId, policy, publish, release } = FLATCAR;
const rollingOut = (rules = {}) =>
  new Service(policy(rules), release("2.0.0"), release("3.0.0"), publish("2.0.0"));

describe("a rollout", () => {
  test("is done when its last host runs the release, and leaves histories and durations", () => {
    const service = new Service(policy(), release("2.0.0"));
    for (const host of ["a", "b"]) service.check(host);
    service.change(publish("2.0.0"));
    service.update("a");
    expect(service.rollout).toMatchObject({ status: "running", author: "ada" });
    service.update("b");
    expect(service.rollout?.status).toBe("done");
    const history = historyOf(service.flatcar?.hosts.get("b") as HostRecord);
    expect(history.map(({ at, status, version }) => [at / MINUTE, status, version])).toEqual([
      [0, null, "1.0.0"],
      [10, "UpdateGranted", "2.0.0"],
      [13, "Installed", "2.0.0"],
      [20, "Complete", "2.0.0"],
    ]);
    expect(service.flatcar?.groups.get(FLATCAR.group.id)?.observed).toEqual({
      install: [3 * MINUTE, 3 * MINUTE],
      reboot: [7 * MINUTE, 7 * MINUTE],
    });
  });

  test("that is paused grants nothing, and its waves stand still", () => {
    const waves = [{ at: 2 * HOUR, share: 1_000_000 }];
    expect(turnOf({ waves }, "a", "2.0.0")).toBe(2 * HOUR);
    const service = rollingOut({ waves });
    service.wait(HOUR);
    service.steer("pause");
    service.wait(5 * HOUR);
    expect(service.check("a")).toBeNull();
    service.steer("resume");
    service.wait(59 * MINUTE);
    expect(service.check("a")).toBeNull();
    service.wait(MINUTE);
    expect(service.check("a")).toBe("2.0.0");
  });

  test("counts failures across a pause, and from zero after a halt", () => {
    const service = rollingOut({ halt: { failures: 2 } });
    service.fail("a");
    service.steer("pause");
    service.steer("resume");
    service.fail("b");
    expect(service.rollout).toMatchObject({ status: "halted", haltReason: "failures" });
    expect(service.check("c")).toBeNull();
    service.steer("resume");
    service.fail("c");
    expect(service.rollout?.status).toBe("running");
  });

  test("that halts on the way to a floor stops all hosts", () => {
    const service = rollingOut({ halt: { failures: 1 } });
    service.change(FLATCAR.floor("2.0.0"), publish("3.0.0"));
    service.fail("a");
    expect([service.rollout?.status, service.check("b", "2.0.0")]).toEqual(["halted", null]);
  });

  test("that has halted stays so when its policy is saved", () => {
    const service = rollingOut({ halt: { failures: 1 } });
    service.fail("a");
    service.change(policy({ updatesEnabled: false }), policy());
    expect([service.rollout?.status, service.check("b")]).toEqual(["halted", null]);
  });

  test("without halt rules halts at the second failure, and the next release begins anew", () => {
    const service = rollingOut();
    service.fail("a");
    service.fail("b");
    expect(service.rollout?.haltReason).toBe("failures");
    service.change(publish("3.0.0"));
    expect(service.check("a")).toBe("3.0.0");
  });

  test("that is aborted returns the group to its last proven release, until it is published again", () => {
    const service = rollingOut();
    service.update("a");
    service.change(publish("3.0.0"));
    service.steer("abort");
    service.change(policy());
    expect([service.check("a", "2.0.0"), service.check("b")]).toEqual([null, "2.0.0"]);
    service.change(publish("3.0.0"));
    expect(service.check("a", "2.0.0")).toBe("3.0.0");
  });

  test("stalls once if a dead host keeps the only place, and goes on when that host is forgotten", () => {
    const service = rollingOut({ maxUpdatesPerPeriod: 1, keepsPlaces: true });
    service.check("dead");
    service.wait(5 * HOUR);
    expect(service.check("b")).toBeNull();
    expect(service.state.activity.filter(({ kind }) => kind === "rollout-stalled")).toHaveLength(1);
    service.change({ kind: "forget-host", appId, host: "dead" });
    service.update("b");
    expect(service.rollout).toMatchObject({ status: "done", isStalled: false });
  });

  test("does not stall while it waits for a wave", () => {
    const service = rollingOut({ waves: [{ at: DAY, share: 1_000_000 }] });
    service.check("a");
    service.wait(20 * HOUR);
    expect(service.rollout?.isStalled).toBe(false);
  });

  test("needs the approval of its release and of the floors on the way", () => {
    const service = new Service(
      release("2.0.0", {}, false),
      release("3.0.0"),
      FLATCAR.floor("2.0.0"),
    );
    for (const version of ["2.0.0", "3.0.0"]) {
      expect(service.ask(byAda(publish(version)))).toMatchObject({
        message: expect.stringContaining("waits for approval"),
      });
    }
    service.change({ kind: "approve-release", appId, releaseId: "2.0.0" }, publish("3.0.0"));
    expect(service.check("a")).toBe("2.0.0");
  });
});

describe("hosts", () => {
  test("are neither silent nor expired because the service was down", () => {
    const service = rollingOut({ halt: { silent: 1 } });
    service.check("a");
    service.now += 40 * DAY;
    service.wait(50 * MINUTE);
    expect([service.rollout?.status, service.flatcar?.hosts.size]).toEqual(["running", 1]);
    service.wait(20 * MINUTE);
    expect([service.rollout?.haltReason, service.flatcar?.hosts.size]).toEqual(["silent", 0]);
  });

  test("beyond the limit, or of another processor, get nothing", () => {
    const service = rollingOut();
    const question = omaha("arm", "1.0.0");
    const answer = service.ask({ ...question, contact: { ...question.contact, arch: "aarch64" } });
    expect(answer.updateCheck?.status).toBe("noupdate");
    expect([...service.state.strays.values()]).toMatchObject([
      { track: "stable", arch: "aarch64" },
    ]);
    service.change({ kind: "configure", settings: { expireAfter: DAY, hostsMax: 1 } });
    expect(["a", "b", "a"].map((host) => service.check(host))).toEqual(["2.0.0", null, "2.0.0"]);
  });
});

describe("Zincati", () => {
  const [OLD, NEW] = ["41.20250105.3.9", "41.20250105.3.10"];
  const start = () => {
    const service = new Service(FCOS.release(NEW), FCOS.publish(NEW));
    const check = (host: string, version = OLD) => {
      const reply = service.ask(graph(host, version));
      const choice =
        reply.ok && zincati.chooseRelease(reply.graph, `commit-of-${version}`, [], false);
      return choice !== false && choice.ok && (choice.update?.version ?? null);
    };
    const lock = (host: string, health: Health | null = null) => {
      const { status, body } = service.ask(fleetLock("pre-reboot", host, health));
      return status === 200 ? "granted" : JSON.parse(body).value;
    };
    const statusOf = (host: string) =>
      service.state.service.applications.get(FCOS.appId)?.instances.get(host)?.status;
    return { service, check, lock, statusOf };
  };

  test.each([
    [NEW, "Complete"],
    [OLD, "Error"],
  ])("obeys the policy, and a return with %s counts as %s", (version, status) => {
    const { service, check, lock, statusOf } = start();
    expect([check("a"), check("b"), lock("a")]).toEqual([NEW, null, "granted"]);
    service.ask(fleetLock("steady-state", "a"));
    expect([check("a", version), statusOf("a")]).toEqual([null, status]);
  });

  test("that ignores three offers has failed, and can be tried again", () => {
    const { service, check } = start();
    expect([1, 2, 3, 4].map(() => check("a"))).toEqual([NEW, NEW, NEW, null]);
    service.change({ kind: "retry-host", appId: FCOS.appId, host: "a" });
    expect(check("a")).toBe(NEW);
  });

  test("takes no place if the release has no payload of its kind", () => {
    const { service, check } = start();
    expect(service.ask(graph("image", OLD, true))).toMatchObject({ graph: { edges: [] } });
    expect(check("a")).toBe(NEW);
  });

  test("may not reboot into a stopped release, and a restart of the agent is no failure", () => {
    const { service, check, lock, statusOf } = start();
    check("a");
    service.steer("pause");
    expect(lock("a")).toContain("is paused");
    service.steer("abort");
    expect(lock("a")).toContain("was aborted");
    service.ask(fleetLock("steady-state", "a"));
    expect([check("a"), statusOf("a")]).toEqual([null, "Undefined"]);
  });

  test("gets a slot only while the gates pass and the quorum holds without all holders", () => {
    const { service, lock } = start();
    service.change({
      kind: "put-reboot-group",
      group: { name: "default", slots: 5, gates: [], etcd: ["http://etcd.test"] },
    });
    const well = { failing: [], etcd: { voters: 5, healthy: 5 } };
    expect(lock("a")).toContain("unknown");
    expect(lock("a", { ...well, etcd: null })).toContain("unknown");
    expect(lock("a", { ...well, failing: ["the shop"] })).toContain("the shop");
    expect(["a", "b", "a", "c"].map((host) => lock(host, well))).toEqual([
      "granted",
      "granted",
      "granted",
      "etcd needs 3 of 5 members, and might have only 2",
    ]);
  });
});
