import { expect, test } from "vitest";
import { SECOND } from "../../../kernel/index.js";
import { FLEET_DEFAULTS } from "../index.js";
import { FleetWorld } from "../testing/world.js";

const { keyPrefix } = FLEET_DEFAULTS;

/** Machines of profile `fixed`. The first one leads. */
function started(count: number): FleetWorld {
  const config = {
    profile: "fixed",
    agentTtl: 6 * SECOND,
    engineReconcileInterval: 4 * SECOND,
  } as const;
  const world = new FleetWorld(Array.from({ length: count }, () => config));
  for (let index = 0; index < count; index++) {
    world.start(index);
    world.run(1);
  }
  return world;
}

test("a unit that another machine reports as inactive is not placed, because it may have started since", () => {
  const world = started(1);
  const key = `${keyPrefix}/states/web.service/other`;
  world.etcd({ op: "put", key, value: '{"activeState":"inactive"}' });
  world.fleetctl("start", "web.service");
  world.run(5);
  expect(world.running("web.service")).toEqual([]);
  world.etcd({ op: "delete", key });
  world.run(5);
  expect(world.running("web.service")).toEqual([0]);
});

test("an engine that was cut off for a TTL waits again for a machine that it had missed before", () => {
  const world = started(2);
  const { id } = world.host(1);
  world.fleetctl("start", "web.service", `[Service]\nExecStart=/web\n[X-Fleet]\nMachineID=${id}\n`);
  world.run(3);
  const runUntilPass = () => {
    world.requests.clear();
    const sent = () => world.requests.get(world.host(0).id) ?? [];
    while (!sent().some(({ key }) => key.endsWith("/machines"))) world.run(0.1);
    world.run(0.1);
  };
  world.stop(1, "SIGTERM");
  world.run(0.5);
  runUntilPass();
  world.host(0).etcd = "cut";
  world.run(7);
  world.host(0).etcd = "up";
  runUntilPass();
  expect(world.told("fleet.engine-lost")).toEqual([]);
  expect(world.targetOf("web.service")).toBe(1);
  runUntilPass();
  expect(world.targetOf("web.service")).toBeNull();
});

test("a purge removes a heartbeat only when its write has been answered", () => {
  const world = started(1);
  const requests = () => world.effects.filter((effect) => effect.includes("/job-state"));
  world.fleetctl("start", "web.service");
  while (requests().length === 0) world.run(0.001);
  world.stop(0, "SIGTERM");
  expect(requests()).toHaveLength(1);
  world.run(1);
  expect(world.host(0).exits).toEqual([0]);
  expect(world.value("job/web.service/job-state")).toBeNull();
});

test("a machine that is missing for the second time gets the whole wait again", () => {
  const config = { profile: "fixed", agentTtl: 30 * SECOND } as const;
  const world = new FleetWorld([config, config]);
  for (const index of [0, 1]) {
    world.start(index);
    world.run(1);
  }
  const { id } = world.host(1);
  world.fleetctl("start", "web.service", `[Service]\nExecStart=/web\n[X-Fleet]\nMachineID=${id}\n`);
  world.run(5);
  world.stop(1, "SIGTERM");
  world.run(5);
  world.start(1);
  world.run(15);
  world.stop(1, "SIGTERM");
  world.run(10);
  expect(world.told("fleet.unscheduled")).toEqual([]);
  world.run(10);
  expect(world.targetOf("web.service")).toBeNull();
});

test("the state of a unit that does not change outlives its TTL", () => {
  const world = started(1);
  world.fleetctl("start", "web.service");
  world.run(60);
  expect(world.value(`states/web.service/${world.host(0).id}`)).toContain('"activeState":"active"');
});
