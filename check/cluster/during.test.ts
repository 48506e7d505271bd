import assert from "node:assert/strict";
import { mkdtempDisposableSync, readFileSync } from "node:fs";
import { tmpdir } from "node:os";
import { join } from "node:path";
import { setTimeout } from "node:timers/promises";
import * as fc from "fast-check";
import { describe, expect, test, vi } from "vitest";
import { defineDaemon } from "../../core/host/index.js";
import { type LogRecord, SECOND } from "../../core/kernel/index.js";
import { checkClusters } from "../../property-tests/index.js";
import { runToEnd, THIS_THREAD } from "../../sim/runs/index.js";
import { scenarioFromJson } from "../../sim/scenario/index.js";
import {
  type Cluster,
  type ClusterOptions,
  cluster,
  PropertyViolation,
  unique,
  type World,
} from "./index.js";
import { small, withProgram } from "./testing.js";

vi.setConfig({ testTimeout: 120_000 });

const sample = (name: string): URL => new URL(`./testing/${name}.mjs`, import.meta.url);

const jobs = (): Cluster =>
  cluster({ etcd: false })
    .program("queue.service", sample("queue"), { copies: 1 })
    .program("worker.service", sample("worker"), { copies: 2 })
    .during(async (world) => {
      await world.call("worker-1", "addJob", { id: 7 });
      await world.until((now) => now.said("started").length > 0);
      world.kill("worker-1");
      await world.until((now) => now.said("finished").length > 0);
    });

const COUNTER = `let count = 0;
export const add = (by) => (count += by);
export const slow = () => new Promise((resolve) => setTimeout(resolve, 1000));
export function broken() { throw new RangeError("too far"); }`;

const counter = (options: ClusterOptions = {}): Cluster =>
  withProgram(COUNTER, { etcd: false, hosts: undefined as never, ...options });

async function violationOf(check: Promise<unknown>): Promise<PropertyViolation> {
  const error = await check.then(
    () => null,
    (thrown: unknown) => thrown,
  );
  assert(error instanceof PropertyViolation, String(error));
  return error;
}

describe("a test of programs", () => {
  test("passes a right queue under the default faults, which strike while it runs", async () => {
    const tested = await jobs()
      .always("once", unique("finished"))
      .check({ seeds: 20, tested: true });
    expect(tested.faults.filter(({ struck }) => struck > 0).length).toBeGreaterThan(5);
  });

  test("calls an export, and sees a kill and a restart at their times", () =>
    counter()
      .during(async (world) => {
        assert.deepEqual(
          await Promise.all([1, 2].map((by) => world.call("app-1", "add", by))),
          [1, 3],
        );
        const killedAt = world.now.seconds;
        world.kill("app-1");
        await world.until((now) => now.programs.length === 0);
        expect(world.now.seconds - killedAt).toBeLessThan(0.001);
        assert.equal(await world.call("app-1", "add", 5), 5);
        await assert.rejects(
          world.call("app-1", "broken"),
          /threw RangeError: too far \(.*app.mjs:4/,
        );
        const before = world.now.seconds;
        world.pause("app-1", { for: "3s" });
        await world.call("app-1", "slow");
        expect(world.now.seconds - before).toBeCloseTo(4, 2);
      })
      .check({ seeds: 2 }));

  test("shrinks the faults of a failed assertion, and its story and its log need no body", async () => {
    using out = mkdtempDisposableSync(join(tmpdir(), "orrery-"));
    const forgetful = counter({ faults: "default", duration: "70s" }).during(async (world) => {
      await world.call("app-1", "add", 1);
      await world.sleep("5s");
      assert.equal(await world.call("app-1", "add", 1), 2, "the count was lost");
    });
    const { message, report } = await violationOf(forgetful.check({ out: out.path }));
    expect(message).toMatch(
      /"the test passes" was false.*\n.*the count was lost\n.*\n.*during.test.ts:\d+/,
    );
    expect(message).toMatch(
      /What the test did:\n.*called add\(1\) on app-1\n.*add on app-1 returned 1/,
    );
    expect(report.failure?.plan.faults).toHaveLength(1);
    const call = new Function(`return ${/\.check\((.*)\)/.exec(message)?.[1]}`)();
    expect((await violationOf(forgetful.check(call))).report.failure?.broken).toEqual(
      report.failure?.broken,
    );

    const [header = ""] = readFileSync(join(out.path, "failure.orlog"), "utf8").split("\n");
    const { scenario, seed, plan } = JSON.parse(header).origin;
    const stored = scenarioFromJson(scenario, "log");
    assert(stored.ok);
    const answers: unknown[] = [];
    const record = ({ kind, data }: LogRecord) =>
      void (kind === "test.answered" && answers.push(data));
    runToEnd({ scenario: stored.value, seed, plan }, { record });
    expect(answers).toMatchObject([{ value: "1" }, { value: "1" }]);
  });

  test("has no verdict if each run loses a call", async () => {
    const lossy = counter().during(async (world) => {
      const slow = world.call("app-1", "slow");
      await world.sleep("100ms");
      world.crash("app-1");
      await slow;
    });
    await expect(lossy.check({ seeds: 3 })).rejects.toThrow(
      /Could not tell.*the test reaches its end/s,
    );
  });

  test("names the exports if it calls another", async () => {
    const misspelt = counter().during((world) => world.call("app-1", "ad"));
    await expect(misspelt.check()).rejects.toThrow(
      "exports no function ad; it exports add, broken, slow",
    );
  });

  test("shrinks the commands of fast-check", async () => {
    type Command = fc.AsyncCommand<{ count: number }, World>;
    const command = (name: string, run: Command["run"]) =>
      fc.constant<Command>({ check: () => true, run, toString: () => name });
    const add = command("add", async (model, world) =>
      assert.equal(await world.call("app-1", "add", 1), ++model.count),
    );
    const kill = command("kill", async (_, world) => world.kill("app-1"));
    const base = counter();
    const check = checkClusters(fc.commands([add, kill]), (commands) =>
      base.during((world) =>
        fc.asyncModelRun(() => ({ model: { count: 0 }, real: world }), commands),
      ),
    );
    expect((await violationOf(check)).message).toMatch(
      /^Counterexample: add,kill,add\b.*killed app-1/s,
    );
  });
});

const sum = defineDaemon<{ total: number }, number, never, number>({
  program: "sum",
  create: () => ({ total: 0 }),
  step(state, stimulus, _now, { effects }) {
    if (stimulus.kind === "request")
      effects.push({ kind: "send", to: "sum-2", message: stimulus.request });
    if (stimulus.kind === "message") state.total += stimulus.message;
  },
});
const sums = cluster({ etcd: false, faults: "none" }).daemon(sum, { copies: 2 });
const totalIs = (wanted: number) => (now: World["now"]) => now.states(sum)[1]?.total === wanted;

describe("a test of daemons", () => {
  test("gives requests, cuts and heals links, and kills", () =>
    sums
      .during(async (world) => {
        world.partition("sum-1");
        world.request("sum-1", 1);
        await assert.rejects(world.until(totalIs(1), { within: "2s" }), { name: "WaitTimeout" });
        world.heal();
        world.request("sum-1", 2);
        await world.until(totalIs(2), { within: "100ms" });
        world.kill("sum-2");
        await world.until(totalIs(0));
        world.do("power-off sum-2");
        await world.until((now) => !now.host("sum-2").up);
      })
      .check({ seeds: 3 }));

  test("fails if a condition never comes true", async () => {
    const { message } = await violationOf(sums.during((world) => world.until(totalIs(1))).check());
    expect(message).toMatch(
      /"the test ends" was false.*\n.*until\(.*\) did not come true within 5/,
    );
  });

  test("fails if it never ends", async () => {
    const endless = sums.during(async (world) => {
      for (;;) await world.sleep("1m");
    });
    expect((await violationOf(endless.check())).message).toContain('still waited in sleep("1m")');
  });

  test("ends its run, after the timeline, and after calm time if there is an eventually", async () => {
    const secondsOf = async (tested: Cluster): Promise<number> => {
      const subject = tested.during((world) => world.sleep("100s")).subject();
      const { at } = await THIS_THREAD.run({ ...subject, seed: 1, plan: null, ends: "failure" });
      return Math.round(at / SECOND);
    };
    const requests = [{ at: "150s", to: "sum-1", request: 1 }];
    expect(await secondsOf(sums)).toBe(101);
    expect(await secondsOf(sums.eventually("none", totalIs(0)))).toBe(132);
    expect(
      await secondsOf(
        cluster({ etcd: false, faults: "none", duration: "3m" }).daemon(sum, { requests }),
      ),
    ).toBe(150);
  });

  test.each<[string, (world: World) => unknown, string]>([
    ["awaits a real timer", () => setTimeout(1), "outside of the simulation"],
    ["forgets an await", (world) => void world.sleep("1s"), 'did not await world.sleep("1s")'],
    ["names no host", (world) => world.kill("sum-3"), "expected one of sum-1, sum-2"],
    ["needs an OS", (world) => world.do("attempt-update sum-1"), "attempt-update needs an OS"],
    ["returns no boolean", (world) => world.until(() => 1 as never), "must return true or false"],
  ])("is refused if it %s", (_, body, text) =>
    expect(sums.during(body).check()).rejects.toThrow(text),
  );

  test("is refused if it keeps state between runs", async () => {
    let runs = 0;
    const stateful = sums.during(() => assert.notEqual(++runs, 2));
    await expect(stateful.check()).rejects.toThrow("but not when that run was repeated");
  });

  test("leaves a check without a verdict if its cluster was dropped", async () => {
    const kept = cluster({ etcd: false, faults: "none" }).daemon(sum);
    kept.during(() => assert.fail());
    await expect(kept.check({ seeds: 2 })).rejects.toThrow("during() returns a new cluster");
  });
});

test("a test of hosts starts a unit, and sees fleet move it under the default faults", () =>
  small({ hosts: 3, faults: "default", duration: "3m" })
    .unit("web.service", "[Service]\nExecStart=/bin/web\nRestart=always")
    .during(async (world) => {
      await world.until((now) => now.quorum());
      world.do("start web.service");
      await world.until((now) => now.running("web.service").length > 0);
      const [first = ""] = world.now.running("web.service");
      world.crash(first, { for: "2m" });
      await world.until((now) => now.running("web.service").some((host) => host !== first));
    })
    .check({ seeds: 5 }));
