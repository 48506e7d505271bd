import { afterEach, expect, test, vi } from "vitest";
import type { InvariantMode } from "../../core/cluster/index.js";
import { TRIALS } from "../../core/trials/index.js";
import { NO_FAULTS } from "../scenario/index.js";
import { scenarioOf } from "../scenario/testing.js";
import { Simulation } from "./simulation.js";

afterEach(() => {
  vi.restoreAllMocks();
});

const scenario = scenarioOf(`orrery: 1
name: idle
duration: 1s
hosts:
  - { name: h, member: false, os: { version: 1.0.0 }, boot: 10ms }
releases: [{ version: 1.0.0 }]
update: { group: stable, channel: stable, version: 1.0.0 }
`);

test.each<[InvariantMode, typeof scenario.bugs, boolean]>([
  ["events", [], false],
  ["events", ["etcd-stale-read"], true],
  ["trials", [], true],
  ["every-step", [], true],
])("a run with %s and the bugs %j has trials: %s", (invariants, bugs, hasTrials) => {
  const create = vi.spyOn(TRIALS.raft, "create");
  const run = new Simulation({
    scenario: { ...scenario, bugs },
    seed: 1,
    plan: NO_FAULTS,
    invariants,
  });
  run.advance(scenario.duration);
  expect(run.finish().verdict).toBe("held");
  expect(create.mock.calls.length > 0).toBe(hasTrials);
});
