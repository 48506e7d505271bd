/**
 * Keeps a node from being cordoned for a drain that would hang. The driver asks twice: before a host begins, when it can still
 * take another one, and right before the cordon, because an installation takes long.
 */
import { type Micros, SECOND } from "../../kernel/index.js";
import { outlookText } from "../../models/kubernetes/index.js";
import { isNodeReady } from "../status/index.js";
import type { Subject } from "./change.js";
import { obstaclesIn } from "./drain-order.js";
import type { NodeLook } from "./events.js";
import { answerOf, ask, held, isTimedOut, tell } from "./node.js";
import { type Context, type DriverState, standingOf, TRANSIENT, windDown } from "./state.js";
import type { Tracked } from "./tracked.js";

/** A forecast lists the whole cluster, so it is repeated less often than an eviction. */
const FORECAST_AGAIN: Micros = 15 * SECOND;

type Purpose = "begins" | "cordons";

/** Two hosts that both wait for their cordon must not wait for each other, so only one that has passed counts for a cordon. */
function nodesAway(state: DriverState, host: Tracked, purpose: Purpose): string[] {
  return state.hosts.flatMap((other) => {
    const { node, note } = other;
    if (other.name === host.name || node === undefined || node.hold !== undefined) return [];
    if (standingOf(state, other) !== "updating") return [];
    return note?.cordoned ?? (purpose === "begins" || node.mayCordon ? (node.name ?? []) : []);
  });
}

/** The nodes whose workloads are awaited. That of a failed host may stay cordoned, so its pods may have no place. */
function lastDrained(state: DriverState, away: readonly string[]): NonNullable<Tracked["node"]>[] {
  return state.hosts.flatMap((host) => {
    const { node } = host;
    const isBack =
      node?.moved && standingOf(state, host) === "done" && !away.includes(node.name ?? "");
    return isBack ? node : [];
  });
}

/** Returns a look with a forecast, or null while that is awaited. It asks again if another node has left meanwhile. */
function forecastOf(subject: Subject, purpose: Purpose): NodeLook | null {
  const { state, host } = subject;
  const own = host.node;
  if (own === undefined) return null;
  const away = nodesAway(state, host, purpose);
  const { sight, askedWith = [] } = own;
  const isFresh = sight?.outlook !== undefined && away.every((name) => askedWith.includes(name));
  if (isFresh || sight?.node === null) {
    if (sight?.node) own.name = sight.node.name;
    return answerOf(subject);
  }
  own.sight = null;
  own.withPods = true;
  own.askedWith = away;
  // A short workload holds every node alike, so it must not change the order in which they begin.
  const moved = (purpose === "cordons" ? lastDrained(state, away) : []).flatMap(
    (node) => node.moved ?? [],
  );
  ask(subject, { kind: "look", withPods: true, forecast: { away, moved } });
  return null;
}

/** Whether the operator wants the drain to be tried, whatever its forecast is. */
function isWaived({ config }: DriverState, { name }: Tracked): boolean {
  return config.drain?.afterTimeout === "reboot" || config.acceptedDrains?.includes(name) === true;
}

/** Returns since when the host is held. A wait for other nodes ends by itself, so it doesn't count. */
function hold(subject: Subject, obstacles: readonly string[]): Micros {
  const { host, now } = subject;
  const own = host.node;
  const beside = own?.sight?.outlook?.beside ?? [];
  const since = beside.length === 0 && own?.hold?.beside.length === 0 ? own.hold.since : now;
  if (own !== undefined) own.hold = { since, at: now, beside };
  held(subject, host, obstacles, FORECAST_AGAIN);
  return since;
}

/** Those of the hosts that are due among which to choose. Hosts that a forecast has held come last, and take turns to ask again. */
export function leastHeld({ state, now }: Context, due: readonly Tracked[]): readonly Tracked[] {
  const free = due.filter((host) => {
    const beside = host.node?.hold?.beside;
    return beside?.some((name) => !nodesAway(state, host, "begins").includes(name)) ?? true;
  });
  if (free.length > 0) return free;
  const heldAt = (host: Tracked): Micros => host.node?.hold?.at ?? 0;
  if (due.some((host) => now - heldAt(host) < FORECAST_AGAIN)) return [];
  return [...due].sort((left, right) => heldAt(left) - heldAt(right)).slice(0, 1);
}

/** Whether the driver keeps asking about a held host. The drain's timeout limits that wait, and `blockedAfter` doesn't. */
export function awaitsForecast({ state, now }: Context, host: Tracked): boolean {
  const at = host.node?.hold?.at;
  if (at === undefined || host.waiting?.reason !== "drain" || state.ending !== null) return false;
  return host.survey !== null || now - at < FORECAST_AGAIN + TRANSIENT;
}

/** Whether the forecast lets a host begin its update. */
export function mayBegin(subject: Subject): boolean {
  const { state, host, status } = subject;
  const { drain, back, policy } = state.config;
  const own = host.node;
  if (own === undefined || !drain?.forecasts || back) return true;
  delete own.mayCordon;
  const sight = forecastOf(subject, "begins");
  if (sight === null) return false;
  const { node } = sight;
  const obstacles = obstaclesIn(sight);
  // The gates report a node that isn't ready.
  if (node === null || !isNodeReady(node, status) || obstacles.length === 0) {
    delete own.hold;
    return true;
  }
  // The commands of `before` may be what frees the drain, as by a switchover. Such a host only lets the others go first.
  const isTried = isWaived(state, host) || (policy.before ?? []).length > 0;
  if (isTried && own.hold !== undefined && sight.outlook?.beside === undefined) return true;
  const since = hold(subject, obstacles);
  if (isTried || drain.afterTimeout === "retry" || !isTimedOut(subject, since)) return false;
  const detail = `the drain of ${node.name} timed out before its cordon: ${host.waiting?.detail}`;
  tell(subject, host, node.name, "timed-out");
  own.gaveUp = detail;
  if (drain.afterTimeout === "stop")
    windDown(subject, { outcome: "halted", cause: "blocked", host: host.name, detail });
  return false;
}

/** Whether the forecast lets the node of a host be cordoned now. A way back depends on no forecast. */
export function mayCordon(subject: Subject, node: string): boolean {
  const { state, host, now, out } = subject;
  const own = host.node;
  if (own === undefined || own.mayCordon || !state.config.drain?.forecasts) return true;
  if (host.note?.failure != null) return true;
  const sight = forecastOf(subject, "cordons");
  if (sight === null) return false;
  const obstacles = obstaclesIn(sight);
  if (obstacles.length > 0 && !isWaived(state, host)) {
    hold(subject, obstacles);
    // The host still serves, and the cluster may be unable to spare it when the wait is over.
    if (!host.note?.isOut) host.update.isCleared = false;
    return false;
  }
  if (sight.outlook !== undefined && sight.outlook.verdict !== "drains") {
    const detail = outlookText(sight.outlook);
    out.facts.push({
      kind: "rollout.node",
      host: host.name,
      node,
      step: "doubted",
      pod: "",
      detail,
    });
  }
  for (const earlier of lastDrained(state, own.askedWith ?? [])) delete earlier.moved;
  if (sight.outlook?.moves !== undefined) own.moved = sight.outlook.moves;
  delete own.hold;
  own.mayCordon = true;
  // The drain itself gets its whole timeout.
  own.drain = { since: now, pods: null, obstacle: "", isOver: false };
  return true;
}
