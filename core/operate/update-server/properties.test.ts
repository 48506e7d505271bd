import * as fc from "fast-check";
import { expect, test } from "vitest";
import { hashState, stepImmutable, stepInPlace } from "../../kernel/index.js";
import { runs } from "../../kernel/testing/sample.js";
import { recall, type ServerState, updateServer } from "./index.js";
import { CAP, course } from "./testing/course.js";

const create = () => updateServer.create({ profile: "fixed", epoch: 0 });

test("only approved releases of rollouts that are not stopped are granted, and never beyond the cap", async () => {
  let grants = 0;
  const property = fc.property(course, (steps) => {
    const state = create();
    for (const [stimulus, now] of steps) {
      const { facts } = stepInPlace(updateServer, state, stimulus, now);
      for (const { id, instances } of state.service.applications.values()) {
        const records = state.apps.get(id);
        expect([...(records?.hosts.keys() ?? [])]).toEqual([...instances.keys()]);
        const grant = facts.find((fact) => fact.kind === "service.granted");
        if (grant === undefined || !instances.has(grant.host)) continue;
        grants += 1;
        // A host that was given up may come back, but then nobody else begins.
        const places = [...instances.values()].filter(
          (each) => each.updateInProgress && !each.isLost && !each.awaitsReboot,
        );
        expect(places.length).toBeLessThanOrEqual(CAP);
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
  await fc.assert(property, { numRuns: runs(500) });
  expect(grants).toBeGreaterThan(0);
});

test("both runners agree, and a refused change leaves no trace", async () => {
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
  await fc.assert(property, { numRuns: runs(100) });
});

/** What the service has promised to hosts and operators. */
function decisionsOf({ service, apps, rollouts, rebootGroups }: ServerState) {
  return {
    barred: [...service.denied].sort(),
    hosts: [...service.applications.values()].map(({ instances }) =>
      [...instances.values()].map(
        ({ host, status, version, updateInProgress, lastUpdateVersion, lastGranted }) =>
          [host, status, version, updateInProgress, lastUpdateVersion, lastGranted].join(),
      ),
    ),
    catalog: [...apps.values()].map(({ releases, channels, stops = new Map() }) => [
      releases,
      channels,
      stops,
    ]),
    rollouts: [...rollouts.values()].map(({ id, version, status, haltReason, isCurrent }) =>
      [id, version, status, haltReason, isCurrent].join(),
    ),
    slots: rebootGroups,
  };
}

test("a log that is recalled gives the decisions of the service that wrote it", async () => {
  const property = fc.property(course, (steps) => {
    const [state, recalled] = [create(), create()];
    for (const [stimulus, now] of steps) {
      const {
        facts,
        effects: [reply],
      } = stepInPlace(updateServer, state, stimulus, now);
      expect(
        recall(recalled, { stimulus, facts, ...(reply && { answer: reply.answer }) }, now),
      ).toBeNull();
      expect(decisionsOf(recalled)).toEqual(decisionsOf(state));
    }
  });
  await fc.assert(property, { numRuns: runs(200) });
});
