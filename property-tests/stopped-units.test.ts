import { expect, test } from "vitest";
import { cluster } from "../check/cluster/index.js";
import { createSimulation, NO_FAULTS } from "../sim/index.js";
import { runHeader } from "../sim/runs/index.js";
import { problemsIn } from "../viz/analysis/incident/index.js";
import { Timeline } from "../viz/analysis/timeline/index.js";

function problemsOf({ scenario }: ReturnType<typeof cluster>) {
  const origin = { scenario, seed: 1, plan: NO_FAULTS };
  const timeline = new Timeline(runHeader(origin));
  createSimulation(origin, { record: (record) => timeline.append(record) }).advance(
    scenario.duration,
  );
  return problemsIn(timeline)
    .map(({ text }) => text)
    .join("\n");
}

test("a stop on purpose is no problem, but a later start that fails is one", () => {
  const removed = cluster({ faults: "none" })
    .at("10s", "stop etcd2.service on host-3")
    .at("15s", "member-remove host-3");
  expect(problemsOf(removed)).not.toContain("etcd2.service");
  expect(problemsOf(removed.at("30s", "start etcd2.service on host-3"))).toContain(
    "etcd2.service was down on host-3",
  );
});
