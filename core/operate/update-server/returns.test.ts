import { expect, test } from "vitest";
import { HOUR } from "../../kernel/index.js";
import { FLATCAR } from "./testing/questions.js";
import { Service } from "./testing/service.js";

const HOSTS = ["a", "b", "c"];

function published(rules: Parameters<typeof FLATCAR.policy>[0] = {}): Service {
  const policy = FLATCAR.policy({ safeMode: false, maxUpdatesPerPeriod: 9, ...rules });
  return new Service(policy, FLATCAR.release("2.0.0"), FLATCAR.publish("2.0.0"));
}

/** All hosts have updated in the boot "second", and have been silent since. */
function cutOff(): Service {
  const service = published();
  for (const host of HOSTS) service.update(host);
  service.wait(3 * HOUR);
  expect(service.rollout).toMatchObject({ status: "halted", haltReason: "silent" });
  return service;
}

function comeBack(service: Service, boots = ["second", "second", "second"], version = "2.0.0") {
  for (const [i, boot] of boots.entries()) service.send(HOSTS[i] ?? "", version, undefined, boot);
  service.wait(HOUR / 2);
  return service.rollout?.status;
}

test("a halt ends when its hosts return in the same boot, and their later loss still counts", () => {
  const service = cutOff();
  expect(comeBack(service)).toBe("done");
  expect(service.state.activity.find(({ kind }) => kind === "rollout-resumed")).toMatchObject({
    author: null,
    text: expect.stringContaining("has resumed: all silent hosts are back, 3 of them without"),
  });
  service.wait(8 * HOUR);
  expect(service.rollout?.status).toBe("halted");
});

test.each([
  ["is still silent", ["second", "second"]],
  ["was reset", ["second", "second", "third"]],
])("a halt stays if one host %s", (_, boots) => {
  expect(comeBack(cutOff(), boots)).toBe("halted");
});

test.each([
  ["an abort", { kind: "steer-rollout", rollout: 1, action: "abort" }, "aborted"],
  ["a restore", { kind: "restore" }, "halted"],
  ["switching updates off", FLATCAR.policy({ updatesEnabled: false }), "halted"],
] as const)("nothing resumes after %s", (_, change, status) => {
  const service = cutOff();
  service.change(change);
  expect(comeBack(service)).toBe(status);
});

test.each([
  { isPaused: false, boot: "first", version: "1.0.0", status: "running" },
  { isPaused: true, boot: "first", version: "1.0.0", status: "halted" },
  { isPaused: false, boot: "second", version: "2.0.0", status: "halted" },
  { isPaused: false, boot: "second", version: "1.0.0", status: "halted" },
])("a host returns from silence in its update: %o", ({ isPaused, boot, version, status }) => {
  const service = published({ halt: { silent: 1 } });
  service.send("a", "1.0.0", undefined, "first");
  if (isPaused) service.steer("pause");
  service.wait(3 * HOUR);
  expect(service.rollout?.status).toBe("halted");
  expect(comeBack(service, [boot], version)).toBe(status);
});
