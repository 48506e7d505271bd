import { expect, test, vi } from "vitest";
import { etcd } from "../../../../etcd/index.js";
import { tryRace } from "./races.js";
import type { Mistakes } from "./stage.js";

const differences = (mistakes: Mistakes): string =>
  Array.from({ length: 30 }, (_, seed) => tryRace(seed, mistakes) ?? "").join("\n");

test.each<[string, Mistakes, RegExp]>([
  [
    "a revision that goes back after a crash",
    { bugs: { compactionUnfinished: true } },
    /after kv-compact and a crash/,
  ],
  [
    "a renewal of an expired lease",
    { plantedBugs: { "etcd-lease-renewed-after-expiry": true } },
    /renews a lease \d+ ms after it has expired/,
  ],
  [
    "a removed member that runs",
    { plantedBugs: { "etcd-removed-member-stays": true } },
    /has removed itself, but runs/,
  ],
  [
    "a watch that misses a snapshot",
    { plantedBugs: { "etcd-snapshot-forgets-watches": true } },
    /after a snapshot, a watch/,
  ],
])("a race notices %s", (_, mistakes, difference) => {
  expect(differences(mistakes)).toMatch(difference);
});

test("a race notices a member that writes its commit index before the entries", () => {
  const { step } = etcd;
  vi.spyOn(etcd, "step").mockImplementation((state, stimulus, now, out) => {
    const { written } = state.disk;
    step(state, stimulus, now, out);
    if (state.disk.written === written + 2) state.disk.pending.reverse();
  });
  expect(differences({})).toMatch(/writes the commit index \d+ before entry/);
  vi.restoreAllMocks();
});
