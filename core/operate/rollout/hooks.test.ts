import { expect, test } from "vitest";
import { SECOND } from "../../kernel/index.js";
import type { Hook } from "./config.js";
import { FakeHosts, rebooted, versions } from "./testing/hosts.js";

const hooks = (...commands: string[]): Hook[] =>
  commands.map((command) => ({ command, where: "host" }));

const POLICY = {
  before: hooks("mute", "out"),
  after: hooks("in"),
  healthyWithin: 5 * SECOND,
  poll: 4 * SECOND,
};

/** The commands and reboots of a host, in their order. */
const story = (world: FakeHosts, host: string): string =>
  world.writes
    .flatMap((write) => new RegExp(`^${host} (mute|out|in|reboot)$`).exec(write)?.[1] ?? [])
    .join(" ");

test("the commands run in order around each reboot, and those after it only on a confirmed host", () => {
  const world = new FakeHosts(3);
  const phases = new Set<string>();
  world.hook = ({ note }, command) => {
    phases.add(`${command} ${note?.phase}`);
    return "";
  };
  expect(world.start(POLICY).finish().outcome).toBe("done");
  for (const { name } of world.hosts) expect(story(world, name)).toBe("mute out reboot in");
  expect([...phases]).toEqual(["mute installed", "out installed", "in confirmed"]);
  expect(world.writes.indexOf("h2 in")).toBeLessThan(world.writes.indexOf("h3 mute"));
});

test("wherever a driver is killed, each host reboots out of service and returns to it", () => {
  const whole = new FakeHosts(3).start(POLICY);
  whole.finish();
  for (let lifetime = 1; lifetime < whole.stimuli; lifetime++) {
    const world = new FakeHosts(3);
    const first = Object.assign(world.start(POLICY), { lifetime });
    world.runUntil(() => first.stimuli >= lifetime);
    expect(world.start(POLICY).finish().outcome, `killed after ${lifetime}`).toBe("done");
    for (const { name } of world.hosts) {
      expect(story(world, name), `killed after ${lifetime}`).toMatch(
        /^(mute (out )?)?mute out reboot in( in)?$/,
      );
    }
  }
});

test("a command that fails before the reboot halts the rollout, and the host returns to service", () => {
  const world = new FakeHosts(3);
  world.hook = (_, command) => (command === "mute" ? "no such alert" : "");
  expect(world.start(POLICY).finish()).toMatchObject({
    outcome: "halted",
    cause: "hook",
    host: "h2",
    detail: "the command `mute` of reboot.before failed: no such alert",
  });
  expect([story(world, "h2"), rebooted(world), world.host("h2").next]).toEqual([
    "mute in",
    "",
    "A",
  ]);
});

test("a command that fails after the reboot halts the rollout, and the next driver runs it again", () => {
  const world = new FakeHosts(3);
  world.hook = (_, command) => (command === "in" ? "no such pool" : "");
  expect(world.start(POLICY).finish()).toMatchObject({ cause: "hook", host: "h2" });
  expect(rebooted(world)).toBe("h2");
  expect(world.start().finish()).toMatchObject({ outcome: "refused", cause: "hook", host: "h2" });
  world.hook = () => "";
  expect(world.start(POLICY).finish().outcome).toBe("done");
  expect(story(world, "h2")).toBe("mute out reboot in in");
});

test("a host whose release fails returns to service on its old slot", () => {
  const world = new FakeHosts(3);
  world.defect = "sick";
  expect(world.start(POLICY).finish().cause).toBe("unhealthy");
  expect([story(world, "h2"), versions(world)]).toEqual(["mute out reboot reboot in", "1 1 1"]);
});

test("a host that is left unhealthy stays out of service", () => {
  const world = new FakeHosts(3);
  world.defect = "sick";
  expect(world.start({ ...POLICY, otherwise: "halt" }).finish().detail).toContain(
    "the commands of reboot.after were not run",
  );
  expect(story(world, "h2")).toBe("mute out reboot");
  expect(world.start(POLICY, { back: true }).finish().outcome).toBe("done");
  expect(story(world, "h2")).toMatch(/ reboot in$/);
});

test("slow commands after a lost reply don't make a host silent", () => {
  const world = new FakeHosts(3);
  world.losesReply = ({ step }) => step.kind === "note";
  world.hookTime = 100 * SECOND;
  expect(world.start({ ...POLICY, silentAfter: 90 * SECOND }).finish().outcome).toBe("done");
});

test("a wait for the quorum after a lost reply doesn't make a host silent", () => {
  const world = new FakeHosts(3);
  world.losesReply = ({ step }) => step.kind === "note";
  const driver = world.start({ ...POLICY, silentAfter: 90 * SECOND });
  world.runUntil(() => story(world, "h2") === "mute");
  world.host("h3").role = "down";
  world.after(200 * SECOND, () => {
    world.host("h3").role = "follower";
  });
  expect(driver.finish().outcome).toBe("done");
});
