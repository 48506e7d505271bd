import * as fc from "fast-check";
import { expect, test } from "vitest";
import { kernel } from "../../core/index.js";
import { heartbeat } from "./heartbeat.js";
import { simulate } from "./heartbeat-world.js";

test("a silent peer is restarted after the timeout", () => {
  const state = heartbeat.create({ timeout: 3 * kernel.SECOND });
  kernel.stepInPlace(heartbeat, state, { kind: "beat" }, 0);
  const silence = { kind: "timer", timer: "silence" } as const;
  const { facts, effects } = kernel.stepInPlace(heartbeat, state, silence, 3 * kernel.SECOND);
  expect(facts).toEqual([{ kind: "heartbeat.peer-lost", silentFor: 3 * kernel.SECOND }]);
  expect(effects).toEqual([{ kind: "restart-peer" }]);
});

test("one seed gives one history", async () => {
  await fc.assert(
    fc.property(fc.nat(), (seed) => {
      expect(simulate(seed, kernel.MINUTE)).toEqual(simulate(seed, kernel.MINUTE));
    }),
  );
});

test("a peer is lost only after it was found", async () => {
  await fc.assert(
    fc.property(fc.nat(), (seed) => {
      const kinds = simulate(seed, kernel.HOUR).map((line) => line.split(".")[1]);
      const expected = kinds.map((_, i) => (i % 2 === 0 ? "peer-found" : "peer-lost"));
      expect(kinds).toEqual(expected);
    }),
  );
});
