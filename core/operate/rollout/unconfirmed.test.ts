import { expect, test } from "vitest";
import { MINUTE } from "../../kernel/index.js";
import { FakeHosts } from "./testing/hosts.js";

const GUARD = "no driver confirmed the boot in time, so the guard unit took the host back";
const KEY = "h2 presented a host key that differs from those in the known_hosts files";

/** Looks at h2 fail with `error` on the release, until its guard unit reboots it. */
function takenBack(error: string) {
  const world = new FakeHosts(3);
  world.defect = "hang";
  const host = world.host("h2");
  const driver = world.start();
  world.runUntil(() => !host.isUp);
  world.after(MINUTE, () => Object.assign(host, { error, refusesLogin: error === KEY }));
  world.after(3 * MINUTE, () => {
    const failure = { cause: "unhealthy", detail: GUARD };
    const note = { ...host.note, phase: "rebooting-back", bootId: "boot-1", failure };
    world.reset(Object.assign(host, { note, next: "A", error: "no route", refusesLogin: false }));
  });
  return { world, host, driver };
}

test.each([
  [KEY, [KEY]],
  ["no route", []],
])("the failure of a host that was not confirmed keeps the error: %s", (error, printed) => {
  const { world, driver } = takenBack(error);
  const detail = `${GUARD}; the driver could not reach it: ${error}`;
  expect(driver.finish().detail).toBe(detail);
  const waits = driver.facts.filter((fact) => fact.kind === "rollout.waiting");
  expect(waits.map((fact) => fact.detail).filter(Boolean)).toEqual(printed);
  expect(world.start().finish().detail).toBe(detail);
});

test("a release that went back while no driver ran has not been judged", () => {
  const { world, host, driver } = takenBack(KEY);
  driver.lifetime = 0;
  world.runUntil(() => host.isUp);
  expect(world.start().finish().detail).toBe(`${GUARD}; the release has not been judged`);
});
