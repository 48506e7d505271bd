import type { EtcdReply, Revision } from "../../etcd/index.js";
import type { UnitStatus } from "../../systemd/index.js";
import type { Order } from "../process/index.js";
import { callEtcd, fixesOf, type Step } from "../process/index.js";
import { baseName, writeEnding } from "../registry/index.js";

/** No order has this revision, so writing it withdraws an ending. */
const NOT_ENDED = 0 as Revision;

/** Reads the orders from a reply to `/job`, and writes the endings again that are missing there. */
export function takeOrders(step: Step, reply: EtcdReply): void {
  const { agent } = step.state;
  if (!fixesOf(step).endsOnce || !reply.ok) return;
  agent.orders.clear();
  for (const directory of reply.node.nodes ?? []) {
    const order: Order = { index: 0, ended: "" };
    for (const { key, value, modifiedIndex } of directory.nodes ?? []) {
      if (key.endsWith("/target-state")) order.index = modifiedIndex;
      else if (key.endsWith("/ended")) order.ended = value ?? "";
    }
    agent.orders.set(baseName(directory.key), order);
  }
  for (const [unit, index] of agent.endings) {
    const order = agent.orders.get(unit);
    if (order === undefined || order.ended === String(index)) agent.endings.delete(unit);
    else announceEnding(step, unit, index);
  }
}

/** Whether the unit has already run and ended for its current order. */
export function hasEnded(step: Step, unit: string): boolean {
  const order = step.state.agent.orders.get(unit);
  if (order === undefined) return false;
  return String(step.state.agent.endings.get(unit) ?? order.ended) === String(order.index);
}

/** Records that the agent starts the unit, with the order it was last read with. */
export function noteStart(step: Step, unit: string): void {
  const { agent } = step.state;
  agent.running.delete(unit);
  const order = agent.orders.get(unit);
  if (order !== undefined) agent.startedFor.set(unit, order.index);
}

/**
 * Handles a change announced by systemd. A unit that is stopped passes through `deactivating`; one
 * that ran and is inactive without that has ended by itself.
 */
export function noteStatus(step: Step, { name: unit, activeState }: UnitStatus): void {
  const { agent, phase } = step.state;
  if (!fixesOf(step).endsOnce || phase !== "running" || agent.cache.get(unit) !== "launched") {
    return;
  }
  switch (activeState) {
    case "active":
    case "activating":
    case "reloading":
      agent.running.add(unit);
      // With `Restart=`, a unit is failed or inactive for a moment before systemd starts it again.
      if (agent.startedFor.has(unit) && hasEnded(step, unit)) noteEnding(step, unit, NOT_ENDED);
      return;
    case "deactivating":
      agent.running.delete(unit);
      return;
    case "inactive":
    case "failed": {
      const index = agent.startedFor.get(unit);
      if (!agent.running.delete(unit) || index === undefined) return;
      noteEnding(step, unit, index);
    }
  }
}

/** Writes the ending now. The next pass looks whether it has arrived. */
function noteEnding(step: Step, unit: string, index: Revision): void {
  const { agent } = step.state;
  agent.endings.set(unit, index);
  agent.upToDate = false;
  announceEnding(step, unit, index);
}

function announceEnding(step: Step, unit: string, index: Revision): void {
  callEtcd(step, null, writeEnding(step.state.config.keyPrefix, unit, index));
}
