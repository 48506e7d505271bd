import { expect, test } from "vitest";
import type { ClusterState, EngineTask } from "../../../../models/fleet/index.js";
import { NOTHING } from "../../../../models/fleet/testing/requirements.js";
import { checkAgents, checkPass } from "./pass.js";

const cluster: ClusterState = {
  jobs: [{ name: "web", targetState: "launched", machine: "gone", requirements: NOTHING }],
  globals: [],
  machines: [{ id: "up", metadata: {} }],
};
const unschedule: EngineTask = { type: "UnscheduleUnit", unit: "web", machine: "gone", reason: "" };
const schedule: EngineTask = {
  type: "AttemptScheduleUnit",
  unit: "web",
  machine: "up",
  reason: "",
};

test("the unit of a lost machine must get another one in the same pass", () => {
  expect(() => checkPass(cluster, [])).toThrow("on a machine that is gone");
  expect(() => checkPass(cluster, [unschedule])).toThrow("without a machine, but up can run it");
  expect(() => checkPass(cluster, [unschedule, schedule])).not.toThrow();
});

test("a unit must not move to the machine that it is on", () => {
  expect(() => checkPass(cluster, [unschedule, { ...schedule, machine: "gone" }])).toThrow(
    "to the machine that it is on",
  );
});

test("an agent must take one of two units that are in conflict", () => {
  const requirements = { ...NOTHING, conflicts: ["web*"] };
  const job = { targetState: "launched", machine: "up", requirements };
  const rivals = { ...cluster, jobs: ["web1", "web2"].map((name) => ({ ...job, name })) };
  expect(() => checkAgents(rivals)).not.toThrow();
  expect(() => checkAgents(rivals, (_, units) => [...units])).toThrow("takes web1 and web2");
  expect(() => checkAgents(rivals, () => [])).toThrow("leaves web1 out without a reason");
});
