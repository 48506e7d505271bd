import * as fc from "fast-check";
import { DAY, HOUR, MINUTE, type Micros, SECOND } from "../../../kernel/index.js";
import { type Change, firstChanges, type ServerStimulus } from "../index.js";
import { byAda, FCOS, FLATCAR, fleetLock, graph, omaha } from "./questions.js";

/** No policy of a course lets more hosts of a group update at once. */
export const CAP = 2;

const VERSIONS = ["1.0.0", "2.0.0", "3.0.0"];

const host = fc.constantFrom("a", "b", "c d", "__proto__");
const version = fc.constantFrom("1.0.0", ...VERSIONS);

const action = fc.constantFrom("pause", "resume", "abort");

const rules = fc.record(
  {
    maxUpdatesPerPeriod: fc.integer({ min: 1, max: CAP }),
    updatesEnabled: fc.boolean(),
    safeMode: fc.boolean(),
    soak: fc.constant(HOUR),
    halt: fc.constantFrom({ failures: 1 }, { silent: 1 }),
    waves: fc.constant([
      { at: 0, share: 500_000 },
      { at: HOUR, share: 1_000_000 },
    ]),
  },
  { requiredKeys: ["maxUpdatesPerPeriod"] },
);

const change = fc.constantFrom(FLATCAR, FCOS).chain(({ appId, group, ...app }) =>
  fc.oneof<fc.Arbitrary<Change>[]>(
    version.map(app.publish),
    version.map(app.floor),
    fc.record({ kind: fc.constant("steer-release"), appId: fc.constant(appId), version, action }),
    rules.map(app.policy),
    version.map((id) => app.release(id, {}, false)),
    fc.record({
      kind: fc.constantFrom("approve-release", "delete-release"),
      appId: fc.constant(appId),
      releaseId: version,
    }),
    fc.record({
      kind: fc.constantFrom("forget-host", "retry-host"),
      appId: fc.constant(appId),
      host,
    }),
    fc.constantFrom<Change[]>(
      { kind: "delete-group", appId, groupId: group.id },
      { kind: "delete-channel", appId, channelId: group.channelId ?? "" },
      { kind: "delete-app", appId },
      ...firstChanges(),
    ),
  ),
);

const steering = fc.record({
  kind: fc.constant("steer-rollout"),
  rollout: fc.integer({ min: 1, max: 4 }),
  action,
});

const event = fc.constantFrom(
  { type: 13, result: 1 },
  { type: 3, result: 1 },
  { type: 3, result: 0, errorCode: 10 },
  { type: 3, result: 2, previousVersion: "1.0.0" },
);

const stimulus = fc.oneof<fc.Arbitrary<ServerStimulus>[]>(
  fc.constant({ kind: "tick" }),
  change.map(byAda),
  steering.map(byAda),
  host.map((id) => omaha(id, "1.0.0")),
  fc.tuple(host, version, event, fc.constantFrom("first", "second")).map((all) => omaha(...all)),
  fc.tuple(host, version).map(([id, runs]) => graph(`z${id}`, runs)),
  fc
    .tuple(fc.constantFrom("pre-reboot", "steady-state"), host)
    .map(([purpose, id]) => fleetLock(purpose, `z${id}`)),
);

const OPENING = [
  ...firstChanges(),
  ...[FLATCAR, FCOS].flatMap((app) => [
    ...VERSIONS.map((each) => app.release(each)),
    app.publish("2.0.0"),
  ]),
];

const wait = fc.constantFrom(0, SECOND, SECOND, MINUTE, 6 * MINUTE, 20 * MINUTE, 2 * HOUR, DAY);

/** What hosts and operators do to a new service, each with its time. */
export const course: fc.Arbitrary<(readonly [ServerStimulus, Micros])[]> = fc
  .array(fc.tuple(stimulus, wait), { maxLength: 80, size: "max" })
  .map((steps) => {
    let now = 0;
    const later = steps.map(([each, delay]) => {
      now += delay;
      return [each, now] as const;
    });
    return [...OPENING.map((each) => [byAda(each), 0] as const), ...later];
  });
