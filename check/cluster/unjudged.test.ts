import * as fc from "fast-check";
import { describe, expect, onTestFinished, test, vi } from "vitest";
import { type DaemonDefinition, defineDaemon } from "../../core/host/index.js";
import { checkClusters, daemonRequests, faultPlans } from "../../property-tests/index.js";
import { type CheckOptions, type Cluster, cluster, PropertyViolation } from "./index.js";
import { small, withProgram } from "./testing.js";

type Step = DaemonDefinition<{ count: number }, null, null, null>["step"];

const daemonWith = (step: Step, program = "counter") =>
  defineDaemon<{ count: number }, null, null, null>({
    program,
    create: () => ({ count: 0 }),
    step,
  });

const counter = daemonWith((state) => void state.count++);
const idler = daemonWith(() => {}, "idler");

const bare = (allowed: string[] = []): Cluster =>
  cluster({ etcd: false, duration: "5s", faults: "none", accept: allowed });

const watching = (daemon: typeof counter, base = bare()): Cluster =>
  base.daemon(daemon).always("mine", (now) => now.states(daemon).every(({ count }) => count < 99));

/** "passed", or the message of the violation. */
const outcomeOf = (check: Promise<unknown>): Promise<string> =>
  check.then(
    () => "passed",
    (error: unknown) => {
      if (error instanceof PropertyViolation) return error.message;
      throw error;
    },
  );

function warnings(): string[] {
  const lines: string[] = [];
  const warn = vi.spyOn(console, "warn").mockImplementation((line) => void lines.push(line));
  onTestFinished(() => warn.mockRestore());
  return lines;
}

function dropping(base: Cluster): Cluster {
  const counting = base.daemon(counter);
  // Its result is lost.
  counting.always("mine", (now) => now.states(counter).length <= 3);
  return counting.at("2s", "mark later");
}

describe.each<[reason: string, name: string, isProven: boolean, build: (base: Cluster) => Cluster]>(
  [
    [
      "cannot fail",
      "mine",
      true,
      (base) =>
        base.daemon(counter).always("mine", (now) => now.hosts.length > 0, { within: "11m" }),
    ],
    [
      "never looked at the cluster",
      "mine",
      false,
      (base) => base.daemon(counter).always("mine", (now) => now.seconds < 9 || now.quorum()),
    ],
    ["is not part of this check", "mine", true, dropping],
    [
      "saw only the first state of the daemon idler",
      "idler",
      false,
      (base) => watching(idler, base),
    ],
  ],
)("a property that %s", (reason, name, isProven, build) => {
  const undecided = expect.stringMatching(`^Could not tell: "mine" ${reason}`);

  test("is no pass of check or checkClusters", async () => {
    expect(await outcomeOf(build(bare()).check({ seeds: 1 }))).toEqual(undecided);
    const series = checkClusters(fc.constant(null), () => build(bare()), { numRuns: 2 });
    expect(await outcomeOf(series)).toEqual(undecided);
  });

  test("passes if that is allowed", async () => {
    expect(await outcomeOf(build(bare([name])).check({ seeds: 1 }))).toBe("passed");
  });

  test(`${isProven ? "is no pass" : "passes"} in a call for one seed`, async () => {
    warnings();
    const outcome = await outcomeOf(build(bare()).check({ seed: 1 }));
    expect(outcome).toEqual(isProven ? undecided : "passed");
  });
});

test("a violation counts before a property that was never judged", async () => {
  const subject = dropping(bare()).never("late", (now) => now.seconds > 3);
  expect(await outcomeOf(subject.check({ seeds: 1 }))).toMatch(/^"late" was true/);
});

test("a within that is longer than the scenario can still fail, and so can pass", async () => {
  const within = (least: number) =>
    bare()
      .daemon(counter)
      .always("mine", (now) => now.states(counter).length >= least, { within: "2m" })
      .check({ seeds: 1 });
  expect(await outcomeOf(within(3))).toBe("passed");
  expect(await outcomeOf(within(4))).toMatch(/^"mine" was false at 0:02:00/);
});

test("a release of the user's own update that no host boots is no pass", async () => {
  const own = { releases: [{ version: "1010.0.0" }], update: { version: "1000.0.0" } };
  const check = small(own).at("5s", "publish 1010.0.0").check({ seeds: 1 });
  expect(await outcomeOf(check)).toMatch(/^Could not tell: no host booted the release 1010/);
});

test.each<[string, Step, boolean]>([
  ["changes its state", (state) => void state.count++, true],
  ["says something", (_state, _stimulus, _now, { facts }) => void facts.push({ kind: "up" }), true],
  [
    "sends something",
    (_state, { kind }, _now, { effects }) => {
      if (kind === "start") effects.push({ kind: "send", to: "counter-1", message: null });
    },
    true,
  ],
  [
    "arms its timer again and again",
    (_state, _stimulus, _now, { effects }) =>
      void effects.push({ kind: "arm-timer", timer: "tick", delay: 500_000 }),
    false,
  ],
])("a daemon that only %s has worked: %s", async (_, step, hasWorked) => {
  const outcome = await outcomeOf(watching(daemonWith(step)).check({ seeds: 2 }));
  expect(outcome).toMatch(hasWorked ? /^passed$/ : /^Could not tell: .*first state/);
});

test("a daemon that works only in some runs is tested", async () => {
  const served = daemonWith((state, { kind }) => {
    if (kind === "request") state.count++;
  });
  const request = { at: "2s", to: "counter-1", request: null };
  const build = (isAsked: boolean) =>
    bare()
      .daemon(served, { requests: isAsked ? [request] : [] })
      .always("mine", (now) => now.states(served).length <= 3);
  const { runs, idleRuns = 0, daemons } = await checkClusters(fc.boolean(), build, { numRuns: 12 });
  expect(idleRuns).toBeGreaterThan(0);
  expect(daemons).toEqual([{ program: "counter", worked: runs - idleRuns }]);
});

test("beside a daemon that works, an idle one matters only if a property reads it", async () => {
  const outcomes = [watching(counter).daemon(idler), watching(idler).daemon(counter)].map((each) =>
    outcomeOf(each.check({ seeds: 1 })),
  );
  expect(await Promise.all(outcomes)).toEqual(["passed", expect.stringMatching(/daemon idler/)]);
});

test("an idle daemon is no pass although no property reads its states", async () => {
  const subject = bare()
    .daemon(idler)
    .never("mine", (now) => now.said("panic").length > 0);
  expect(await outcomeOf(subject.check({ seeds: 1 }))).toMatch(/^Could not tell: .*daemon idler/);
});

describe("an option", () => {
  const wrong = { witin: "5s" } as never;

  test.each<[string, () => unknown]>([
    ["check", () => small().check(wrong)],
    ["checkClusters", () => checkClusters(fc.nat(), () => small(), wrong)],
    ["always", () => small().always("mine", (now) => now.quorum(), wrong)],
    ["daemon", () => small().daemon(counter, wrong)],
    ["procfile", () => small().procfile("Procfile", wrong)],
    ["compose", () => small().compose("compose.yaml", wrong)],
    ["workload", () => withProgram("").workload({ ports: [80], ...(wrong as object) }).scenario],
    ["rollout", () => small().rollout("policy.yaml", wrong)],
    ["faultPlans", () => faultPlans(small().scenario, wrong)],
    ["daemonRequests", () => daemonRequests(counter, fc.nat(), wrong)],
  ])("that %s does not know is refused", async (_, call) => {
    await expect(async () => call()).rejects.toMatchObject({
      name: "TypeError",
      message: expect.stringContaining("witin"),
    });
  });

  test("that is misspelt gets the right name", async () => {
    await expect(small().check({ seedz: 1 } as CheckOptions)).rejects.toThrow(
      /^check: there is no option seedz; did you mean seeds?\?$/,
    );
  });
});
