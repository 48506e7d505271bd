import { expect, test } from "vitest";
import { stepInPlace } from "../../kernel/index.js";
import { firstChanges, recall, updateServer } from "./index.js";
import { byAda, FLATCAR, omaha } from "./testing/questions.js";

test("a stage that has passed has still passed when its log is recalled", () => {
  const create = () => updateServer.create({ profile: "fixed", epoch: 0 });
  const [state, recalled] = [create(), create()];
  const changes = [
    FLATCAR.policy({ stage: 1 }),
    FLATCAR.release("2.0.0"),
    FLATCAR.publish("2.0.0"),
  ];
  const requests = [omaha("a", "1.0.0"), omaha("a", "2.0.0")];
  for (const stimulus of [...[...firstChanges(), ...changes].map(byAda), ...requests]) {
    const { facts, effects } = stepInPlace(updateServer, state, stimulus, 0);
    recall(recalled, { stimulus, facts, ...(effects[0] && { answer: effects[0].answer }) }, 0);
  }
  expect(recalled.rollouts.get(1)?.hasPassed).toBe(true);
});

test.each([
  ["this version", "done"],
  ["an earlier version", "running"],
])("a finished rollout that %s has resumed is %s when its log is recalled", (_, status) => {
  const create = () => updateServer.create({ profile: "fixed", epoch: 0 });
  const [state, recalled] = [create(), create()];
  const changes = [FLATCAR.policy(), FLATCAR.release("2.0.0"), FLATCAR.publish("2.0.0")];
  const steering = (["pause", "resume"] as const).map((action) =>
    byAda({ kind: "steer-rollout", rollout: 1, action }),
  );
  const requests = [omaha("a", "1.0.0"), omaha("a", "2.0.0"), { kind: "tick" } as const];
  for (const stimulus of [
    ...[...firstChanges(), ...changes].map(byAda),
    ...requests,
    ...steering,
  ]) {
    const { facts, effects } = stepInPlace(updateServer, state, stimulus, 0);
    if (status === "running") for (const fact of facts) Reflect.deleteProperty(fact, "isDone");
    recall(recalled, { stimulus, facts, ...(effects[0] && { answer: effects[0].answer }) }, 0);
  }
  expect([state, recalled].map(({ rollouts }) => rollouts.get(1)?.status)).toEqual([
    "done",
    status,
  ]);
});
