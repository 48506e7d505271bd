import fc from "fast-check";
import { expect, test } from "vitest";
import { hashState, stepImmutable, stepInPlace } from "../kernel/index.js";
import { runs } from "../kernel/testing/sample.js";
import { updateServer } from "./index.js";
import { CAP, course } from "./testing/course.js";

const create = () => updateServer.create({ profile: "fixed", epoch: 0 });

test("only approved releases of rollouts that are not stopped are granted, and never beyond the cap", () => {
  let grants = 0;
  const property = fc.property(course, (steps) => {
    const state = create();
    for (const [stimulus, now] of steps) {
      const { facts } = stepInPlace(updateServer, state, stimulus, now);
      for (const { id, instances } of state.service.applications.values()) {
        const records = state.apps.get(id);
        expect([...(records?.hosts.keys() ?? [])]).toEqual([...instances.keys()]);
        expect(
          [...instances.values()].filter((each) => each.updateInProgress).length,
        ).toBeLessThanOrEqual(CAP);
        const grant = facts.find((fact) => fact.kind === "service.granted");
        if (grant === undefined || !instances.has(grant.host)) continue;
        grants += 1;
        expect(records?.releases.get(grant.version)?.approvedBy).toBe("ada");
        const rollout = [...state.rollouts.values()].find(
          ({ appId, isCurrent }) => appId === id && isCurrent,
        );
        if (rollout?.status === "aborted") expect(grant.version).not.toBe(rollout.version);
        else expect(["running", "done"]).toContain(rollout?.status);
      }
      expect(state.rebootGroups.get("default")?.holders.size ?? 0).toBeLessThanOrEqual(1);
    }
  });
  fc.assert(property, { numRuns: runs(500) });
  expect(grants).toBeGreaterThan(0);
});

test("both runners agree, and a refused change leaves no trace", () => {
  const property = fc.property(course, (steps) => {
    const owned = create();
    let kept = create();
    for (const [stimulus, now] of steps) {
      const { state, ...outcome } = stepImmutable(updateServer, kept, stimulus, now);
      expect(outcome).toEqual(stepInPlace(updateServer, owned, stimulus, now));
      if ("problem" in (outcome.effects[0]?.answer ?? {})) expect(state).toBe(kept);
      kept = state;
    }
    expect(hashState(kept)).toEqual(hashState(owned));
  });
  fc.assert(property, { numRuns: runs(100) });
});
