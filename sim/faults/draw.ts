import {
  chance,
  createGenerator,
  type Generator,
  permutation,
  pick,
  SECOND,
} from "../../core/kernel/index.js";
import type { FaultAllowance, FaultBudget, Scenario } from "../scenario/index.js";
import {
  drawFrom,
  type Fault,
  type FaultKind,
  type FaultPlan,
  faultPlan,
  faultRow,
  NO_FAULTS,
  parametersOf,
  settle,
} from "../scenario/index.js";
import { FaultLimiter } from "./limits.js";
import { movingOutageOf } from "./peers.js";
import { amongServers, isolationsInTurn } from "./split-servers.js";

/** Attempts to draw a fault within the limits, before it is left out. */
const DRAWS_MAX = 50;

const HALF_PPM = 500_000;

/**
 * Returns the fault plan of a seed: the scenario's explicit plan, or one drawn from its budget.
 *
 * Each fault has a random stream of its own. So dropping faults does not change the other choices of a run,
 * and one more crash in the budget does not change the partitions, unless both conflict with the limits.
 * A fault that does not fit within the limits is left out, and its ID stays unused.
 */
export function drawFaultPlan(written: Scenario, seed: number): FaultPlan {
  const scenario = settle(written, seed);
  if (scenario.faults.kind === "plan") return scenario.faults.plan;
  const { budget } = scenario.faults;
  if (budget.until <= budget.from) return NO_FAULTS;
  const moving = movingOutageOf(scenario, budget, seed);
  if (moving !== null) return faultPlan([moving]);
  const turns = isolationsInTurn(scenario, budget, seed);
  if (turns.length > 0) return faultPlan(turns);
  const limiter = new FaultLimiter(scenario, budget);
  const faults: Fault[] = [];
  const timing = { haste: hasteOf(budget, seed), reach: reachOf(budget, seed) };
  let id = 0;
  for (const [allowance, count] of wantedFaults(budget, seed)) {
    for (let n = 0; n < count; n++) {
      const generator = createGenerator(seed, `faults/${allowance.kind}/${n}`);
      const fault = drawWithin(scenario, budget, allowance, generator, limiter, { id, ...timing });
      if (fault !== null) faults.push(amongServers(scenario, fault));
      id++;
    }
  }
  return faultPlan(faults);
}

/** In 40 s, these leave 5 s for the first rounds of a protocol, or about a second, in which its hosts boot. */
const HASTES: readonly number[] = [8, 32];

/** How many times sooner than usual the faults of a seed begin. */
function hasteOf({ earlyPpm }: FaultBudget, seed: number): number {
  if (earlyPpm === undefined) return 1;
  const generator = createGenerator(seed, "faults/early");
  return chance(generator, earlyPpm) ? pick(generator, HASTES) : 1;
}

/** Faults slow a test down, so only later ones meet its last steps. */
const STRETCHES: readonly number[] = [1, 1, 2, 4, 16];

/** The longest time from the start of the budget to that of a fault. */
function reachOf({ beginWithin }: FaultBudget, seed: number): number {
  if (beginWithin === undefined) return Infinity;
  return beginWithin * pick(createGenerator(seed, "faults/reach"), STRETCHES);
}

/** Draws how many faults of each allowance a seed has, unless the limits of the budget forbid them. */
export function wantedFaults(
  budget: FaultBudget,
  seed: number,
): (readonly [allowance: FaultAllowance, count: number])[] {
  const swarm = budget.swarm === true ? drawSwarm(budget, seed) : null;
  return budget.allowances.map((allowance) => {
    const counts = createGenerator(seed, `faults/${allowance.kind}`);
    const { low, high } = allowance.count;
    const most = swarm?.has(allowance.kind) === false ? 0 : high;
    const least = swarm === null ? low : Math.min(Math.max(1, low), most);
    return [allowance, drawFrom(counts, { low: least, high: most })];
  });
}

/**
 * Draws the kinds of faults that a seed has: half of them, rounded up. Only half of the seeds have an extra kind too,
 * because frequent restarts hide the bugs that a restart repairs.
 */
function drawSwarm({ allowances }: FaultBudget, seed: number): ReadonlySet<FaultKind["kind"]> {
  const usual = allowances.filter((each) => !faultRow(each).extra);
  const order = permutation(createGenerator(seed, "faults/swarm"), usual.length);
  const kept = order.slice(0, Math.ceil(usual.length / 2)).flatMap((i) => usual[i] ?? []);
  const streams = new Set(allowances.flatMap((each) => faultRow(each).extra ?? []));
  for (const stream of streams) {
    if (usual.length === 0 || chance(createGenerator(seed, `faults/swarm/${stream}`), HALF_PPM))
      kept.push(...allowances.filter((each) => faultRow(each).extra === stream));
  }
  return new Set(kept.map(({ kind }) => kind));
}

function drawWithin(
  scenario: Scenario,
  budget: FaultBudget,
  allowance: FaultAllowance,
  generator: Generator,
  limiter: FaultLimiter,
  { id, haste, reach }: Readonly<Record<"id" | "haste" | "reach", number>>,
): Fault | null {
  for (let draw = 0; draw < DRAWS_MAX; draw++) {
    const window = budget.until - budget.from;
    if (allowance.duration.low > window) return null;
    const high = Math.min(allowance.duration.high, window);
    const drawn = drawFrom(generator, { low: allowance.duration.low, high });
    const latest = budget.from + Math.floor(Math.min(window - drawn, reach) / haste);
    const at = drawFrom(generator, { low: budget.from, high: latest });
    const lasts = faultRow(allowance).mayLast && chance(generator, budget.lastingPpm ?? 0);
    // Beyond the end, so that the end of the run still has the fault.
    const duration = lasts ? scenario.duration - at + SECOND : drawn;
    const kind = drawKind(scenario, budget, allowance, generator);
    if (kind === null) return null;
    const { aims = [] } = allowance;
    const aim = aims.length === 0 ? null : pick(generator, aims);
    const fault: Fault = { id, at, duration, ...(aim === null ? {} : { aim }), ...kind };
    // A single host without services cannot be isolated from anything.
    const idle = "from" in fault && (fault.from.length === 0 || fault.to.length === 0);
    const cannotMove = "hosts" in fault && fault.hosts.length < 2;
    if (!idle && !cannotMove && limiter.admit(fault)) return fault;
  }
  return null;
}

function drawKind(
  scenario: Scenario,
  { hostsAtOnce }: FaultBudget,
  allowance: FaultAllowance,
  generator: Generator,
): FaultKind | null {
  const { kind, hosts } = allowance;
  const row = faultRow(allowance);
  if (row.on.draw !== undefined && hosts.length === 0) return null;
  const where = row.on.draw?.({ scenario, generator, hosts, hostsAtOnce });
  const values = parametersOf(row).map(([name, { draw, field }]) => {
    const range = field === undefined ? allowance.ranges?.[name] : Reflect.get(allowance, field);
    return [name, draw(generator, range)];
  });
  return {
    kind,
    ...where,
    ...Object.fromEntries(values.filter(([, value]) => value !== undefined)),
  };
}
