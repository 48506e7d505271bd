import { expect, test } from "vitest";
import {
  ACCESS_TRIALS,
  ETCD_TRIALS,
  FLEET_RACES,
  FLEET_TRIALS,
  RACE_TRIALS,
  RAFT_TRIALS,
  tryAccess,
  tryEtcd,
  tryFleet,
  tryFleetRace,
  tryRace,
  tryRaft,
} from "../../core/trials/index.js";
import { runs } from "../testing/runs.js";

/** Every run draws from these trials, so all of them must hold. Continuous integration runs them all. */
test.each([
  ["fleet", tryFleet, FLEET_TRIALS],
  ["fleet in races", tryFleetRace, FLEET_RACES],
  ["raft", tryRaft, RAFT_TRIALS],
  ["etcd", tryEtcd, ETCD_TRIALS],
  ["etcd's users", tryAccess, ACCESS_TRIALS],
  ["etcd in races", tryRace, RACE_TRIALS],
])("%s follows its rules in trials with random requests and failures", (_, trial, all) => {
  const count = Math.min(runs(12), all);
  const found = Array.from({ length: count }, (_, seed) => trial(seed));
  expect(found.filter((difference) => difference !== null)).toEqual([]);
});
