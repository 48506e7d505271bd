import {
  createGenerator,
  type Generator,
  type Micros,
  permutation,
} from "../../core/kernel/index.js";
import {
  type AfterFailure,
  type ControllerConfig,
  type ControllerFact,
  controllerConfig,
  createMaintenance,
  drawBetween,
  Maintenance,
  type NodePhase,
  type Pool,
} from "../../core/models/drain-controller/index.js";
import {
  Cluster,
  ControlPlane,
  type NodePool,
  replacingOf,
  stopTimeOf,
  withSpareNodes,
} from "../../core/models/kubernetes/index.js";
import type { Aftermath, Trouble, TroubledPod } from "../../core/operate/plan/index.js";
import { DrainTroubles } from "./drain-troubles.js";
import { drawFrom, type HostTimes } from "./host-times.js";
import { epochOf, type RebootActions, type RebootStrategy } from "./reboots.js";
import type { PlannedDrains, RolloutPlan } from "./rollout-plan.js";

const NEVER = Number.POSITIVE_INFINITY;

/** Nodes that have given up their drains so often in a row, on average, are taken to do so for ever. */
const TRIES_MAX = 30;

/** Phases that end by themselves, and let the rollout go on. */
const ADVANCING: ReadonlySet<NodePhase> = new Set([
  "before-reboot",
  "before-uncordon",
  "before-release",
]);

/** The last failure of a node's drain. */
interface FailedDrain {
  readonly next: AfterFailure;
  readonly pods: readonly TroubledPod[];
}

/** One future. */
interface Run {
  readonly maintenance: Maintenance;
  readonly plane: ControlPlane | null;
  readonly troubles: DrainTroubles | null;
  readonly failures: Map<number, FailedDrain>;
  /** Hosts that have the release installed, and haven't rebooted. */
  readonly waiting: Set<number>;
  /** Drains that were given up since the last news. */
  tries: number;
  isHalted: boolean;
}

function clusterOf({ isByPlatform = false, settings, snapshot }: PlannedDrains): Cluster | null {
  if (snapshot === null) return null;
  const countOf = ({ max: { isPercent, value } }: Pool, size: number): number =>
    isPercent ? Math.max(1, Math.floor((value * size) / 100)) : value;
  const atOnce = settings.pools.reduce(
    (sum, pool) => sum + countOf(pool, snapshot.nodes.length),
    0,
  );
  const surgeOf = ({ nodes, upgrade }: NodePool): number => {
    const own = settings.pools.find(({ name, platform }) => platform && name === upgrade?.name);
    return own === undefined ? atOnce : countOf(own, nodes.length);
  };
  return new Cluster(withSpareNodes(snapshot, atOnce, isByPlatform ? surgeOf : undefined));
}

/** A controller such as kured drains and reboots the hosts, on a control plane if there are pods. */
export class ControlledReboots implements RebootStrategy {
  /** The controller picks after all hosts of an instant have asked. */
  readonly host = NEVER;
  readonly #plan: RolloutPlan;
  readonly #drains: PlannedDrains;
  readonly #actions: RebootActions;
  readonly #cluster: Cluster | null;
  readonly #mark: number;
  readonly #numbers: ReadonlyMap<string, number>;
  #config: ControllerConfig | null = null;
  #run: Run;

  constructor(plan: RolloutPlan, drains: PlannedDrains, actions: RebootActions) {
    this.#plan = plan;
    this.#drains = drains;
    this.#actions = actions;
    this.#cluster = clusterOf(drains);
    this.#mark = this.#cluster?.mark ?? 0;
    this.#numbers = new Map(drains.nodes.map(({ name }, node) => [name, node]));
    this.#run = this.#start(0);
  }

  get time(): Micros {
    const { failures, maintenance, tries } = this.#run;
    const isCircling =
      tries > TRIES_MAX * failures.size &&
      !maintenance.state.controller.nodes.some(({ phase }) => ADVANCING.has(phase));
    return isCircling || maintenance.isFutile ? NEVER : maintenance.next;
  }

  get interrupted(): readonly string[] {
    return [...(this.#run.troubles?.interrupted ?? [])];
  }

  clear(_times: HostTimes, seed: number): void {
    this.#run = this.#start(seed);
  }

  ready(node: number, now: Micros): void {
    if (this.#run.isHalted) return;
    this.#run.tries = 0;
    this.#run.waiting.add(node);
    this.#run.maintenance.tell({ kind: "needs-reboot", node }, now);
  }

  /** FLUO picks only nodes whose agent has asked, which that of a dead node cannot do. */
  dead(node: number, now: Micros): void {
    const { name, unready } = this.#drains.settings;
    if (unready !== "picked" || name === "fluo") return;
    this.#run.maintenance.tell({ kind: "needs-reboot", node }, now);
  }

  due(): void {}

  next(): void {
    const { maintenance } = this.#run;
    maintenance.advance(maintenance.next);
  }

  back(node: number, now: Micros): void {
    const { maintenance } = this.#run;
    this.#run.tries = 0;
    maintenance.tell({ kind: "back", node }, now);
    maintenance.tell({ kind: "ready", node, isReady: true }, now);
  }

  /** Only `rolling` knows the halt rules, as `orrery rollout` does. Other controllers reboot what is installed. */
  halt(now: Micros): void {
    if (this.#drains.settings.name !== "rolling") return;
    const { maintenance, waiting } = this.#run;
    this.#run.isHalted = true;
    for (const node of waiting) maintenance.tell({ kind: "needs-no-reboot", node }, now);
  }

  withdraw(node: number, now: Micros): void {
    this.#run.waiting.delete(node);
    this.#run.maintenance.tell({ kind: "needs-no-reboot", node }, now);
  }

  finish(): readonly Omit<Trouble, "ppm">[] {
    const { failures, maintenance, troubles } = this.#run;
    if (troubles === null) return [...this.#awaitedDead(), ...this.#stalled()];
    const isOver = this.time === NEVER;
    maintenance.state.controller.nodes.forEach(({ phase }, node) => {
      const failure = failures.get(node);
      const obstacles = phase === "draining" && isOver ? maintenance.obstacles(node) : [];
      if (failure === undefined && obstacles.length === 0) return;
      const isRetried = failure !== undefined && failure.next !== "retry";
      const pods =
        isRetried || obstacles.length === 0 ? failure?.pods : troubles.explain(node, obstacles);
      troubles.add(failure?.next === "skip" ? "skipped" : "hang", node, pods ?? []);
    });
    return [...this.#awaitedDead(), ...this.#stalled(), ...troubles.all];
  }

  aftermath(): Aftermath | undefined {
    const { plane, troubles } = this.#run;
    if (plane === null || troubles === null) return undefined;
    const { cluster } = plane;
    plane.listener = null;
    // A future ends when its last host is up, which is before the controller uncordons it.
    for (const [node, { isCordoned }] of this.#drains.nodes.entries()) {
      const now = cluster.nodes[node];
      if (!isCordoned && now?.isCordoned && now.isReady) plane.setCordoned(node, false);
    }
    plane.settle();
    const replacements = plane.waiting
      .map((id) => cluster.pod(id))
      .filter(({ generation }) => generation > 0);
    const down = cluster.workloads.filter(
      ({ name, ready }) => ready.total === 0 && troubles.interrupted.has(name),
    );
    return {
      unplaced: replacements.map(({ name }) => name),
      down: down.map(({ name }) => name),
    };
  }

  /** Hosts that were down from the start, and keep others from their turn. */
  #awaitedDead(): Omit<Trouble, "ppm">[] {
    const { maintenance, waiting } = this.#run;
    const { config, nodes } = maintenance.state.controller;
    if (![...waiting].some((host) => nodes[host]?.queuedAs !== null)) return [];
    return config.nodes.flatMap(({ isReady, name, pool }, host) => {
      const holdsOthers = config.settings.inBatches ? pool !== null : nodes[host]?.hasPlace;
      return !isReady && holdsOthers ? [{ kind: "hang", host: name, pods: [], isDown: true }] : [];
    });
  }

  /** Hosts whose turn has come, and whose upgrade has failed for another reason than their drain. */
  #stalled(): Omit<Trouble, "ppm">[] {
    const { failures, maintenance } = this.#run;
    const { config, nodes } = maintenance.state.controller;
    return config.nodes.flatMap(({ name, stall }, host) =>
      stall !== undefined && nodes[host]?.phase === "failed" && !failures.has(host)
        ? [{ kind: "hang", host: name, pods: [], stall: stall.reason }]
        : [],
    );
  }

  whyNot(host: number): string | null {
    const { failures, isHalted, maintenance } = this.#run;
    const { config, nodes, pools } = maintenance.state.controller;
    const { isPaused, name, pool: id = null, stall } = config.nodes[host] ?? {};
    const [node, pool] = [nodes[host], config.pools[id ?? -1]];
    if (node === undefined || pool === undefined) return "no pool of the controller selects them";
    const skipped = config.settings.pools[id ?? -1]?.skipped?.find((each) => each.node === name);
    if (isPaused) return skipped?.reason ?? "their reboots are paused";
    if (failures.get(host)?.next === "skip") return "the controller skips them";
    if (failures.get(host)?.next === "fail" && this.#drains.isByPlatform)
      return "the platform gives the drain up at its time limit";
    if (failures.has(host) || node.phase === "draining") return "the drain never ends";
    if (stall !== undefined && node.phase === "failed") return "the upgrade never succeeds";
    if (isHalted) return "a halt rule has stopped the rollout";
    if (node.isBlocked) return "a pod on them blocks the reboot";
    if (node.isCordoned && config.settings.cordoned === "counts") return "they are cordoned";
    if (pool.max === 0) return `pool ${pool.name} is paused, or its max_reboots is 0`;
    const before = pool.after.find((other) => pools[other]?.outdated !== 0);
    if (before !== undefined) return `they wait for pool ${config.pools[before]?.name}`;
    const isShared = config.settings.unready === "counts-everywhere";
    const using = config.nodes.filter(
      (other, i) => (isShared || other.pool === id) && (nodes[i]?.weight ?? 0) > 0,
    );
    if (using.length === 0)
      return failures.size > 0 ? "hosts whose drains fail take all turns" : null;
    const more = using.length > 1 ? ` and ${using.length - 1} more` : "";
    return `they wait for ${using[0]?.name}${more}`;
  }

  #start(seed: number): Run {
    const { nodes, settings } = this.#drains;
    const random = createGenerator(seed, "plan/controller");
    if (this.#config === null || settings.order === "random") {
      this.#config = controllerConfig(settings, nodes, epochOf(this.#plan), random);
    }
    const plane = this.#planeOf(seed, random);
    const troubles = plane === null ? null : new DrainTroubles(plane.cluster);
    if (plane !== null) plane.listener = troubles?.notice ?? null;
    const maintenance = new Maintenance(createMaintenance(this.#config), plane, {
      reboot: (node, now) => this.#reboot(node, now),
      draw: (min, max) => drawBetween(random, min, max),
      fact: (fact, now) => this.#notice(fact, now),
      order: (pods) => permutation(random, pods.length).map((i) => pods[i] as number),
      obstructed: (node) => this.#actions.refused(node),
    });
    const failures = new Map<number, FailedDrain>();
    return {
      maintenance,
      plane,
      troubles,
      failures,
      waiting: new Set(),
      tries: 0,
      isHalted: false,
    };
  }

  #planeOf(seed: number, random: Generator): ControlPlane | null {
    if (this.#cluster === null) return null;
    const { podStart, podStop, snapshot, worry } = this.#drains;
    this.#cluster.undo(this.#mark);
    return new ControlPlane(this.#cluster, {
      choice: seed % 2 === 1 ? "best" : "near-best",
      random,
      startTime: ({ owner }) => {
        const earlier = worry === "starts-last" ? snapshot?.owners[owner ?? -1]?.startTime : 0;
        return Math.max(drawFrom(podStart, random), earlier ?? 0);
      },
      stopTime: ({ spec }) => {
        const time = stopTimeOf(spec, drawFrom(podStop, random));
        return worry === "hooks-last" && spec.preStop?.isOpenEnded ? spec.gracePeriod : time;
      },
      failuresLast: worry === "failures-last",
      doubtsComeTrue: worry === "doubts-come-true",
    });
  }

  #notice(fact: ControllerFact, now: Micros): void {
    if (fact.kind !== "drain.lock-taken" && fact.kind !== "drain.failed") return;
    const node = this.#numbers.get(fact.node) as number;
    const { failures, maintenance, troubles } = this.#run;
    if (this.#plan.hosts[node]?.isDown) return;
    if (fact.kind === "drain.lock-taken") {
      this.#actions.drain(node, now);
      return;
    }
    // A deadline can also pass during the reboot.
    if (troubles === null || !maintenance.state.drains.has(node)) return;
    const pods = troubles.explain(node, maintenance.obstacles(node));
    if (fact.next === "reboot") troubles.add("forced", node, pods);
    else failures.set(node, { next: fact.next, pods });
    if (fact.next === "release") this.#run.tries++;
    if (fact.next === "skip" || fact.next === "fail") this.#actions.gaveUp?.(node, fact.next, now);
  }

  #reboot(node: number, now: Micros): void {
    const { failures, maintenance, plane, waiting } = this.#run;
    failures.delete(node);
    this.#run.tries = 0;
    if (this.#drains.replaces && plane !== null) {
      for (const pod of plane.cluster.podsOn(node)) {
        if (replacingOf(plane.cluster, plane.cluster.pod(pod)) !== "never") plane.remove(pod);
      }
    }
    maintenance.tell({ kind: "down", node }, now);
    if (this.#drains.restarts === undefined) {
      maintenance.tell({ kind: "ready", node, isReady: false }, now);
    }
    waiting.delete(node);
    this.#actions.reboot(node, now);
  }
}
