import { combinePlugins } from "../../core/checks/cluster/index.js";
import {
  createHost,
  type HostEffect,
  type HostFact,
  type HostState,
  type HostStimulus,
  hostMachineWith,
} from "../../core/host/index.js";
import {
  hashState,
  type Micros,
  type Outcome,
  stepImmutable,
  stepInPlace,
} from "../../core/kernel/index.js";
import { nextBoot } from "../../core/models/update/index.js";
import { type FaultPlan, type Scenario, Simulation } from "../../sim/index.js";
import { peersOf, pluginsOf } from "../../sim/simulation/index.js";
import type { Finding } from "./finding.js";

/** A stimulus that a host received in a run. */
export interface Delivery {
  readonly node: number;
  readonly stimulus: HostStimulus;
  /** The time by the host's clock. */
  readonly now: Micros;
}

/** Runs a scenario, and returns every stimulus that hosts received, in order, and the final state of each host. */
export function recordDeliveries(
  scenario: Scenario,
  seed: number,
  plan: FaultPlan,
): { readonly deliveries: readonly Delivery[]; readonly states: readonly HostState[] } {
  const deliveries: Delivery[] = [];
  const simulation: Simulation = new Simulation({
    scenario,
    seed,
    plan,
    observer: {
      record: () => undefined,
      stimulus(record) {
        const node = simulation.nodeNamed(record.host);
        const clock = simulation.clocks[node];
        if (node >= simulation.hosts.length || clock === undefined) return;
        const stimulus = record.data as HostStimulus;
        deliveries.push({ node, stimulus, now: clock.read(simulation.at) });
      },
    },
  });
  simulation.advance(scenario.duration);
  return { deliveries, states: simulation.hosts };
}

function hostMachineOf(scenario: Scenario): ReturnType<typeof hostMachineWith> {
  const { daemons } = combinePlugins(pluginsOf(scenario), scenario.programs, {
    peersOf: (program) => peersOf(scenario, program),
    statesOf: () => [],
    steps: "counted",
  });
  return hostMachineWith(daemons);
}

/** Number of steps between two comparisons of whole states. Facts and effects are compared at every step. */
const HASH_EVERY = 500;

/**
 * Checks that both runners of machines agree. Replays the stimuli of a run on new hosts, once with states that are changed in
 * place and once with immutable ones: facts and effects must be equal at every step, and the final states equal to those of
 * the run. Also checks what {@link slotsStaySafe} does.
 */
export function runnersAgree(scenario: Scenario, seed: number, plan: FaultPlan): Finding {
  const { deliveries, states } = recordDeliveries(scenario, seed, plan);
  const origin = new Simulation({ scenario, seed, plan });
  const hostMachine = hostMachineOf(scenario);
  const owned = origin.hosts.map((host) => createHost(host.config));
  const frozen = origin.hosts.map((host) => createHost(host.config));
  for (const [i, { node, stimulus, now }] of deliveries.entries()) {
    const host = owned[node];
    const before = frozen[node];
    if (host === undefined || before === undefined) return `no host ${node}`;
    const inPlace = stepInPlace(hostMachine, host, stimulus, now);
    const immutable = stepImmutable(hostMachine, before, stimulus, now);
    frozen[node] = immutable.state;
    const where = `step ${i}, ${host.config.name}, ${stimulus.kind}`;
    const different = outcomesDiffer(inPlace, immutable);
    if (different !== null) return `${where}: ${different}`;
    if (i % HASH_EVERY === 0 && hashState(host) !== hashState(immutable.state)) {
      return `${where}: the states differ`;
    }
    const slots = slotsUnsafe(host, inPlace.effects);
    if (slots !== null) return `${where}: ${slots}`;
  }
  for (const [node, state] of states.entries()) {
    const hash = hashState(state);
    if (hash !== hashState(owned[node]))
      return `${state.config.name} has another final state when changed in place`;
    if (hash !== hashState(frozen[node]))
      return `${state.config.name} has another final state when immutable`;
  }
  return null;
}

/** Checks that no host writes to the OS slot it runs from, and that every host always has a slot that can boot. */
export function slotsStaySafe(scenario: Scenario, seed: number, plan: FaultPlan): Finding {
  const { deliveries } = recordDeliveries(scenario, seed, plan);
  const origin = new Simulation({ scenario, seed, plan });
  const hostMachine = hostMachineOf(scenario);
  const hosts = origin.hosts.map((host) => createHost(host.config));
  for (const [i, { node, stimulus, now }] of deliveries.entries()) {
    const host = hosts[node];
    if (host === undefined) return `no host ${node}`;
    const { effects } = stepInPlace(hostMachine, host, stimulus, now);
    const unsafe = slotsUnsafe(host, effects);
    if (unsafe !== null) return `step ${i}, ${host.config.name}, ${stimulus.kind}: ${unsafe}`;
  }
  return null;
}

type HostOutcome = Outcome<HostFact, HostEffect>;

function outcomesDiffer(left: HostOutcome, right: HostOutcome): Finding {
  if (!same(left.facts, right.facts)) {
    return `facts ${JSON.stringify(left.facts)} in place, ${JSON.stringify(right.facts)} immutably`;
  }
  if (!same(left.effects, right.effects)) {
    return `effects ${JSON.stringify(left.effects)} in place, ${JSON.stringify(right.effects)} immutably`;
  }
  return null;
}

function same(left: readonly unknown[], right: readonly unknown[]): boolean {
  if (left.length === 0 && right.length === 0) return true;
  return hashState(left) === hashState(right);
}

function slotsUnsafe(host: HostState, effects: readonly HostEffect[]): Finding {
  for (const effect of effects) {
    if (effect.kind === "slot-write" && effect.slot === host.running) {
      return `${effect.slot} is running, and the host writes to it`;
    }
  }
  const choice = nextBoot(host.slots);
  if (choice === null) return "no slot can boot";
  return host.slots[choice.slot].complete ? null : `${choice.slot} boots next, but is incomplete`;
}
