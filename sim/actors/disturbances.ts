import type { Micros, NodeIndex } from "../../core/kernel/index.js";
import type { HostEffect, NodeEffect } from "../../core/operate/rollout/index.js";
import type { Disturbance } from "../scenario/index.js";
import type { World } from "../world/index.js";

type Command = Disturbance["command"];

/** A disturbance that has begun on a host. */
interface Begun extends Disturbance {
  readonly node: NodeIndex;
  readonly until: Micros;
}

/** The name of an effect in `disturb-rollout`; null if no fault can wait for it. */
export function commandOf(effect: HostEffect | NodeEffect): Command | null {
  if (effect.kind === "change") return effect.step.kind;
  if (effect.kind === "hook") return effect.when;
  if (effect.kind === "check") return "gate";
  return effect.kind === "claim" ? "claim" : null;
}

/** The faults that wait for a command of a driver. They belong to the hosts, so they outlast drivers and reboots. */
export class Disturbances {
  readonly #world: World;
  readonly #changed: (node: NodeIndex) => void;
  readonly #armed: { readonly disturbance: Disturbance; seen: number }[] = [];
  readonly #begun = new Set<Begun>();

  /** @param changed - called when a fault begins or ends on a host */
  constructor(world: World, changed: (node: NodeIndex) => void) {
    this.#world = world;
    this.#changed = changed;
  }

  arm(disturbance: Disturbance): void {
    this.#armed.push({ disturbance, seen: 0 });
  }

  /** Begins the faults that have waited for this command. Returns the time by which its reply is late. */
  trigger(node: NodeIndex, command: Command | null): Micros {
    let delay = 0;
    for (const armed of this.#armed) {
      const { disturbance } = armed;
      if (disturbance.command !== command || !disturbance.hosts.includes(node)) continue;
      if (++armed.seen !== disturbance.nth) continue;
      this.#begin({ ...disturbance, node, until: this.#world.at + disturbance.lasts });
      delay += disturbance.delay;
    }
    return delay;
  }

  has(node: NodeIndex, fault: "full-disk" | "inhibitor" | "lost-mark"): boolean {
    return [...this.#begun].some((each) => each.node === node && each.fault === fault);
  }

  /** The time after which a command fails if no limit ends it; null if it works. */
  failsAfter(node: NodeIndex, command: Command | null): Micros | null {
    for (const each of this.#begun) {
      if (each.node !== node || each.command !== command) continue;
      if (each.fault === "fail") return 0;
      if (each.fault === "hang") return each.until - this.#world.at;
    }
    return null;
  }

  #begin(begun: Begun): void {
    const world = this.#world;
    const { node, fault, command, hosts, unit, lasts, until } = begun;
    world.record(world.name(node), "driver.disturbed", { fault, command }, null);
    if (fault === "reboot") world.deliver(node, { kind: "operator", action: "reboot" }, -1);
    else if (fault === "stop-peer" && unit !== undefined) {
      const peer = hosts[(hosts.indexOf(node) + 1) % hosts.length] ?? node;
      const systemctl = (verb: "start" | "stop") =>
        world.deliver(peer, { kind: "systemctl", verb, unit }, -1);
      systemctl("stop");
      world.whileAlive(peer, lasts, () => systemctl("start"));
    } else {
      this.#begun.add(begun);
      this.#changed(node);
      world.schedule(until, () => {
        this.#begun.delete(begun);
        this.#changed(node);
      });
    }
  }
}
