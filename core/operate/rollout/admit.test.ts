import { describe, expect, test } from "vitest";
import { HOUR } from "../../kernel/index.js";
import { FakeHosts, rebooted, versions } from "./testing/hosts.js";

const written = (world: FakeHosts): Set<string> =>
  new Set(world.writes.map((write) => write.slice(0, write.indexOf(" "))));

describe("hosts that are only observed", () => {
  const onlyH3 = { observed: ["h1", "h2"] };

  test("get no write, but count for the quorum", () => {
    const world = new FakeHosts(3);
    expect(world.start({}, onlyH3).finish()).toMatchObject({ outcome: "done", done: 1, hosts: 1 });
    expect([versions(world), ...written(world)]).toEqual(["1 1 2", "h3"]);
  });

  test("keep the others from rebooting while their member is down", () => {
    const world = new FakeHosts(3);
    world.host("h2").role = "down";
    expect(world.start({}, onlyH3).finish().detail).toContain("h2 is down");
    expect(rebooted(world)).toBe("");
  });

  test("halt the rollout if the release has failed on them since an earlier run", () => {
    const world = new FakeHosts(3);
    const gates = [{ kind: "unit", unit: "web.service" }] as const;
    world.start({ gates }, onlyH3).finish();
    world.gate = ({ name }) => (name === "h3" ? "web is down" : "");
    expect(world.start({ gates }, { observed: ["h1", "h3"] }).finish()).toMatchObject({
      cause: "failed-late",
      host: "h3",
    });
    expect(rebooted(world)).toBe("h3");
  });

  test("may be off if nothing needs them", () => {
    const world = Object.assign(new FakeHosts(4), { voters: 3 });
    Object.assign(world.host("h4"), { role: null, isUp: false });
    expect(world.start({}, { observed: ["h4"] }).finish().outcome).toBe("done");
    expect(versions(world)).toBe("2 2 2 1");
  });
});

describe("a dead host that the operator has accepted", () => {
  const accepted = { observed: ["h2"], unreachable: ["h2"] };

  function withDeadHost(count: number): FakeHosts {
    const world = new FakeHosts(count);
    world.host("h2").isUp = false;
    return world;
  }

  test("lets the others go on, and is named at the end", () => {
    const world = withDeadHost(5);
    expect(world.start({}, accepted).finish()).toMatchObject({
      outcome: "stopped",
      cause: "unreachable",
      host: "h2",
      done: 4,
      hosts: 5,
    });
    expect(versions(world)).toBe("2 1 2 2 2");
  });

  test("counts as down for the quorum", () => {
    const world = withDeadHost(3);
    expect(world.start({}, accepted).finish().detail).toContain("etcd");
    expect(rebooted(world)).toBe("");
  });

  test("counts as down for its group", () => {
    const world = withDeadHost(5);
    const groups = [{ name: "web", machines: ["h2", "h3"], min: 1 }];
    expect(world.start({ groups }, accepted).finish().detail).toContain("not in service: h2");
    expect(rebooted(world)).not.toContain("h3");
  });

  test("halts the rollout if it returns with a failure of the release", () => {
    const world = new FakeHosts(5);
    world.defect = "panic";
    world.start().finish();
    world.defect = "none";
    world.host("h2").isUp = false;
    const driver = world.start({}, accepted);
    world.runUntil(() => world.reboots.length === 2);
    world.host("h2").isUp = true;
    expect(driver.finish()).toMatchObject({ cause: "fell-back", host: "h2" });
  });
});

describe("a host with a newer release", () => {
  function ahead(): FakeHosts {
    const world = new FakeHosts(3);
    // As a text, 10 comes before 2.
    world.host("h2").versions.A = "10";
    return world;
  }

  test("is left as it is, and the rollout is not done", () => {
    const world = ahead();
    expect(world.start().finish()).toMatchObject({
      outcome: "stopped",
      cause: "newer",
      host: "h2",
      detail: "it runs 10, which is newer than 2",
    });
    expect([versions(world), rebooted(world)]).toEqual(["2 10 2", "h3 h1"]);
  });

  test("is downgraded on request", () => {
    const world = ahead();
    expect(world.start({}, { allowsDowngrade: true }).finish().outcome).toBe("done");
    expect(versions(world)).toBe("2 2 2");
  });
});

test("a host counts against the period before its note is read", () => {
  const world = new FakeHosts(4);
  for (const host of world.hosts) host.role = null;
  world.start({ maxReboots: 4, maxPerPeriod: 2, period: HOUR }).finish();
  expect(world.reboots.map(({ at }) => Math.floor(at / HOUR))).toEqual([0, 0, 1, 1]);
});
