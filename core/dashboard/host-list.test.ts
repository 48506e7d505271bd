import * as fc from "fast-check";
import { expect, test } from "vitest";
import { DAY, HOUR, type Micros, stepInPlace } from "../kernel/index.js";
import { runs } from "../kernel/testing/sample.js";
import type { NebraskaPolicy } from "../models/update/index.js";
import {
  DEFAULT_SETTINGS,
  firstChanges,
  type ServerStimulus,
  updateServer,
} from "../operate/update-server/index.js";
import { course } from "../operate/update-server/testing/course.js";
import { byAda, FLATCAR, fleetLock, omaha } from "../operate/update-server/testing/questions.js";
import { compareKeys, URGENCY } from "./host-list.js";
import {
  everyHost,
  HOST_SORTS,
  type HostFilter,
  type HostRow,
  hostChanges,
  hostPage,
  serviceOverview,
  versionView,
} from "./index.js";

const CONFIG = { profile: "fixed", epoch: 7 * DAY } as const;

function service(rules: Partial<NebraskaPolicy> = {}) {
  const state = updateServer.create(CONFIG);
  let now = 0;
  const step = (...all: ServerStimulus[]): void => {
    for (const stimulus of all) stepInPlace(updateServer, state, stimulus, now);
  };
  const policy = FLATCAR.policy({ halt: { failures: 100 }, ...rules });
  step(
    ...[...firstChanges(), policy, FLATCAR.release("2.0.0"), FLATCAR.publish("2.0.0")].map(byAda),
  );
  return {
    step,
    release: () => versionView(state, FLATCAR.appId, "2.0.0", now),
    causes: () =>
      versionView(state, FLATCAR.appId, "2.0.0", now)?.causes.byCause.map(
        ({ cause, hosts }) => `${hosts}: ${cause}`,
      ),
    overview: () => serviceOverview(state, now),
    wait(span: Micros): void {
      now += span;
      state.tickedAt = now;
      step({ kind: "tick" });
    },
  };
}

const error = (errorCode: number) => ({ type: 3, result: 0, errorCode });

test("an error is one cause whatever its flags, and so is a rollback however it shows", () => {
  const { step, causes, release } = service();
  step(...[..."abcd"].map((host) => omaha(host, "1.0.0")));
  step(omaha("a", "1.0.0", error(10)), omaha("b", "1.0.0", error(10 + 2 ** 28 + 2 ** 30)));
  step(
    omaha("c", "1.0.0", error(44), "second"),
    omaha("d", "1.0.0", { type: 3, result: 2, previousVersion: "1.0.0" }, "second"),
  );
  expect(causes()).toEqual(["2: 10", "2: rollback"]);
  step(byAda({ kind: "steer-release", appId: FLATCAR.appId, version: "2.0.0", action: "abort" }));
  expect(release()).toMatchObject({
    status: "aborted",
    actions: [],
    causes: { hosts: 4, barred: 2 },
  });
});

test("a failure on a floor counts for the release behind it", () => {
  const { step, causes } = service();
  step(
    ...[FLATCAR.release("1.5.0"), FLATCAR.floor("1.5.0")].map(byAda),
    omaha("a", "1.0.0"),
    omaha("a", "1.0.0", error(9)),
  );
  expect(causes()).toEqual(["1: 9"]);
});

test.each([{}, { keepsPlaces: true }])(
  "silence counts during an update and its soak time, but not later: %j",
  (rules) => {
    const { step, wait, causes } = service({
      soak: HOUR,
      waves: [{ at: 0, share: 1e6 }],
      ...rules,
    });
    const runs = (host: string) => omaha(host, "2.0.0", undefined, "second");
    step(...[..."abc"].map((host) => omaha(host, "1.0.0")), runs("b"), runs("c"));
    wait(HOUR);
    step(runs("c"));
    expect(causes()).toEqual([]);
    wait(2 * HOUR);
    expect(causes()).toEqual(["2: silence"]);
  },
);

test("a refused host is listed until it is accepted", () => {
  const { step, wait, overview } = service();
  const refused = () => overview().strays.map(({ reason, hosts }) => `${reason} ${hosts.join("")}`);
  const astray = (host: string) => ({
    ...omaha(host, "1.0.0"),
    request: { ...omaha(host, "1.0.0").request, track: "typo" },
  });
  step(
    byAda({ kind: "configure", settings: { ...DEFAULT_SETTINGS, hostsMax: 1 } }),
    astray("a"),
    astray("b"),
  );
  wait(HOUR);
  step(
    omaha("a", "1.0.0"),
    omaha("c", "1.0.0"),
    ...[..."xyz"].map((host) => fleetLock("pre-reboot", host)),
  );
  expect(refused()).toEqual(["no-slot zy", "full c", "undefined b"]);
  step(
    byAda({ kind: "configure", settings: DEFAULT_SETTINGS }),
    fleetLock("steady-state", "x"),
    fleetLock("pre-reboot", "y"),
  );
  expect(refused()).toEqual(["undefined b"]);
});

test("changes of many hosts have each host once, and fit into a request", () => {
  for (const id of ["0123456789abcdef".repeat(2), "€".repeat(120), "\u0001".repeat(120)]) {
    const hosts = Array.from({ length: 12_000 }, (_, index) => `${id}${index}`);
    const changes = hostChanges("forget-hosts", [{ appId: "a", hosts }]);
    expect(changes.flatMap((change) => ("hosts" in change ? change.hosts : [])).join()).toBe(
      hosts.join(),
    );
    for (const change of changes)
      expect(Buffer.byteLength(JSON.stringify(change))).toBeLessThan(2 ** 20);
  }
});

// Catches a "retry all" that hits other hosts than its row has counted, and an order that disagrees with what the rows show.
test("each number of the failures leads to so many hosts, and every order is that of the rows", async () => {
  await fc.assert(
    fc.property(
      course,
      fc.constantFrom(...HOST_SORTS),
      fc.constantFrom("ascending", "descending"),
      (steps, sort, order) => {
        const state = updateServer.create(CONFIG);
        for (const [stimulus, now] of steps) {
          stepInPlace(updateServer, state, stimulus, now);
          const count = (filter: HostFilter): number =>
            hostPage(state, { ...filter, offset: 0, limit: 0 }, now).total;
          for (const [appId, { releases }] of state.apps) {
            for (const { spec } of releases.values()) {
              const view = versionView(state, appId, spec.version, now);
              const of = { appId, failedOn: spec.version };
              expect(view?.sentence).not.toMatch(/undefined|null|NaN/);
              expect(count(of)).toBe(view?.causes.hosts);
              for (const { cause, hosts } of view?.causes.byCause ?? [])
                expect(count({ ...of, cause })).toBe(hosts);
              for (const { platform, hosts, silent } of view?.causes.byPlatform ?? [])
                expect(count({ ...of, platform, cause: "reported" })).toBe(hosts - silent);
            }
          }
          const keyOf = (row: HostRow) =>
            sort === "standing" ? URGENCY[row.standing] : (row[sort] ?? 0);
          const keys = [...everyHost(state, { sort, order }, now)].map(keyOf);
          expect(order === "ascending" ? keys : keys.toReversed()).toEqual(
            keys.toSorted(compareKeys),
          );
        }
      },
    ),
    { numRuns: runs(30) },
  );
});
