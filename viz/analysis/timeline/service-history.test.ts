import * as fc from "fast-check";
import { expect, test } from "vitest";
import { LOG_VERSION, stepInPlace } from "../../../core/kernel/index.js";
import { updateServer } from "../../../core/operate/update-server/index.js";
import { course } from "../../../core/operate/update-server/testing/course.js";
import { openingOf, SERVICE_PROGRAM, type ServedHost } from "../../../core/view/index.js";
import { ServiceHistory } from "./service-history.js";
import { Timeline } from "./timeline.js";

const comparable = (hosts: readonly ServedHost[]) =>
  hosts
    .filter(({ groupKey }) => groupKey !== "")
    .map(({ id, groupKey, version, status, grant, slot }) =>
      [id, groupKey, version, status, grant?.version, slot?.group].join(),
    )
    .sort();

test("a snapshot and the facts after it show the hosts and rollouts that the service has", async () => {
  await fc.assert(
    fc.property(course, fc.nat(40), (steps, cut) => {
      const state = updateServer.create({ profile: "fixed", epoch: 0 });
      for (const [stimulus, at] of steps.slice(0, cut))
        stepInPlace(updateServer, state, stimulus, at);
      const origin = { program: SERVICE_PROGRAM, file: 2, before: openingOf(state, 0) };
      const timeline = new Timeline({ orrery: LOG_VERSION, kind: "recording", origin });
      for (const [stimulus, at] of steps.slice(cut)) {
        for (const { kind, ...data } of stepInPlace(updateServer, state, stimulus, at).facts)
          timeline.append({
            seq: timeline.length,
            at,
            host: "",
            type: "fact",
            kind,
            data,
            cause: null,
          });
      }
      const history = ServiceHistory.of(timeline) as ServiceHistory;
      const { hosts, rollouts } = openingOf(state, 0);
      expect(comparable(history.hosts())).toEqual(comparable(hosts));
      for (const { groupKey, phases } of rollouts)
        expect(history.rolloutOf(groupKey)?.phases.at(-1)?.status).toBe(phases[0]?.status);
    }),
    { numRuns: 150 },
  );
});
