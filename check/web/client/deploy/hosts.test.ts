import { expect, test } from "vitest";
import { type LogRecord, MINUTE, SECOND } from "../../../../core/kernel/index.js";
import { Disks } from "../../../../sim/programs/files/index.js";
import { Hosts } from "./hosts.js";
import type { Target } from "./platform.js";
import { type ServiceScript, scriptedService } from "./testing/hosts.js";

const BOTH = { hosts: ["a", "worker"], units: { a: "unit of a", worker: "unit of worker" } };
const WITH_WORKER = { procfile: { hosts: BOTH.hosts }, next: BOTH };
const startOf = (host: string, once = true) => ({ host, steps: [{ once }] });
const factOf = (kind: string, host: string, data: object): LogRecord =>
  Object({ kind, host, data });

function hostsOf(script: ServiceScript = {}) {
  const service = scriptedService(script);
  const { client, lives, next, finish, events } = service;
  const hosts = new Hosts(client, lives, Object(next));
  return {
    ...service,
    hosts,
    deploy: (target: Target) => finish(hosts.deploy(target)),
    started: () => events.filter((event) => event.startsWith("start")),
  };
}

test("the versions differ only if a unit does", () => {
  expect(hostsOf().hosts.differs).toBe(true);
  expect(hostsOf({ next: { units: {} } }).hosts.differs).toBe(false);
});

test.each([
  ["new", "unit of a", "new"],
  ["again", "unit of a", "new"],
  ["old", "", "old"],
] as const)(
  "the deploy %j replaces only the changed host, with the unit %j",
  async (target, unit, version) => {
    const { deploy, events, facts, run } = hostsOf({ procfile: { hosts: ["a", "db"] } });
    expect(await deploy(target)).toEqual({ what: "a was replaced" });
    expect(events).toEqual(["stop a", `install a: ${unit}`, "daemon-reload a", "start a"]);
    expect(facts).toMatchObject([{ kind: "program.replaced", version }]);
    expect(run.at).toBeLessThan(5 * SECOND);
  },
);

test("a rollback stops an added entry, and does not start it", async () => {
  const { deploy, started, events } = hostsOf({ next: BOTH });
  expect(await deploy("new")).toEqual({ what: "a and worker were replaced" });
  events.length = 0;
  expect(await deploy("old")).toEqual({ what: "a was replaced" });
  expect(events).toContain("stop worker");
  expect(started()).toEqual(["start a"]);
});

test.each([
  ["a slow server is awaited", "slow", undefined, false],
  [
    "a server that fails again and again is an obstacle at once",
    "stuck",
    "worker does not stay up",
    false,
  ],
  [
    "a server that never starts is an obstacle after two minutes",
    "late",
    "worker does not stay up",
    true,
  ],
] as const)("%s", async (_, how, obstacle, isLate) => {
  const { deploy, run } = hostsOf({
    ...WITH_WORKER,
    start: (_, host) => (host === "worker" ? how : undefined),
  });
  expect((await deploy("new")).obstacle).toBe(obstacle);
  expect(run.at > 2 * MINUTE).toBe(isLate);
});

test("a stuck server gets the blame before one that only waits for it", async () => {
  const { deploy } = hostsOf({
    ...WITH_WORKER,
    start: (_, host) => (host === "a" ? "late" : "stuck"),
  });
  expect(await deploy("new")).toMatchObject({
    obstacle: "worker does not stay up",
    isOfStep: true,
  });
});

test("in each deploy, the release ends on one host before it begins on the others", async () => {
  const next = { ...BOTH, starts: [startOf("a"), startOf("worker")] };
  const { hosts, client, finish, started, events } = hostsOf({ ...WITH_WORKER, next });
  for (const target of ["new", "again"] as const) {
    events.length = 0;
    const deploy = hosts.deploy(target);
    await finish(client.sleep(5 * SECOND));
    hosts.fact(factOf("program.step", "a", { isLast: false }));
    await finish(client.sleep(5 * SECOND));
    expect(started()).toEqual(["start a"]);
    hosts.fact(factOf("program.step", "a", { isLast: true }));
    await finish(client.sleep(SECOND));
    expect(started()).toEqual(["start a", "start worker"]);
    expect((await finish(deploy)).obstacle).toBeUndefined();
  }
});

test.each([
  ["a release that fails on the first host is not repeated on the others", true, ["start a"]],
  ["a host whose steps have no release waits for no other", false, ["start a", "start worker"]],
])("%s", async (_, once, starts) => {
  const next = { ...BOTH, starts: [startOf("a"), startOf("worker", once)] };
  const { deploy, started, run } = hostsOf({ ...WITH_WORKER, next, start: () => "stuck" });
  expect((await deploy("new")).obstacle).toBe("a does not stay up");
  expect(started()).toEqual(starts);
  expect(run.at).toBeLessThan(MINUTE);
});

test.each([
  ["a running host without a port is a worker", WITH_WORKER, ["stop worker"]],
  [
    "a database is no worker",
    { next: BOTH, procfile: { hosts: BOTH.hosts, dependencies: ["worker"] } },
    [],
  ],
  ["an entry that only the next version has is no worker yet", { next: BOTH }, []],
])("%s", async (_, script, stops) => {
  const { hosts, finish, events } = hostsOf(script);
  expect(await finish(hosts.stopWorkers())).toBe(stops.length > 0);
  expect(events).toEqual(stops);
});

const REFUSES =
  "it works only without its migration, which refuses the newer database: the last words of job";

test.each([
  ["a step that fails is a warning", "old", "program.step", "job", { hasFailed: true }, REFUSES],
  ["a step that succeeds is no warning", "old", "program.step", "job", { isLast: true }, undefined],
  [
    "an old job that fails in a rollback is a warning",
    "old",
    "program.ended",
    "job",
    { code: 1 },
    REFUSES,
  ],
  ["an old job that succeeds is no warning", "old", "program.ended", "job", { code: 0 }, undefined],
  [
    "a new job that fails is no refusal of the database",
    "new",
    "program.ended",
    "job",
    { code: 1 },
    undefined,
  ],
  [
    "a server that ends is no refusal of the database",
    "old",
    "program.ended",
    "a",
    { code: 1 },
    undefined,
  ],
] as const)("%s", async (_, target, kind, host, data, warning) => {
  const services = [{ needs: [{ host: "job", condition: "service_completed_successfully" }] }];
  const { hosts, deploy } = hostsOf({ procfile: { services }, next: { services } });
  await deploy(target);
  hosts.fact(factOf(kind, host, data));
  expect(hosts.warning).toBe(warning);
  await deploy("again");
  expect(hosts.warning).toBeUndefined();
});

test("the files of a removed container are a hint until the next deploy", async () => {
  const { hosts, deploy } = hostsOf();
  hosts.fact(factOf("program.removed", "a", { files: 0, folder: "/tmp" }));
  hosts.fact(factOf("program.removed", "a", { files: 2, folder: "/data" }));
  expect(hosts.hints).toEqual(["a kept 2 files in /data, which is no volume"]);
  await deploy("again");
  expect(hosts.hints).toEqual([]);
});

test("each deploy lets the release of a host run again", async () => {
  await hostsOf().deploy("new");
  expect(Disks.of).toHaveBeenCalledOnce();
});
