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

test.each([
  ["panics before it gets the reply to its release", 25],
  ["gets the reply to its release after another one has taken the lock", 186],
])("reboot-lock-own raises no false alarm if a host %s", (_, seed) => {
  const loaded = loadScenario("scenarios/update/reboot-lock.yaml");
  if (!loaded.ok) throw new Error("the scenario is not valid");
  expect(judge({ scenario: loaded.value, seed })).toMatchObject({ broken: [], crash: null });
});

const FALSE_ALARMS: readonly (readonly [when: string, scenario: string, seed: number])[] = [
  ["another watch of the stream is refused", "etcd/auth-faults", 36],
  ["the leader drops a write while it hands over the lead", "etcd/compaction", 3089],
  ["a member that is cut off lists old leases", "etcd/v3-faults", 3031],
  ["a host is added as a learner, and then as a voter", "etcd/members", 64],
  ["etcd is slow to elect its first leader", "fleet/cases/short-outage", 4006],
  ["a unit is destroyed and started again", "fleet/cases/operators", 1021],
  ["a host is paused for a whole download", "swarm/cluster", 1032],
  ["the update service drops a report after a day", "update/stories/silent-for-a-day", 34],
  ["each attempt of a download fails within a second", "update/given-up", 36],
  ["the check after a rollback is lost", "update/policies", 5025],
  ["a stop is cancelled long after an automatic restart", "systemd/kills", 5019],
  ["a unit starts at the very end of its start limit's interval", "systemd/operators", 9030],
  ["a worker boots a second before etcd's election", "service/sidekick-elsewhere", 5017],
];

test.each(sampled(FALSE_ALARMS))("no false alarm is raised if %s", (_, name, seed) => {
  const loaded = loadScenario(`scenarios/${name}.yaml`);
  if (!loaded.ok) throw new Error("the scenario is not valid");
  expect(judge({ scenario: loaded.value, seed })).toMatchObject({ failed: false, crash: null });
});

test("update_engine that restarts with an installed update marks its slot good again, and raises no false alarm", () => {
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
  expect(judge({ scenario: loaded.value, seed: 1, invariants: "events" })).toMatchObject({
    failed: false,
    crash: null,
  });
});
