import { expect, test } from "vitest";
import { tryEngine as tryFleetEngine } from "../../core/checks/selfcheck/trials/fleet/engine.js";
import {
  ACCESS_TRIALS,
  ETCD_TRIALS,
  FLEET_RACES,
  RACE_TRIALS,
  RAFT_TRIALS,
  tryAccess,
  tryEtcd,
  tryFleet,
  tryFleetRace,
  tryRace,
  tryRaft,
} from "../../core/checks/selfcheck/trials/index.js";
import { runs } from "../../core/kernel/testing/sample.js";
import { TEST_SEED } from "../testing/seed.js";
import { tryBalancer, tryFlannel } from "./network/trial.js";
import { MANUAL_TOPICS, tryManual } from "./systemd/trial.js";

/** Every trial, and how many of its seeds are run. Runs draw any seed of the first, and only these seeds of the next five. */
const TRIALS: readonly (readonly [string, (seed: number) => string | null, number])[] = [
  ["fleet", tryFleet, 250],
  ["fleet in races", tryFleetRace, FLEET_RACES],
  ["raft", tryRaft, RAFT_TRIALS],
  ["etcd", tryEtcd, ETCD_TRIALS],
  ["etcd's users", tryAccess, ACCESS_TRIALS],
  ["etcd in races", tryRace, RACE_TRIALS],
  ["fleet's engines", tryFleetEngine, 100],
  ["flannel", tryFlannel, 20],
  ["confd", tryBalancer, 50],
  ["systemd's manual", tryManual, 50 * MANUAL_TOPICS],
];

test.each(TRIALS)("the trials of %s find no difference", (_, trial, count) => {
  const seeds = Array.from({ length: runs(count) }, (_, index) => (TEST_SEED ?? 0) + index);
  const found = seeds.map((seed) => ({ seed, difference: trial(seed) }));
  expect(found.filter(({ difference }) => difference !== null)).toEqual([]);
});
