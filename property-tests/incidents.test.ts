import { expect, test } from "vitest";
import { drawFaultPlan } from "../sim/faults/index.js";
import { createSimulation, loadScenario } from "../sim/index.js";
import { runHeader } from "../sim/runs/index.js";
import { sampled } from "../sim/testing/sampled.js";
import { storyOf } from "../viz/analysis/incident/index.js";
import { Timeline } from "../viz/analysis/timeline/index.js";

/** The log of a scenario that comes with Orrery. */
function logOf(name: string): Timeline {
  const loaded = loadScenario(`scenarios/${name}.yaml`);
  if (!loaded.ok) throw new Error(`${name} is not valid`);
  const scenario = loaded.value;
  const origin = { scenario, seed: 1, plan: drawFaultPlan(scenario, 1) };
  const timeline = new Timeline(runHeader(origin));
  const simulation = createSimulation(origin, { record: (record) => timeline.append(record) });
  simulation.advance(scenario.duration);
  simulation.finish();
  return timeline;
}

/** What the first sentence about an incident has to say: what was lost, and the cause that its report names. */
const INCIDENTS: readonly (readonly [name: string, sentence: RegExp])[] = [
  ["update/stories/two-permits", /^etcd had no quorum .* the reboot lock lets 2 hosts reboot/],
  ["etcd-863-replace-without-remove", /^etcd had no quorum .* never removed from the member list/],
  ["service/name-conflict", /^app@1\.service was down .* an old container still had its name/],
  ["service/registry-outage", /^app@1\.service was down .* could not pull .* registry was down/],
  ["update/stories/dead-lock-holder", /have not rebooted, because core-3 holds the reboot lock/],
  [
    "update/stories/unlocked-too-early",
    /core-3 crashes on 1010\.0\.0, and core-3 had released the reboot lock/,
  ],
  ["update/stories/mixed-versions", /the etcd of 1010\.0\.0, .* makes the other members crash/],
  ["update/stories/private-locks", /down at the same time .* each of them keeps a reboot lock/],
  [
    "update/stories/broken-after-minutes",
    /^app\.service was down on web .* it crashes on 1010\.0\.0/,
  ],
  [
    "fleet/history/h01-unloads-everything",
    /expired fleet.s registration .* \(the clock of etcd jumped/,
  ],
  ["fleet/history/h12-unit-wedges-agent", /a failed task for app\.service .* blocks fleet on n-1/],
  [
    "service/stale-key",
    /^requests of users failed .* still sent some to n-1 after it was switched off/,
  ],
  [
    "service/etcd-hiccup",
    /^requests of users failed .*etcd had no quorum: core-1 was cut off from/,
  ],
  [
    "service/docker-restart",
    /docker\.service, which was restarted .* Restart=on-failure does not start app@1\.service/,
  ],
  ["service/mass-pull", /never ran, because they could not pull example\/website:1/],
  ["etcd-855-update-cascade", /^etcd had no quorum .* 349\.0\.0, .* makes the other members crash/],
  [
    "coreos-1838-two-reboots",
    /^app@1\.service\b.* fleet could not renew the registration of worker-\d .*network between .* lost 97 %/,
  ],
  ["partial-partition/cloudflare-2020", /elections .* because etcd-1 was cut off from etcd-3/],
];

test.each(sampled(INCIDENTS))("%s: the first sentence names the cause", (name, sentence) => {
  const story = storyOf(logOf(name));
  expect(story.sentence).toMatch(sentence);
  expect(story.steps.some(({ role }) => role === "loss")).toBe(true);
  expect(story.steps.length).toBeLessThanOrEqual(9);
});
