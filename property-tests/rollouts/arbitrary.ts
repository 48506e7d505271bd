import fc from "fast-check";

const seconds = (min: number, max: number): fc.Arbitrary<number> => fc.integer({ min, max });

/** `null` is the simplest value, so that shrinking removes what a failure doesn't need. */
const maybe = <Value>(value: fc.Arbitrary<Value>, oneIn = 2): fc.Arbitrary<Value | null> =>
  fc.oneof({ arbitrary: fc.constant(null), weight: oneIn - 1 }, value);

/** Hosts are drawn as numbers, which count modulo the size of the fleet. */
const host = fc.nat(11);

const defect = fc.record({
  kind: fc.constantFrom(
    "unit-ends",
    "etcd-ends",
    "no-ssh",
    "panic-on-boot",
    "hang-on-boot",
    "damaged-image",
  ),
  after: fc.oneof(seconds(0, 5), seconds(5, 100)),
  /** Null for all hosts. */
  hosts: maybe(fc.array(host, { minLength: 1, maxLength: 3 })),
});

/** What goes wrong without the release. */
const trouble = fc.record({
  kind: fc.constantFrom("lag", "alarm", "crash", "unit-stopped", "etcd-stopped"),
  at: seconds(0, 150),
  lasts: seconds(20, 300),
  host,
});

const policy = fc.record({
  /** The share of each wave but the last in percent, and the seconds until the next. */
  waves: fc.array(fc.tuple(fc.constantFrom(1, 30, 60), seconds(0, 90)), { maxLength: 2 }),
  soak: maybe(seconds(0, 120)),
  maxReboots: fc.integer({ min: 1, max: 3 }),
  /** How many hosts of the group may be out of service. */
  spare: maybe(fc.integer({ min: 1, max: 2 })),
  hasHooks: fc.boolean(),
  failures: maybe(fc.integer({ min: 2, max: 3 }), 4),
  healthyFor: maybe(seconds(1, 20)),
  otherwise: fc.constantFrom("rollback", "halt"),
});

/** A fleet, a policy, a release, and all that may go wrong while it is rolled out. */
export const rollouts = fc.record({
  members: fc.constantFrom(0, 3, 3, 5),
  workers: fc.integer({ min: 0, max: 6 }),
  restartsUnit: fc.boolean(),
  hasGuard: fc.boolean(),
  policy,
  defects: fc.array(defect, { maxLength: 2 }),
  troubles: fc.array(trouble, { maxLength: 2 }),
  /** The most steps after which a driver is killed, besides those that claim and release the hosts. */
  killedAfter: maybe(fc.integer({ min: 20, max: 80 })),
  losesCommands: fc.boolean(),
  /** The first driver may change only so many hosts. */
  limit: maybe(fc.integer({ min: 1, max: 3 }), 5),
  /** What the operator does when the first rollout has ended. */
  sequel: maybe(fc.constantFrom("again", "back", "next-release")),
  seed: fc.integer({ min: 1, max: 2 ** 31 - 1 }),
});

export type Rollout = typeof rollouts extends fc.Arbitrary<infer Value> ? Value : never;
