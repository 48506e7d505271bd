import * as fc from "fast-check";
import { expect, test } from "vitest";
import { SECOND } from "../../kernel/index.js";
import { createPod, type KubeletStimulus, nextDue, stepPod } from "./index.js";
import { type Play, play, type Script } from "./testing.js";

const probe = (given = {}) => ({
  initialDelaySeconds: 0,
  periodSeconds: 10,
  timeoutSeconds: 1,
  successThreshold: 1,
  failureThreshold: 3,
  ...given,
});
const main = (name: string, more: Partial<Script> = {}): Script => ({
  name,
  role: "main",
  ...more,
});
const story = (given: Play, wanted = /./) =>
  play(given)
    .filter(([, words]) => wanted.test(words))
    .map((line) => line.join(" "));

test("a pod without probes is ready when the kubelet next lists its containers", () => {
  expect(story({ containers: [main("web")], deletedAt: 5 })).toEqual([
    "0 web starts",
    "0.5 ready",
    "5 web SIGTERM",
    "5 gone",
  ]);
});

test("an init container must succeed, and a sidecar must have started, before the next one starts", () => {
  const containers: Script[] = [
    { name: "init", role: "init", exitsAfter: 2 },
    { name: "proxy", role: "sidecar", startupProbe: probe({ periodSeconds: 4 }) },
    main("web"),
  ];
  expect(story({ containers, until: 9 })).toEqual([
    "0 init starts",
    "2.5 proxy starts",
    "4 proxy startupProbe",
    "4.5 web starts",
    "5.5 ready",
  ]);
});

test("ticks within the initial delay are skipped, so a probe may come almost a period later", () => {
  const containers = [main("web", { livenessProbe: probe({ initialDelaySeconds: 11 }) })];
  expect(story({ containers, until: 25 }, /Probe/)).toEqual(["20 web livenessProbe"]);
});

test("a new container is probed for readiness twice at once, and its period counts from then", () => {
  const containers = [main("web", { readinessProbe: probe(), fails: (_, age) => age < 5 })];
  expect(story({ containers, until: 15 }, /Probe|ready/)).toEqual([
    "0.5 web readinessProbe",
    "1.5 web readinessProbe",
    "11.5 web readinessProbe",
    "11.5 ready",
  ]);
});

test("a liveness probe kills after three failures in a row, and a startup probe holds it back", () => {
  const slow = main("db", {
    livenessProbe: probe({ periodSeconds: 2 }),
    fails: (_, age) => age < 12,
  });
  expect(story({ containers: [slow], until: 35 }, /starts|killed|ready/)).toEqual([
    "0 db starts",
    "0.5 ready",
    "6 db killed",
    "6 db starts",
    "12 db killed",
    "12 db starts",
    "18 db killed",
    "18.5 unready",
    "30.5 db starts",
    "31.5 ready",
  ]);
  const guarded = { ...slow, startupProbe: probe({ failureThreshold: 30 }) };
  expect(story({ containers: [guarded] }, /starts|killed/)).toEqual(["0 db starts"]);
});

test("a container that a probe kills does not wait if it has lived for longer than its back-off", () => {
  const containers = [main("db", { livenessProbe: probe(), fails: () => true })];
  expect(story({ containers, until: 175 }, /starts/).map(parseFloat)).toEqual([0, 30, 60, 90, 120]);
});

test("the waits between restarts double up to five minutes, end at the next retry, and ten good minutes reset them", () => {
  const starts = (exitsAfter: number, until: number) =>
    play({ containers: [main("web", { exitsAfter, exitCode: 1 })], until })
      .filter(([, words]) => words === "web starts")
      .map(([at]) => at);
  expect(starts(1, 950)).toEqual([0, 1.5, 14.5, 39.5, 88.5, 173.5, 342.5, 643.5, 944.5]);
  expect(starts(700, 2200)).toEqual([0, 700.5, 1401.5, 2102.5]);
});

test("the hook and the signal share the grace period, but the signal gets two seconds", () => {
  const ending = (hookTakes: number) =>
    story(
      {
        containers: [main("web", { preStop: {}, hookTakes, stopsAfter: 99 })],
        terminationGracePeriodSeconds: 10,
        deletedAt: 20,
      },
      /SIG|hook/,
    );
  expect(ending(4)).toEqual(["24 web SIGTERM", "30 web SIGKILL"]);
  expect(ending(60)).toEqual(["30 web hook-failed", "30 web SIGTERM", "32 web SIGKILL"]);
});

test("sidecars run their hooks at once, but get the signal last and in reverse order", () => {
  const containers: Script[] = [
    { name: "first", role: "sidecar", preStop: {} },
    { name: "second", role: "sidecar", stopsAfter: 1 },
    main("web", { stopsAfter: 3 }),
  ];
  expect(story({ containers, deletedAt: 10 }, /SIG|preStop|gone/)).toEqual([
    "10 first preStop",
    "10 web SIGTERM",
    "13 second SIGTERM",
    "14 first SIGTERM",
    "14 gone",
  ]);
});

test("after a deletion only the readiness probe goes on", () => {
  const web = main("web", { livenessProbe: probe(), readinessProbe: probe(), stopsAfter: 20 });
  expect(story({ containers: [web], deletedAt: 15 }, /Probe/).slice(-3)).toEqual([
    "10.5 web readinessProbe",
    "20.5 web readinessProbe",
    "30.5 web readinessProbe",
  ]);
});

test("a postStart hook delays the next container, and its failure kills its own", () => {
  const containers = [main("a", { postStart: {}, hookTakes: 3 }), main("b")];
  expect(story({ containers }, /starts/)).toEqual(["0 a starts", "3 b starts"]);
  const failing = [main("a", { postStart: {}, hookTakes: 1, fails: () => true })];
  expect(story({ containers: failing, until: 3 }, /starts|SIG/)).toEqual([
    "0 a starts",
    "1 a SIGTERM",
    "1.5 a starts",
    "2.5 a SIGTERM",
  ]);
});

test("a deletion waits for a postStart hook, and for the starts that were due with it", () => {
  const containers = [main("a", { postStart: {}, hookTakes: 6 }), main("b")];
  expect(story({ containers, deletedAt: 1 }, /starts|SIG/)).toEqual([
    "0 a starts",
    "6 b starts",
    "6.5 a SIGTERM",
    "6.5 b SIGTERM",
  ]);
});

test("no container is restarted while a probe's kill waits for another one", () => {
  const livenessProbe = probe({ periodSeconds: 5, failureThreshold: 1 });
  const containers = [
    main("slow", { livenessProbe, fails: () => true, stopsAfter: 6 }),
    main("crashing", { exitsAfter: 6 }),
  ];
  expect(story({ containers, until: 12 }, /starts/).slice(2)).toEqual([
    "11 slow starts",
    "11.5 crashing starts",
  ]);
});

test("the pod of a Job ends with its container, and its sidecar is stopped", () => {
  const containers: Script[] = [{ name: "proxy", role: "sidecar" }, main("job", { exitsAfter: 4 })];
  expect(story({ containers, restartPolicy: "OnFailure" }).slice(-3)).toEqual([
    "5.5 proxy SIGTERM",
    "5.5 unready",
    "5.5 ended",
  ]);
});

/** A container whose probe gives these results in turn, and then repeats the last. `+` is a success. */
function probed(name: string, results: string, rules: object): Script {
  let count = 0;
  return main("web", {
    [name]: probe(rules),
    fails: () => (results[count++] ?? results.at(-1)) === "-",
  });
}

test.each([
  ["readinessProbe", "+", { successThreshold: 1 }, "ready after 1"],
  ["readinessProbe", "+", { successThreshold: 3 }, "ready after 3"],
  ["readinessProbe", "++-+", { successThreshold: 3 }, "ready after 6"],
  ["readinessProbe", "+-", { failureThreshold: 2 }, "ready after 1, unready after 3"],
  ["readinessProbe", "+--+--+", {}, "ready after 1"],
  [
    "readinessProbe",
    "++---+",
    { successThreshold: 2 },
    "ready after 2, unready after 5, ready after 7",
  ],
  ["livenessProbe", "--+--+", {}, "ready after 0"],
  ["livenessProbe", "--+---+", {}, "ready after 0, web killed after 6"],
  ["livenessProbe", "-----+", {}, "ready after 0, web killed after 3"],
  ["startupProbe", "--+-", {}, "ready after 3"],
  ["startupProbe", "---+", {}, "web killed after 3, ready after 4"],
])("a %s with the results %s and %j gives: %s", (name, results, rules, expected) => {
  const changes: string[] = [];
  let probes = 0;
  for (const [, words] of play({ containers: [probed(name, results, rules)] })) {
    if (words.endsWith("Probe")) probes++;
    // The step that makes a pod unready has already begun the next probe.
    if (words === "unready") changes.push(`unready after ${probes - 1}`);
    else if (/ready|killed/.test(words)) changes.push(`${words} after ${probes}`);
  }
  expect(changes.join(", ")).toBe(expected);
});

test("only the first failure in a row is an event", () => {
  expect(
    story({ containers: [probed("livenessProbe", "+--+-+", {})] }, /failed/).map(parseFloat),
  ).toEqual([20, 50]);
});

test("a tick at the end of the initial delay is not skipped", () => {
  const containers = [probed("livenessProbe", "+", { initialDelaySeconds: 10 })];
  expect(story({ containers, until: 15 }, /Probe/)).toEqual(["10 web livenessProbe"]);
});

test("a probe gets its timeout, does not overlap itself, and ignores the result for another process", () => {
  const containers = [
    main("web", { livenessProbe: probe({ timeoutSeconds: 15, failureThreshold: 1 }) }),
  ];
  const rules = { containers, restartPolicy: "Always", terminationGracePeriodSeconds: 30 } as const;
  const pod = createPod(rules, { relistOffset: 0, retryPeriod: SECOND });
  const at = (time: number, stimulus: KubeletStimulus = { kind: "time" }) =>
    stepPod(rules, pod, stimulus, time * SECOND);
  const acted = { kind: "acted", container: 0, action: "livenessProbe" } as const;
  expect(at(0)).toEqual([]);
  at(3, { kind: "sandbox-ready" });
  at(4);
  expect(nextDue(rules, pod)).toBe(13 * SECOND);
  expect(at(13)).toMatchObject([{ kind: "act", limit: 15 * SECOND }]);
  expect(nextDue(rules, pod)).toBe(Infinity);
  expect(at(23, { ...acted, start: 0, problem: "failed" })).toEqual([]);
  expect(at(24, { ...acted, start: 1, problem: "" })).toMatchObject([{ kind: "act" }]);
});

test("a probe's own grace period replaces that of the pod", () => {
  const web = {
    ...probed("livenessProbe", "---+", { terminationGracePeriodSeconds: 5 }),
    stopsAfter: 99,
  };
  expect(story({ containers: [web] }, /SIG|grace/)).toEqual([
    "30 web SIGTERM",
    "35 web grace-expired",
    "35 web SIGKILL",
  ]);
});

test.each([
  ["main", "Always", 0, "a starts, a exited, a starts"],
  ["main", "OnFailure", 0, "a starts, ended"],
  ["main", "OnFailure", 1, "a starts, a exited, a starts"],
  ["main", "Never", 1, "a starts, a exited, ended"],
  ["init", "Always", 1, "a starts, a exited, a starts"],
  ["init", "Never", 0, "a starts, web starts"],
  ["init", "Never", 1, "a starts, a exited, ended"],
  ["sidecar", "Never", 0, "a starts, web starts, a exited, a starts"],
] as const)(
  "the role %s under the policy %s with the exit code %i gives: %s",
  (role, restartPolicy, exitCode, expected) => {
    const containers = [
      { name: "a", role, exitsAfter: 5, exitCode },
      ...(role === "main" ? [] : [main("web")]),
    ];
    const words = play({ containers, restartPolicy, until: 9 }).map(([, each]) => each);
    expect(words.filter((each) => !/ready/.test(each)).join(", ")).toBe(expected);
  },
);

test("under the policy Never, a container that a probe has killed stays down", () => {
  const containers = [probed("livenessProbe", "-", {})];
  expect(story({ containers, restartPolicy: "Never" }, /starts|ended/)).toEqual([
    "0 web starts",
    "30.5 ended",
  ]);
});

test.each(["main", "sidecar"] as const)(
  "a pod is not ready while one %s container is not",
  (role) => {
    expect(
      story(
        { containers: [{ ...probed("readinessProbe", "-", {}), role }, main("other")] },
        /ready/,
      ),
    ).toEqual([]);
  },
);

test("a grace period of zero skips the preStop hook", () => {
  const containers = [main("web", { preStop: {} })];
  expect(
    story({ containers, deletedAt: 5, terminationGracePeriodSeconds: 0 }, /SIG|preStop/),
  ).toEqual(["5 web SIGTERM"]);
});

const seconds = fc.integer({ min: 0, max: 40 });
const anyProbe = fc.option(
  fc
    .record({ periodSeconds: fc.integer({ min: 1, max: 9 }), initialDelaySeconds: seconds })
    .map(probe),
  { nil: undefined },
);
const anyHook = fc.constantFrom({}, undefined);
const anyScript = (role: Script["role"]) =>
  fc
    .record({
      startupProbe: anyProbe,
      livenessProbe: anyProbe,
      readinessProbe: anyProbe,
      postStart: anyHook,
      preStop: anyHook,
      hookTakes: seconds,
      stopsAfter: seconds,
      exitsAfter: fc.integer({ min: 1, max: 200 }),
      exitCode: fc.constantFrom(0, 1),
      failsUntil: seconds,
    })
    .map((script) => ({
      ...script,
      role,
      fails: (_: unknown, age: number) => age < script.failsUntil,
    }));

// A stop that waits for a sidecar or a hook without a limit would hang a drain.
test("whatever its containers do, a deleted pod only completes its sync, and is then gone within its grace period and 3 s", async () => {
  const pods = fc.record({
    first: fc.array(fc.oneof(anyScript("init"), anyScript("sidecar")), { maxLength: 3 }),
    others: fc.array(anyScript("main"), { minLength: 1, maxLength: 3 }),
    restartPolicy: fc.constantFrom("Always", "OnFailure", "Never"),
    terminationGracePeriodSeconds: seconds,
    deletedAt: fc.integer({ min: 0, max: 150 }),
  });
  await fc.assert(
    fc.property(pods, ({ first, others, ...given }) => {
      const containers = [...first, ...others].map((each, i) => ({ ...each, name: `c${i}` }));
      const lines = play({ ...given, containers, until: 2_000 });
      const [goneAt, last] = lines.at(-1) ?? [];
      expect(last).toBe("gone");
      // A sync can kill a container, start it, wait for its hook, and kill it for that hook's failure.
      const stop = given.terminationGracePeriodSeconds + 3;
      const late = lines.filter(([at]) => at > given.deletedAt).map(([, words]) => words);
      const sync = containers.map(({ postStart, livenessProbe, startupProbe, hookTakes }) => {
        return (postStart ? hookTakes + stop : 0) + ((livenessProbe ?? startupProbe) ? stop : 0);
      });
      expect(goneAt).toBeLessThanOrEqual(sync.reduce((a, b) => a + b, given.deletedAt + 1 + stop));
      const starts = late.filter((words) => /starts/.test(words));
      expect(starts).toEqual([...new Set(starts)]);
    }),
  );
});
