import { expect, test } from "vitest";
import { MINUTE } from "../core/kernel/index.js";
import { createSimulation, loadScenario, NO_FAULTS } from "../sim/index.js";
import { runHeader } from "../sim/runs/index.js";
import { explainHost, explainStuckHosts, sentenceOf } from "../viz/analysis/explain/index.js";
import { Timeline } from "../viz/analysis/timeline/index.js";

/** The log of a scenario that comes with Orrery, up to a time. */
function logOf(name: string, minutes: number): Timeline {
  const loaded = loadScenario(`scenarios/${name}.yaml`);
  if (!loaded.ok) throw new Error(`${name} is not valid`);
  const origin = { scenario: loaded.value, seed: 1, plan: NO_FAULTS };
  const timeline = new Timeline(runHeader(origin));
  const simulation = createSimulation(origin, { record: (record) => timeline.append(record) });
  simulation.advance(minutes * MINUTE);
  return timeline;
}

test.each([
  [
    "first-light",
    8,
    "core-1",
    /^core-1 has installed 1010\.0\.0, but .* core-2 holds the reboot lock/,
  ],
  ["update/lock-contention", 20, "web-2", /because etcd holds the reboot lock since 0:01:00/],
  ["update/safe-mode", 40, "web-1", /^web-1 has not come up since its reboot into 1010\.0\.0/],
  ["update/safe-mode", 40, "web-2", /^web-2 still runs .* updates are disabled for its group/],
  [
    "update/reboot-window",
    180,
    "daily-1",
    /but has not rebooted, because its reboot window is closed/,
  ],
  ["update/night", 20, "never-1", /but has not rebooted, because locksmithd doesn't run/],
  ["update/office-hours", 120, "web-1", /because updates are offered in office hours only/],
  ["update/panic", 25, "web-1", /because 1010\.0\.0 panicked and it went back/],
  ["update/paused", 12, "web-4", /because updates are disabled for its group/],
  ["update/fedora-coreos", 8, "node-3", /because node-2 had the FleetLock server's slots/],
  ["update/rollout", 12, "web-2", /because as many hosts as allowed have begun to update/],
])("%s after %i minutes: why %s waits", (name, minutes, host, answer) => {
  const timeline = logOf(name, minutes);
  const why = explainHost(timeline, host, timeline.duration);
  expect(why && sentenceOf(why)).toMatch(answer);
  expect(why?.moments.length).toBeGreaterThan(0);
  expect(explainStuckHosts(timeline, timeline.duration)).toContainEqual(why);
});
