import { type Generator, type Micros, nextBelow, SECOND, unreachable } from "../../kernel/index.js";
import {
  beginDrain,
  type ControlPlane,
  type Drain,
  drainStatus,
  evictWaiting,
  isLive,
  type Obstacle,
  selects,
} from "../kubernetes/index.js";
import type { ControllerConfig } from "./config.js";
import { drainController } from "./controller.js";
import { onGrid } from "./places.js";
import type { Procedure } from "./settings.js";
import type {
  ControllerEffect,
  ControllerFact,
  ControllerOut,
  ControllerState,
  ControllerStimulus,
  DrawPurpose,
} from "./state.js";

/** What the caller says about nodes. `ready` also goes to the control plane. */
export type NodeNews = Extract<
  ControllerStimulus,
  { kind: "needs-reboot" | "needs-no-reboot" | "down" | "back" | "ready" }
>;

/** The nodes and chance. */
export interface MaintenanceWorld {
  /** The caller then tells `down`, `ready` and `back` at their times. It may do so from within this call. */
  reboot(node: number, now: Micros): void;
  /** Both ends are included. See `drawBetween`. */
  draw(min: Micros, max: Micros, node: number, purpose: DrawPurpose): Micros;
  fact?(fact: ControllerFact, now: Micros): void;
  /** Changes the order in which the pods of a node are evicted. */
  order?(pods: number[]): number[];
  /** After a round of evictions of which some were refused, or a drain that couldn't begin. */
  obstructed?(node: number, obstacles: readonly Obstacle[], now: Micros): void;
}

interface DrainUnderWay {
  readonly since: Micros;
  drain: Drain;
  /** When it last evicted a pod. */
  evictedAt: Micros;
  /** Of the last round. */
  refused: Obstacle[];
  /** When to look again; null while the cluster hasn't changed. */
  dueAt: Micros | null;
  /** A try has ended with an error, so the next begins anew. */
  isOver: boolean;
}

/** Plain data, so that a machine can keep it in its state. */
export interface MaintenanceState {
  readonly controller: ControllerState;
  readonly drains: Map<number, DrainUnderWay>;
  /** Live pods that match `blockingPods`, among the first `podsSeen`, and their nodes. */
  blockers: number[];
  podsSeen: number;
  blocked: number[];
  /** Nodes that have given up a drain since the last eviction or news. */
  readonly fruitless: Set<number>;
}

export function createMaintenance(config: ControllerConfig): MaintenanceState {
  const controller = drainController.create(config);
  return {
    controller,
    drains: new Map(),
    blockers: [],
    podsSeen: 0,
    blocked: [],
    fruitless: new Set(),
  };
}

/** A uniform draw for ranges beyond 32 bits. */
export function drawBetween(random: Generator, min: Micros, max: Micros): Micros {
  const steps = 2 ** 30;
  return min + Math.floor(((max - min + 1) * nextBelow(random, steps)) / steps);
}

const NEVER = Number.POSITIVE_INFINITY;
const TIMER: ControllerStimulus = { kind: "timer", timer: "next" };

/**
 * A controller at work on a control plane: carries out its effects, and lets time pass for both. A refused eviction is repeated
 * only after the cluster has changed, at the time of the next real retry. So a drain that is stuck costs nothing.
 */
export class Maintenance {
  readonly state: MaintenanceState;
  readonly #plane: ControlPlane | null;
  readonly #world: MaintenanceWorld;
  readonly #effects: ControllerEffect[] = [];
  readonly #out: ControllerOut;
  #now: Micros;
  #mark: number;
  #isBusy = false;

  /** @param plane - null for nodes without pods, which are drained at once */
  constructor(state: MaintenanceState, plane: ControlPlane | null, world: MaintenanceWorld) {
    this.state = state;
    this.#plane = plane;
    this.#world = world;
    this.#now = plane?.now ?? 0;
    this.#mark = plane?.cluster.mark ?? 0;
    const facts = { push: (fact: ControllerFact) => world.fact?.(fact, this.#now) };
    this.#out = { facts, effects: this.#effects };
    if (state.podsSeen === 0) this.#findBlockers();
  }

  /** When something happens next by itself, in the controller or the control plane; Infinity if nothing does. */
  get next(): Micros {
    let next = Math.min(this.state.controller.wakeAt ?? NEVER, this.#plane?.next ?? NEVER);
    if (this.state.drains.size === 0) return next;
    for (const { dueAt } of this.state.drains.values()) next = Math.min(next, dueAt ?? NEVER);
    return next;
  }

  /**
   * Whether the nodes only take turns at failing, so that without news `next` goes on for ever and no node is rebooted. Takes
   * O(nodes) once a drain has been given up.
   */
  get isFutile(): boolean {
    const { controller, fruitless } = this.state;
    if (fruitless.size === 0 || (this.#plane?.next ?? NEVER) !== NEVER) return false;
    return controller.nodes.every(
      ({ phase, queuedAs }, id) => fruitless.has(id) || (phase === "idle" && queuedAs === null),
    );
  }

  /** What keeps a node that is being drained from getting empty. */
  obstacles(node: number): Obstacle[] {
    const underWay = this.state.drains.get(node);
    if (underWay === undefined) return [];
    const { errors, leaving } = underWay.drain;
    const terminating = leaving.map((pod) => ({ pod, kind: "terminating" as const }));
    return [...errors, ...underWay.refused, ...terminating];
  }

  /** Lets everything happen that is due before `now`, then delivers the news. */
  tell(news: NodeNews, now: Micros): void {
    if (!this.#isBusy) {
      this.advance(now - 1);
      this.#moveTo(now);
    }
    if (this.state.fruitless.size > 0) this.state.fruitless.clear();
    if (news.kind === "ready") this.#plane?.setReady(news.node, news.isReady);
    this.#step(news);
    this.#notice();
  }

  /** Lets everything happen that is due until then. Call it also after changing the control plane yourself. */
  advance(until: Micros): void {
    this.#notice();
    for (let time = this.next; time <= until && time !== NEVER; time = this.next) {
      this.#moveTo(time);
      for (const [node, underWay] of this.state.drains) {
        if ((underWay.dueAt ?? NEVER) <= this.#now) this.#round(node, underWay);
      }
      if ((this.state.controller.wakeAt ?? NEVER) <= this.#now) this.#step(TIMER);
      this.#notice();
    }
  }

  #moveTo(time: Micros): void {
    this.#now = Math.max(this.#now, time);
    this.#plane?.advance(this.#now);
    this.#notice();
  }

  #step(stimulus: ControllerStimulus): void {
    drainController.step(this.state.controller, stimulus, this.#now, this.#out);
    if (this.#isBusy) return;
    this.#isBusy = true;
    // Effects that lead to further steps lengthen the list.
    for (const effect of this.#effects) this.#perform(effect);
    this.#effects.length = 0;
    this.#isBusy = false;
  }

  #perform(effect: ControllerEffect): void {
    switch (effect.kind) {
      case "arm-timer":
        // `next` reads the time from the state.
        break;
      case "cordon":
      case "uncordon":
        this.#plane?.setCordoned(effect.node, effect.kind === "cordon");
        break;
      case "drain":
        this.#begin(effect.node, this.#now);
        break;
      case "cancel-drain":
        if (this.state.drains.get(effect.node)?.drain.leaving.length === 0) {
          this.state.fruitless.add(effect.node);
        }
        this.state.drains.delete(effect.node);
        break;
      case "reboot":
        this.state.fruitless.delete(effect.node);
        this.#world.reboot(effect.node, this.#now);
        break;
      case "draw": {
        const { max, min, node, purpose } = effect;
        this.#step({
          kind: "drawn",
          node,
          purpose,
          value: this.#world.draw(min, max, node, purpose),
        });
        break;
      }
      default:
        unreachable(effect);
    }
  }

  #procedureOf(node: number): Procedure {
    const { nodes, pools, settings } = this.state.controller.config;
    return pools[nodes[node]?.pool ?? -1]?.procedure ?? settings;
  }

  #begin(node: number, since: Micros): void {
    const options = this.#procedureOf(node).drain;
    if (this.#plane === null || options === null) {
      this.#step({ kind: "drained", node });
      return;
    }
    const drain = beginDrain(this.#plane.cluster, node, options);
    drain.waiting = this.#world.order?.(drain.waiting) ?? drain.waiting;
    const underWay = {
      since,
      drain,
      evictedAt: this.#now,
      refused: [],
      dueAt: null,
      isOver: false,
    };
    this.state.drains.set(node, underWay);
    this.#round(node, underWay);
  }

  #round(node: number, underWay: DrainUnderWay): void {
    const plane = this.#plane;
    const options = this.#procedureOf(node).drain;
    if (plane === null || options === null) return;
    if (underWay.isOver) {
      this.#begin(node, underWay.since);
      return;
    }
    const { drain } = underWay;
    const { mark } = plane.cluster;
    underWay.dueAt = null;
    underWay.refused = evictWaiting(plane, drain, options).filter(({ pod }) =>
      drain.waiting.includes(pod),
    );
    if (plane.cluster.mark !== mark) {
      this.state.fruitless.clear();
      underWay.evictedAt = this.#now;
    }
    const status = drainStatus(plane.cluster, drain, options);
    const obstacles = [...drain.errors, ...underWay.refused];
    if (obstacles.length > 0) this.#world.obstructed?.(node, obstacles, this.#now);
    if (status === "done") {
      this.state.drains.delete(node);
      this.#step({ kind: "drained", node });
    } else if (status === "failed") {
      underWay.isOver = true;
      const reason = drain.errors[0]?.kind === "refused" ? "error" : "refused";
      this.#step({ kind: "drain-failed", node, reason });
    }
  }

  /** If the cluster has changed, drains look again. */
  #notice(): void {
    if (this.#plane === null || this.#plane.cluster.mark === this.#mark) return;
    this.#mark = this.#plane.cluster.mark;
    this.#now = Math.max(this.#now, this.#plane.now);
    for (const [node, underWay] of this.state.drains) {
      underWay.dueAt ??= nextRound(this.#procedureOf(node), underWay, this.#now + 1);
    }
    this.#findBlockers();
  }

  #findBlockers(): void {
    const { state } = this;
    const { blockingPods } = state.controller.config.settings;
    if (blockingPods.length === 0 || this.#plane === null) return;
    const { cluster } = this.#plane;
    for (; state.podsSeen < cluster.pods.length; state.podsSeen++) {
      const { labels } = cluster.pod(state.podsSeen).spec;
      if (blockingPods.some((each) => selects(each, labels))) state.blockers.push(state.podsSeen);
    }
    state.blockers = state.blockers.filter((pod) => isLive(cluster.pod(pod)));
    const before = new Set(state.blocked);
    const blocked = new Set(state.blockers.flatMap((pod) => cluster.pod(pod).node ?? []));
    state.blocked = [...blocked];
    for (const node of new Set([...before, ...blocked])) {
      const isBlocked = blocked.has(node);
      if (isBlocked !== before.has(node)) this.#step({ kind: "blocked", node, isBlocked });
    }
  }
}

/** When a drain that went on all the time would next evict, or look whether its pods are gone. */
function nextRound(procedure: Procedure, underWay: DrainUnderWay, from: Micros): Micros {
  const { afterTimeout, backoff, drainTimeout, evictionRetry, retryDelay } = procedure;
  const { drain, evictedAt, isOver, since } = underWay;
  if (isOver) return onGrid(from, retryDelay, since);
  const interval = drain.waiting.length > 0 ? evictionRetry : SECOND;
  if (drainTimeout === null || afterTimeout !== "retry") return onGrid(from, interval, evictedAt);
  // Find the try that `from` falls into or follows.
  let start = since;
  let cycle = Math.max(1, drainTimeout + retryDelay);
  if (backoff !== null) {
    const slowFrom = onGrid(since + Math.max(0, backoff.after - drainTimeout), cycle, since);
    if (from >= slowFrom) [start, cycle] = [slowFrom, drainTimeout + backoff.retryDelay];
  }
  start += Math.floor((from - start) / cycle) * cycle;
  const round = onGrid(from, interval, start);
  return round <= start + drainTimeout ? round : start + cycle;
}
