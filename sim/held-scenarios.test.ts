import { expect, test } from "vitest";
import { judge, loadScenario, parseScenario } from "./index.js";
import { sampled, scenariosIn } from "./testing/sampled.js";

/** Folders whose scenarios hold with every seed. The test of golden hashes runs seed 1. */
const FOLDERS = ["fleet/cases", "swarm", "systemd"];

const files = FOLDERS.flatMap((folder) =>
  scenariosIn(`scenarios/${folder}`).map((name) => `${folder}/${name}`),
);

test.each(sampled(files))("%s holds with another seed", (name) => {
  const loaded = loadScenario(`scenarios/${name}`);
  expect(loaded.ok ? loaded.warnings : loaded.diagnostics).toEqual([]);
  if (!loaded.ok) return;
  const verdict = judge({ scenario: loaded.value, seed: 2 });
  expect(verdict).toMatchObject({ failed: false, broken: [], crash: null });
});

test("update_engine that restarts with an installed update marks its slot good again", () => {
  const loaded = parseScenario(
    `orrery: 1
name: restarted
duration: 10m
hosts: [{ name: web, os: { version: 1.0.0 } }]
releases: [{ version: 1.0.0 }, { version: 2.0.0, size: 1MB }]
network: { services: { latency: 2s } }
update: { version: 2.0.0, first_check: 3h }
reboot: { strategy: off }
timeline: [{ at: 2m, do: attempt-update, hosts: web }, { at: 5m, do: attempt-update, hosts: web }, { at: 8m, do: attempt-update, hosts: web }]
faults:
  plan:
    - { at: 2m14s, for: 1s, kind: kill-process, host: web, unit: update-engine.service }
    - { at: 5m5s, for: 1s, kind: kill-process, host: web, unit: update-engine.service }
expect: [{ facts: service.granted, count: 3, during: 0s.. }]`,
    { file: "restarted.yaml" },
  );
  if (!loaded.ok) throw new Error("the scenario is not valid");
  expect(judge({ scenario: loaded.value, seed: 1 })).toMatchObject({
    failed: false,
    crash: null,
  });
});
