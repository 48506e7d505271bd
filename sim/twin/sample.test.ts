import { expect, test } from "vitest";
import { DAY, HOUR, SECOND } from "../../core/kernel/index.js";
import {
  afterFirstLook,
  DEFAULT_DRIVER_POLICY,
  type DriverPolicy,
} from "../../core/operate/rollout/index.js";
import { ALL } from "../../core/rules/policy/index.js";
import { withAssumptions } from "./durations.js";
import { type CaseName, RehearsalModel } from "./rehearsal-run.js";
import { rehearse } from "./rehearse.js";
import { courseOfAll, type Sample, sampleOf } from "./sample.js";
import { configFor, looksOf, raucHost } from "./testing.js";

const time = { low: 5 * SECOND, high: 10 * SECOND, source: "given" } as const;
const durations = withAssumptions({ install: time, reboot: time, health: time });
const FIRST = { at: 0, share: ALL / 4 };
const REST = { at: DAY, share: ALL };

function fleet(length: number, changes: Partial<DriverPolicy>, done = 0) {
  const looks = looksOf(
    Array.from({ length }, (_, n) =>
      raucHost(
        n + 4,
        n < done
          ? {
              version: "2",
              slots: raucHost(4).slots.map((slot) => ({ ...slot, version: slot.version && "2" })),
            }
          : {},
      ),
    ),
  );
  return {
    looks,
    config: configFor(looks, { policy: { ...DEFAULT_DRIVER_POLICY, maxReboots: 3, ...changes } }),
  };
}

test.each<[string, Partial<DriverPolicy>, number?]>([
  ["no waits", {}],
  ["a small first wave", { waves: [{ at: 0, share: ALL / 10 }, REST] }],
  ["a first wave that is done", { waves: [FIRST, REST] }, 4],
  ["a named canary", { waves: [{ at: 0, share: ALL, machines: ["h19"] }, REST] }],
  ["waves that leave hosts out", { waves: [FIRST] }],
  ["a throttle", { throttle: { from: ALL / 10, over: DAY } }],
  [
    "a period and a window",
    {
      maxPerPeriod: 2,
      window: { dayOfWeek: 6, hour: 12, minute: 0, lengthNs: 4.5 * HOUR * 1_000 },
    },
  ],
  [
    "a group",
    {
      groups: [
        { name: "web", min: 13, machines: Array.from({ length: 14 }, (_, n) => `h${n + 4}`) },
      ],
    },
  ],
])("a sample agrees with a simulation of all hosts, with %s", (_, policy, done) => {
  const all = fleet(16, policy, done);
  const { state } = afterFirstLook(all.looks, all.config);
  const sample = sampleOf(all.looks, all.config, state, 0);
  if (sample === null) throw new Error("all hosts were taken");
  const run = ({ looks, config }: Pick<Sample, "looks" | "config">, name: CaseName) =>
    new RehearsalModel(looks, config, durations).run(
      { name, seed: 1, pace: "slowest" },
      () => false,
    );
  expect(run(sample, "no-boot").begun).toEqual(run(all, "no-boot").begun);
  const [part, whole] = [run(sample, "good"), run(all, "good")];
  expect(part).toMatchObject({ violations: [], ended: { cause: whole.ended?.cause } });
  const course = courseOfAll(state, [part], durations.command);
  expect(course).toHaveLength(whole.updated);
  expect((course.at(-1)?.high ?? 0) / whole.took).toBeCloseTo(1, 1);
});

test("the sentences count all hosts, or say that the sample was used up", () => {
  const { looks, config } = fleet(80, {
    waves: [FIRST, { at: DAY, share: ALL / 2 }],
    gates: [{ kind: "port", port: 80 }],
    halt: { failures: 15, silent: 15 },
  });
  const text = rehearse(looks, config, { seeds: 3, durations }).lines.join("\n");
  expect(text).toMatch(/^40 hosts in roughly 24 to 25 h\. .* no place for 40 of the hosts/);
  expect(text).toContain("doesn't boot stops after at least 8 hosts");
  expect(text).toContain("in its first wave, after at most 20 hosts");
});
