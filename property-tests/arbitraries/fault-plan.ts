import * as fc from "fast-check";
import { refuseUnknownOptions } from "../../check/cluster/index.js";
import type { FaultPlan, Scenario } from "../../sim/index.js";
import { type Fault, type FaultKind, faultPlan } from "../../sim/scenario/index.js";

/** Limits of generated fault plans. */
export interface FaultLimits {
  /** Maximum number of faults in a plan. Default: 12 */
  readonly faultsMax: number;
  /** Maximum duration of a fault, in ms. Default: 45,000 */
  readonly durationMaxMs: number;
  /** Whether a crash may also wipe the disk. Default: false */
  readonly loseDisks: boolean;
  /** Earliest start of a fault, in ms. Default: 0 */
  readonly fromMs?: number;
  /** Units whose processes may be killed. Default: those of etcd, fleet and locksmith */
  readonly units?: readonly string[];
}

const DAEMONS = ["etcd2.service", "fleet.service", "locksmithd.service"];

const LIMITS: FaultLimits = { faultsMax: 12, durationMaxMs: 45_000, loseDisks: false };

/**
 * Generates fault plans for the hosts of a scenario. Plans may be too much for the cluster: faults overlap and repeat. All
 * faults begin and end in the first two thirds of the run, which leaves time to recover. Plans shrink by dropping faults,
 * shortening them and moving them to the start; a fault keeps its ID.
 *
 * ```ts
 * const parsed = parseScenario(readFileSync("cluster.yaml", "utf8"), { file: "cluster.yaml" });
 * if (!parsed.ok) throw new Error(parsed.diagnostics[0]?.found);
 * const scenario = parsed.value;
 *
 * fc.property(faultPlans(scenario, { faultsMax: 2 }), (plan) => {
 *   return holdsInvariants(scenario, 1, plan) === null;
 * });
 * ```
 */
export function faultPlans(
  scenario: Scenario,
  limits: Partial<FaultLimits> = {},
): fc.Arbitrary<FaultPlan> {
  refuseUnknownOptions("faultPlans", limits, {
    faultsMax: true,
    durationMaxMs: true,
    loseDisks: true,
    fromMs: true,
    units: true,
  });
  const {
    faultsMax,
    durationMaxMs,
    loseDisks,
    fromMs = 0,
    units = DAEMONS,
  } = { ...LIMITS, ...limits };
  const windowMs = Math.floor(scenario.duration / 1_500);
  if (fromMs < 0 || fromMs > windowMs - 2) {
    throw new RangeError(
      `faultPlans: fromMs is ${fromMs}; expected 0 to ${windowMs - 2}, because faults end after two thirds of the run`,
    );
  }
  const longest = Math.min(durationMaxMs, Math.floor((windowMs - fromMs) / 2));
  const timed = fc.record({
    id: fc.nat(9_999),
    at: ms(fromMs, windowMs - longest),
    duration: ms(1, longest),
    what: faultKind(scenario, loseDisks, units),
  });
  return fc
    .uniqueArray(timed, { maxLength: faultsMax, selector: ({ id }) => id })
    .map((drawn) =>
      faultPlan(drawn.map(({ id, at, duration, what }): Fault => ({ id, at, duration, ...what }))),
    );
}

/** Generates whole milliseconds, as µs. */
function ms(min: number, max: number): fc.Arbitrary<number> {
  return fc.integer({ min, max }).map((value) => value * 1_000);
}

function faultKind(
  scenario: Scenario,
  loseDisks: boolean,
  units: readonly string[],
): fc.Arbitrary<FaultKind> {
  const host = fc.nat(scenario.hosts.length - 1);
  const delay = (min: number, max: number) =>
    fc
      .tuple(ms(min, max), ms(min, max))
      .map(([a, b]) => ({ low: Math.min(a, b), high: Math.max(a, b) }));
  const share = fc.constantFrom(1_000_000, 0, 500_000);
  const kinds: fc.Arbitrary<FaultKind>[] = [
    fc.record({
      kind: fc.constant("crash" as const),
      host,
      loseUnsyncedPpm: share,
      loseDisk: loseDisks ? fc.boolean() : fc.constant(false),
    }),
    ...(units.length === 0
      ? []
      : [
          fc.record({
            kind: fc.constant("kill-process" as const),
            host,
            unit: fc.constantFrom(...units),
          }),
        ]),
    fc.record({ kind: fc.constant("pause" as const), host }),
    fc.record({ kind: fc.constant("clock-step" as const), host, by: ms(-5_000, 5_000) }),
    fc.record({
      kind: fc.constant("clock-drift" as const),
      host,
      ppm: fc.integer({ min: -500, max: 500 }),
    }),
    fc.record({ kind: fc.constant("slow-disk" as const), host, delay: delay(1, 2_000) }),
  ];
  if (scenario.update !== null) kinds.push(fc.constant({ kind: "update-down" }));
  if (scenario.discovery !== null) kinds.push(fc.constant({ kind: "discovery-down" }));
  if (scenario.containers !== undefined) kinds.push(fc.constant({ kind: "registry-down" }));
  const nodes = scenario.hosts.map((each) => each.index);
  if (nodes.length > 1) {
    const sides = fc.subarray(nodes, { minLength: 1, maxLength: nodes.length - 1 });
    const cut = fc.tuple(sides, fc.boolean(), fc.boolean()).map(([from, oneWay, services]) => {
      const rest = nodes.filter((node) => !from.includes(node));
      return { from, to: services ? [...rest, ...servicesOf(scenario)] : rest, oneWay };
    });
    kinds.push(cut.map((sides) => ({ kind: "partition", ...sides })));
    kinds.push(
      fc
        .record({ cut, lossPpm: share, duplicatePpm: share, delay: delay(0, 1_500) })
        .map(({ cut: sides, ...worse }) => ({ kind: "link", ...sides, ...worse })),
    );
  }
  return fc.oneof(...kinds);
}

function servicesOf(scenario: Scenario): number[] {
  return [scenario.discovery?.node, scenario.update?.node, scenario.containers?.node].filter(
    (node) => node !== undefined,
  );
}
