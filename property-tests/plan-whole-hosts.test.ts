import { expect, test } from "vitest";
import { DAY, HOUR, type Micros, SECOND } from "../core/kernel/index.js";
import { runs } from "../core/kernel/testing/sample.js";
import { createSimulation, NO_FAULTS, parseScenario, type Scenario } from "../sim/index.js";
import { PlanRunner } from "../sim/plan/plan-runner.js";
import { openPlan } from "./conformance/plan/staged-plan.js";

const SEEDS = runs(10);
const HOSTS = 16;
const PUBLISHED: Micros = 36 * HOUR;

/** After 36 hours, the hosts' checks are spread evenly, as in a plan. */
const TEXT = `
orrery: 1
name: whole-hosts
duration: 3d
hosts:
  - group: web
    count: ${HOSTS}
    os: { version: 1.0.0 }
    boot: 20s
    cloud_config: |
      #cloud-config
      coreos: { update: { reboot-strategy: reboot } }
releases:
  - { version: 2.0.0, size: 300MB }
update: { version: 1.0.0, max_updates_per_period: 1, period: 1h }
timeline:
  - { at: 36h, do: publish, version: 2.0.0 }
`;

function scenario(): Scenario {
  const parsed = parseScenario(TEXT, { file: "whole-hosts.yaml" });
  if (!parsed.ok) throw new Error(JSON.stringify(parsed.diagnostics));
  return parsed.value;
}

/** Returns when the last of the simulated hosts runs the release. */
function simulated(seed: number): Micros {
  const updated = new Map<string, Micros>();
  const simulation = createSimulation(
    { scenario: scenario(), seed, plan: NO_FAULTS },
    {
      record({ at, data, host, kind }) {
        const { status, version } = data as { readonly status?: string; readonly version?: string };
        const isUp = kind === "update.status" && status === "IDLE" && version === "2.0.0";
        if (isUp && !updated.has(host)) updated.set(host, at);
      },
    },
  );
  simulation.advance(3 * DAY);
  expect(updated.size).toBe(HOSTS);
  return Math.max(...updated.values()) - PUBLISHED;
}

function planned(seed: number): Micros {
  const plan = openPlan(HOSTS, 30 * SECOND, {
    policy: { maxUpdatesPerPeriod: 1, periodInterval: HOUR, updateTimeout: HOUR },
  });
  return Math.max(...new PlanRunner(plan).run(seed).up);
}

const median = (values: readonly number[]): number =>
  [...values].sort((a, b) => a - b)[Math.floor(values.length / 2)] ?? 0;

test("a planned rollout takes as long as one of whole hosts", () => {
  const seeds = Array.from({ length: SEEDS }, (_, i) => i + 1);
  const whole = median(seeds.map(simulated));
  const plan = median(Array.from({ length: 300 }, (_, i) => planned(i + 1)));
  expect(Math.abs(plan - whole) / whole).toBeLessThan(0.03);
});
