import {
  type Generator,
  MILLISECOND,
  type Micros,
  type NodeIndex,
} from "../../core/kernel/index.js";
import { drawSpan, type Scenario, START } from "../scenario/index.js";
import { Clock } from "./clock.js";
import type { World } from "./world.js";

/** systemd-timesyncd steps a clock that is off by more than this (NTP_MAX_ADJUST), and slews it otherwise. */
const SLEWED_MAX: Micros = 400 * MILLISECOND;

type ClockWorld = Pick<World, "scenario" | "at" | "hosts" | "clocks" | "schedule" | "deliver">;

/** Creates the clocks of all nodes. Only clocks of hosts have an offset and a drift. */
export function createClocks(scenario: Scenario, nodes: number, draws: Generator): Clock[] {
  const { date = START } = scenario;
  return Array.from({ length: nodes }, (_, node) => {
    const clock = scenario.hosts[node]?.clock;
    if (clock === undefined) return new Clock(date, 0, 0);
    return new Clock(date, drawSpan(draws, clock.offset), drawSpan(draws, clock.driftPpm));
  });
}

/** Lets the hosts with `clock.sync` correct their clocks. Call it before the run begins. */
export function syncClocks(world: ClockWorld): void {
  for (const { index, clock } of world.scenario.hosts) {
    if (clock.sync !== undefined) syncClock(world, index, clock.sync);
  }
}

/**
 * Corrects the error of a clock before the first boot, and then regularly while its host is up. A small error is spread
 * over the next interval, so that the clock never goes back. The error stays at about the drift of one interval.
 */
function syncClock(world: ClockWorld, node: NodeIndex, every: Micros): void {
  const clock = world.clocks[node];
  if (clock === undefined) return;
  // A fault stands for a wrong time source, and reverts itself. So the error is that of a clock without faults.
  const unfaulted = clock.copy();
  const { date = START } = world.scenario;
  let slewPpm = 0;
  const correct = (): void => {
    const { at } = world;
    const isUp = world.hosts[node]?.power === "up";
    const behind = isUp || at === 0 ? date + at - unfaulted.read(at) : 0;
    const steps = Math.abs(behind) > SLEWED_MAX;
    const ppm = steps ? 0 : Math.round((behind * 1_000_000) / every);
    for (const each of [clock, unfaulted]) {
      if (steps) each.step(at, behind);
      each.addDrift(at, ppm - slewPpm);
    }
    slewPpm = ppm;
    if (steps && isUp) world.deliver(node, { kind: "clock-changed" }, -1);
    world.schedule(at + every, correct);
  };
  correct();
}
