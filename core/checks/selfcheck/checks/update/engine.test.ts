import { expect, test } from "vitest";
import { TestCluster, threeMembers } from "../../../../host/testing/cluster.js";
import { SECOND } from "../../../../kernel/index.js";
import type { CheckedFault } from "../check.js";
import { CheckRunner } from "../runner.js";
import { updateCheck } from "./index.js";

const cluster = new TestCluster(threeMembers());
const hosts = [cluster.host(0), cluster.host(1)];

/** update_engine starts at 0 s, and should mark its slot good at 45 s. A fault lasts from 0 s to `faultEnd`. */
function violations(fault: CheckedFault, faultEnd: number, markedAt: number | null): string[] {
  const found: string[] = [];
  const runner = new CheckRunner([updateCheck], hosts, {
    violate: (invariant) => found.push(invariant),
    reach: () => {},
  });
  const version = cluster.host(0).config.osVersion;
  runner.observe({ kind: "fault.begin", id: 1, fault }, -1, 0);
  runner.observe({ kind: "host.up", version, slot: "USR-A", boot: 1 }, 0, 0);
  runner.observe({ kind: "update.status", status: "IDLE", version }, 0, 0);
  runner.observe({ kind: "fault.end", id: 1 }, -1, faultEnd * SECOND);
  if (markedAt !== null) {
    runner.observe({ kind: "update.marked-good", slot: "USR-A" }, 0, markedAt * SECOND);
  }
  runner.finish((markedAt ?? 100) * SECOND);
  return found;
}

const PAUSE = { kind: "pause", host: 0 };
const FAST = { kind: "clock-drift", host: 0, ppm: 300_000 };
const SLOW = { kind: "clock-drift", host: 0, ppm: -300_000 };

test.each([
  ["late by a pause of its host", PAUSE, 80, 80],
  ["early by a fast clock", FAST, 1, 35],
  ["late by a slow clock", SLOW, 1, 64],
])("a slot may be marked good %s", (_, fault, faultEnd, markedAt) => {
  expect(violations(fault, faultEnd, markedAt)).toEqual([]);
});

test.each([
  ["never, after a partition", { kind: "partition" }, 30, null],
  ["early, after a pause", PAUSE, 20, 30],
  ["later than a pause explains", PAUSE, 10, 80],
  ["late, after a pause of another host", { kind: "pause", host: 1 }, 80, 80],
  ["late, after a step of the clock", { kind: "clock-step", host: 0 }, 30, 80],
  ["late, with a fast clock", FAST, 1, 64],
  ["early, with a slow clock", SLOW, 1, 35],
])("the check notices a slot that is marked good %s", (_, fault, faultEnd, markedAt) => {
  expect(violations(fault, faultEnd, markedAt)).toEqual(["update-marked-good"]);
});
