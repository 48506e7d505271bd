import { type Micros, SECOND } from "../../../kernel/index.js";
import { type FleetState, presenceOf, republishInterval, ttlSeconds } from "../process/index.js";
import { heartbeat, saveUnitState, writeMachine } from "../registry/index.js";

/** Keys that fleetd writes again whenever a timer fires. */
export interface Renewal {
  readonly timer: string;
  /** The time that they still have to live then. */
  readonly margin: Micros;
  readonly keys: readonly string[];
}

/** Returns the keys with a TTL that a running fleetd keeps alive, without the lease of the engine. */
export function renewalsOf(state: FleetState): readonly Renewal[] {
  const { config, agent, publisher } = state;
  const { keyPrefix, machineId } = config;
  const ttl = ttlSeconds(state);
  const presence = [writeMachine(keyPrefix, presenceOf(config), ttl, true)];
  const heartbeats = [...agent.cache].flatMap(([unit, is]) =>
    is === "launched" ? [heartbeat(keyPrefix, unit, machineId, ttl)] : [],
  );
  const reports = [...publisher.cache].flatMap(([unit, report]) =>
    report === null ? [] : saveUnitState(keyPrefix, unit, machineId, report, ttl),
  );
  const timers = [
    ["beat", Math.floor(config.agentTtl / 2), presence],
    ["heartbeat", republishInterval(state), heartbeats],
    ["republish", republishInterval(state), reports],
  ] as const;
  return timers.map(([timer, interval, writes]) => ({
    timer,
    margin: ttl * SECOND - interval,
    keys: writes.map(({ key }) => key),
  }));
}
