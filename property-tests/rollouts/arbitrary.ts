import * as fc from "fast-check";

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
  kind: fc.constantFrom("lag", "alarm", "crash", "reboot", "unit-stopped", "etcd-stopped"),
  at: seconds(0, 150),
  lasts: seconds(20, 300),
  host,
});

/** A fault that waits for a command, and so falls between the look and the step. */
const DISTURBANCE = {
  command: fc.constantFrom(
    "claim",
    "note",
    "mark-good",
    "install",
    "reboot",
    "go-back",
    "before",
    "booted",
    "after",
    "gate",
  ),
  nth: fc.integer({ min: 1, max: 4 }),
  fault: fc.constantFrom(
    "fail",
    "hang",
    "full-disk",
    "inhibitor",
    "reboot",
    "peer-unit",
    "peer-etcd",
    "lost-mark",
  ),
  lasts: seconds(1, 300),
  /** How long the command takes, if it is a hook. */
  takes: seconds(0, 40),
  isInSequel: fc.boolean(),
};

/** A healthy host fails one probe, or two in a row. `gap` counts its probes since the last such fault, so one passes between. */
const failedProbe = fc.record({ gap: fc.integer({ min: 4, max: 8 }), isDouble: fc.boolean() });

const POLICY = {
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
  /** Then only the baseline judges a host. */
  lacksGate: fc.boolean(),
  /** Then members and workers each have a minimum and a canary. */
  hasInventory: fc.boolean(),
  /** The workers have a primary, which is the first of them. */
  hasPrimary: fc.boolean(),
};

/** A fleet, a policy, a release, and all that may go wrong while it is rolled out. */
const ANY = {
  members: fc.constantFrom(0, 3, 3, 5),
  workers: fc.integer({ min: 0, max: 6 }),
  /** The boots that a slot gets. GRUB gives it one. */
  attempts: fc.integer({ min: 1, max: 3 }),
  /** Why hosts need a reboot, if the first rollout has no `--to`. Hosts that get a patch have no slots. */
  plain: maybe(fc.constantFrom("armed", "armed-unmarked", "unmarked", "patch", "patch"), 3),
  restartsUnit: fc.boolean(),
  hasGuard: fc.boolean(),
  policy: fc.record(POLICY),
  defects: fc.array(defect, { maxLength: 2 }),
  troubles: fc.array(trouble, { maxLength: 2 }),
  disturbances: fc.array(fc.record(DISTURBANCE), { maxLength: 2 }),
  /** They happen on each host. */
  failedProbes: maybe(fc.array(failedProbe, { minLength: 1, maxLength: 4 }), 3),
  /** The most steps after which a driver is killed, besides those that claim and release the hosts. */
  killedAfter: maybe(fc.integer({ min: 20, max: 80 })),
  losesCommands: fc.boolean(),
  /** When the terminal or the pipe closes, which stops the driver as ^C does. */
  losesOutputAt: maybe(seconds(1, 150), 5),
  /** The first driver may change only so many hosts. */
  limit: maybe(fc.integer({ min: 1, max: 3 }), 5),
  /** What the operator does when the first rollout has ended. */
  sequel: maybe(fc.constantFrom("again", "retry", "back", "next-release", "plain")),
  /** What the operator does to all hosts before that. */
  repair: maybe(fc.constantFrom("start-units", "reboot"), 3),
  seed: fc.integer({ min: 1, max: 2 ** 31 - 1 }),
};

const anything = fc.record(ANY);

export type Rollout = typeof anything extends fc.Arbitrary<infer Value> ? Value : never;

const none = fc.constant<never[]>([]);
const CALM = {
  ...ANY,
  defects: none,
  troubles: none,
  disturbances: none,
  limit: fc.constant(null),
  losesOutputAt: fc.constant(null),
};

/** Independent draws seldom get as far as the hard moments, so all families but the first lead up to one. */
export const FAMILIES: Readonly<Record<string, fc.Arbitrary<Rollout>>> = {
  "anything goes wrong": anything,
  "a peer fails during a hook": fc.record({
    ...CALM,
    members: fc.constant(3),
    workers: fc.nat(1),
    policy: fc.record({ ...POLICY, hasHooks: fc.constant(true) }),
    disturbances: fc.tuple(
      fc.record({
        ...DISTURBANCE,
        command: fc.constant("before"),
        fault: fc.constantFrom("peer-etcd", "peer-etcd", "peer-unit"),
        lasts: seconds(45, 120),
        takes: seconds(15, 40),
        isInSequel: fc.constant(false),
      }),
    ),
  }),
  "a canary dies and is repaired": fc.record({
    ...CALM,
    members: fc.constantFrom(0, 0, 3),
    policy: fc.record({ ...POLICY, soak: seconds(80, 120) }),
    defects: fc.tuple(
      fc.record({
        kind: fc.constant("unit-ends"),
        after: seconds(30, 70),
        hosts: fc.constant(null),
      }),
    ),
    sequel: fc.constantFrom("again", "retry"),
    repair: fc.constantFrom("start-units", "reboot"),
  }),
  "the output is lost": fc.record({
    ...CALM,
    members: fc.constantFrom(0, 0, 3),
    policy: fc.record({ ...POLICY, hasHooks: fc.constant(true) }),
    killedAfter: fc.constant(null),
    losesOutputAt: seconds(1, 60),
  }),
  "probes fail now and then": fc.record({
    ...CALM,
    members: fc.constantFrom(0, 0, 3),
    policy: fc.record({ ...POLICY, soak: seconds(60, 120) }),
    failedProbes: fc.array(failedProbe, { minLength: 3, maxLength: 6 }),
  }),
  "a mark is lost": fc.record({
    ...CALM,
    members: fc.constant(0),
    workers: fc.nat(2),
    // With more attempts, the next boot needs no mark.
    attempts: fc.constant(1),
    disturbances: fc.tuple(
      fc.record({
        ...DISTURBANCE,
        command: fc.constant("mark-good"),
        fault: fc.constant("lost-mark"),
        isInSequel: fc.constant(false),
      }),
    ),
  }),
  "a patch is interrupted": fc.record({
    ...CALM,
    members: fc.constantFrom(0, 0, 3),
    plain: fc.constant("patch"),
    killedAfter: fc.integer({ min: 10, max: 40 }),
    losesOutputAt: maybe(seconds(1, 150)),
    sequel: fc.constant("again"),
  }),
  "a service without a gate dies": fc.record({
    ...CALM,
    members: fc.constant(0),
    policy: fc.record({ ...POLICY, lacksGate: fc.constant(true) }),
    defects: fc.tuple(
      fc.record({
        kind: fc.constant("unit-ends"),
        after: seconds(0, 40),
        hosts: fc.constant(null),
      }),
    ),
  }),
  "the way back meets faults": fc.record({
    ...CALM,
    members: fc.constantFrom(0, 0, 3),
    disturbances: fc.array(
      fc.record({
        ...DISTURBANCE,
        command: fc.constantFrom("claim", "go-back", "reboot", "before", "after", "gate"),
        fault: fc.oneof(fc.constantFrom("fail", "hang"), DISTURBANCE.fault),
        isInSequel: fc.constant(true),
      }),
      { minLength: 1, maxLength: 2 },
    ),
    sequel: fc.constant("back"),
  }),
};

/** Seven in fifteen are of the first family. */
export const rollouts: fc.Arbitrary<Rollout> = fc.oneof(
  ...Object.values(FAMILIES).map((arbitrary) => ({
    arbitrary,
    weight: arbitrary === anything ? 7 : 1,
  })),
);
