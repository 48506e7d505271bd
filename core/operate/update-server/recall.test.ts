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
