import { expect, test, vi } from "vitest";
import { type ClientRequest, etcd } from "../../../../models/etcd/index.js";
import { notices } from "../testing/notices.js";
import { tryRace } from "./races.js";
import type { Mistakes } from "./stage.js";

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
  expect(notices((seed) => tryRace(seed, mistakes), 69, difference)).toBe(true);
});

test("a race notices a member that writes its commit index before the entries", () => {
  const { step } = etcd;
  vi.spyOn(etcd, "step").mockImplementation((state, stimulus, now, out) => {
    const { written } = state.disk;
    step(state, stimulus, now, out);
    if (state.disk.written === written + 2) state.disk.pending.reverse();
  });
  expect(notices(tryRace, 69, /writes the commit index \d+ before entry/)).toBe(true);
  vi.restoreAllMocks();
});

/** The first round of trials, with members that get other requests than those that were sent. */
function differencesIf(change: (request: ClientRequest) => ClientRequest): string {
  const { step } = etcd;
  vi.spyOn(etcd, "step").mockImplementation((state, stimulus, now, out) => {
    const isRequest = stimulus.kind === "client-request";
    step(
      state,
      isRequest ? { ...stimulus, request: change(stimulus.request) } : stimulus,
      now,
      out,
    );
  });
  const found = Array.from({ length: 23 }, (_, seed) => tryRace(seed) ?? "").join("\n");
  vi.restoreAllMocks();
  return found;
}

test("drills notice members that carry out a request wrongly", () => {
  const found = differencesIf((request) => {
    if (request.op === "alarm") return { ...request, action: "get" };
    if (request.op === "downgrade") return { ...request, version: "3.5" };
    if (request.op === "member-update") return { ...request, peerUrls: ["http://other:2380"] };
    if (request.op === "lease-grant") return { ...request, ttl: Math.ceil(request.ttl / 4) };
    if (request.op === "move-leader") return { op: "status" };
    return request.op === "kv-range" ? { ...request, revision: 0 } : request;
  });
  expect(found).toMatch(/accepts a write in spite of the alarm/);
  expect(found).toMatch(/downgrade enable .* succeeds/);
  expect(found).toMatch(/gets the peer URL of another one/);
  expect(found).toMatch(/many leases expires early/);
  expect(found).toMatch(/the lead moves to a member that is cut off/);
  expect(found).toMatch(/keeps too many revisions/);
});

test("a race notices a member that drops what waits for a slow watch", () => {
  const { step } = etcd;
  vi.spyOn(etcd, "step").mockImplementation((state, stimulus, now, out) => {
    state.run?.watches.victims.clear();
    step(state, stimulus, now, out);
  });
  expect(notices(tryRace, 69, /slow watches catch up/)).toBe(true);
  vi.restoreAllMocks();
});
