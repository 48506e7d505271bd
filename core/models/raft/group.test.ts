import * as fc from "fast-check";
import { expect, test } from "vitest";
import { hashState } from "../../kernel/index.js";
import { runs } from "../../kernel/testing/sample.js";
import { RaftPanic } from "./index.js";
import { type Event, happen, heal, optionsOf } from "./testing/events.js";
import {
  crash,
  createGroup,
  deliver,
  type Group,
  type GroupOptions,
  handleReady,
  leaderOf,
  memberOf,
  perform,
  restart,
  settle,
  violationsOf,
} from "./testing/group.js";

const event: fc.Arbitrary<Event> = fc.tuple(fc.nat(99), fc.nat(1_000), fc.nat(1_000));

function run(options: GroupOptions, events: readonly Event[]): Group {
  const group = createGroup(options);
  for (const [i, item] of events.entries()) {
    happen(group, item);
    if (i % 8 === 0) expect(violationsOf(group)).toEqual([]);
  }
  expect(violationsOf(group)).toEqual([]);
  return group;
}

const groups = fc.record({
  size: fc.constantFrom(1, 3, 5),
  bits: fc.nat(511),
  seed: fc.nat(),
  events: fc.array(event, { minLength: 100, maxLength: 800, size: "max" }),
});

test("lost, duplicated and reordered messages, crashes, partitions and conf changes never break an invariant", async () => {
  await fc.assert(
    fc.property(groups, ({ size, bits, seed, events }) => {
      const group = run(optionsOf(size, bits, "in-place", seed), events);
      heal(group);
      expect(violationsOf(group)).toEqual([]);
    }),
    { numRuns: runs(60) },
  );
});

test("after all faults have ended there is a leader, and every voter applies a proposal", async () => {
  await fc.assert(
    fc.property(groups, ({ size, bits, seed, events }) => {
      const withoutChanges = events.filter(([kind]) => kind < 87 || kind >= 89);
      const group = run(optionsOf(size, bits, "in-place", seed), withoutChanges);
      heal(group);
      const leader = leaderOf(group);
      expect(leader).not.toBeNull();
      perform(group, leader?.id ?? 1, { kind: "propose", data: "last" });
      for (let round = 0; round < 5; round++) {
        settle(group, 50);
        for (const id of group.members.keys()) perform(group, id, { kind: "tick" });
      }
      for (const id of group.options.voters) {
        expect(memberOf(group, id).applied.data).toMatch(/last;$/);
      }
    }),
    { numRuns: runs(40) },
  );
});

test("states, facts and messages are the same in place and on immutable states", async () => {
  await fc.assert(
    fc.property(groups, ({ size, bits, seed, events }) => {
      const some = events.slice(0, 120);
      const owned = run(optionsOf(size, bits, "in-place", seed), some);
      const shared = run(optionsOf(size, bits, "immutable", seed), some);
      expect(shared.facts).toEqual(owned.facts);
      expect(shared.network).toEqual(owned.network);
      for (const { id, node } of owned.members.values()) {
        const twin = memberOf(shared, id).node;
        expect(twin === null ? null : hashState(twin)).toBe(node === null ? null : hashState(node));
      }
    }),
    { numRuns: runs(15) },
  );
});

/** Elections, one soon after the other, by members that crash and come back. */
function elect(group: Group, [kind, a, b]: Event): void {
  const id = 1 + (a % 3);
  if (kind < 4) for (let i = 0; i < 24; i++) perform(group, 1 + (i % 3), { kind: "tick" });
  else if (kind < 40) handleReady(group, id);
  else if (kind < 90) deliver(group, group.network.length === 0 ? 0 : b % group.network.length);
  else {
    crash(group, id);
    restart(group, id);
  }
}

/** Whether one of some random runs of a group whose disks forget is noticed. */
async function isNoticed(
  sabotage: GroupOptions["sabotage"],
  each: (group: Group, item: Event) => void,
  numRuns: number,
): Promise<boolean> {
  const drawn = await fc.sample(groups, { numRuns, seed: 1 });
  return drawn.some(({ seed, events }) => {
    const group = createGroup({ ...optionsOf(3, 0, "in-place", seed), sabotage });
    try {
      for (const item of events) each(group, item);
    } catch (error) {
      // A member that finds its log shorter than what it had acknowledged gives up.
      if (!(error instanceof RaftPanic)) throw error;
      return true;
    }
    return violationsOf(group).length > 0;
  });
}

test("if a member loses its vote in a crash there are two leaders in one term, and the history detects it", () => {
  const group = createGroup({
    ...optionsOf(3, 0, "in-place", 7),
    members: [1, 2, 3],
    sabotage: "forget-vote",
  });
  // 1 wins with the vote of 2, which crashes and forgets it; then 3 wins the same term with the vote of 2.
  group.cut.add("1-3");
  perform(group, 1, { kind: "campaign" });
  for (const id of [1, 2, 1, 1]) {
    handleReady(group, id);
    while (group.network.length > 0) deliver(group, 0);
  }
  expect(memberOf(group, 1).node?.role).toBe("leader");
  expect(group.violations).toEqual([]);
  crash(group, 2);
  restart(group, 2);
  group.cut.add("1-2");
  perform(group, 3, { kind: "campaign" });
  for (const id of [3, 2, 3, 3]) {
    handleReady(group, id);
    while (group.network.length > 0) deliver(group, 0);
  }
  expect(group.violations.map(({ invariant }) => invariant)).toEqual(["election-safety"]);
});

test("random elections detect a disk that loses votes, and report no other disk", async () => {
  expect(await isNoticed("forget-vote", elect, 200)).toBe(true);
  expect(await isNoticed("none", elect, runs(100))).toBe(false);
});

test("random runs detect a disk that loses entries", async () => {
  expect(await isNoticed("forget-entries", happen, 50)).toBe(true);
});
