import {
  chance,
  createGenerator,
  type Generator,
  type Micros,
  type NodeIndex,
  SECOND,
} from "../../core/kernel/index.js";
import {
  type ChangeResult,
  type DriverState,
  type Gate,
  type GateResult,
  type HostEffect,
  type NodeEffect,
  type RolloutConfig,
  type RolloutEffect,
  type RolloutFact,
  type RolloutStimulus,
  returnsAll,
  rolloutDriver,
  unansweredNode,
  wayBackOf,
} from "../../core/operate/rollout/index.js";
import { type Disturbance, type DriverLaunch, drawFrom, START } from "../scenario/index.js";
import type { World } from "../world/index.js";
import { commandOf } from "./disturbances.js";
import type { Kubernetes } from "./kubernetes.js";
import { DISTURBED, ManagedHosts, type Reply, silence } from "./managed-hosts.js";
import { GATE_LIMIT } from "./program-gates.js";
import { Promises } from "./promises.js";
import type { RealApi } from "./real-api.js";

/** Time after which SSH gives up on a host that doesn't answer. */
const NO_ANSWER: Micros = 5 * SECOND;

/** With `skipsWaits`, a wait is over if nothing has happened for so long. */
const IDLE: Micros = 30 * SECOND;

/** One run of `orrery rollout --apply`. */
interface Driver {
  readonly name: string;
  readonly launch: DriverLaunch;
  readonly state: DriverState;
  readonly promises: Promises;
  readonly nodes: ReadonlyMap<string, NodeIndex>;
  /** The number of each timer's last arming or cancelling. */
  readonly timers: Map<string, number>;
  /** Steps until it is killed. */
  stepsLeft: number;
  /** Commands whose reply it awaits. */
  awaited: number;
}

/**
 * The drivers of rollouts. Each is the machine that `orrery rollout` runs on real hosts. Its commands take time, may
 * be lost, and go on without it if it is killed.
 */
export class Drivers {
  readonly hosts: ManagedHosts;
  /** Time by which the drivers' clock is ahead, because they have skipped waits. */
  skipped: Micros = 0;
  /** The cluster whose nodes drivers drain; null if the scenario has none. */
  kubernetes: Kubernetes | null = null;
  /** In place of that, if the real control plane runs. */
  realApi: RealApi | null = null;
  readonly #world: World;
  readonly #draws: Generator;
  readonly #alive = new Set<Driver>();
  #started = 0;

  /** @param operator - the node from which drivers reach the hosts */
  constructor(world: World, operator: NodeIndex, seed: number) {
    this.#world = world;
    this.#draws = createGenerator(seed, "drivers");
    this.hosts = new ManagedHosts(world, operator, this.#draws);
  }

  start(launch: DriverLaunch): void {
    const world = this.#world;
    const { to: version, policy, retry, killedAfter } = launch;
    const name = `driver-${++this.#started}`;
    const nodes = new Map(launch.hosts.map((node) => [world.name(node), node]));
    const epoch = world.scenario.date ?? START;
    const { limit, back, allowsDowngrade, drain, skipsWaits, patch, primary } = launch;
    const observed = [...nodes].flatMap(([host, node]) =>
      limit?.includes(node) === false ? host : [],
    );
    const asked: RolloutConfig = {
      driver: name,
      hosts: [...nodes.keys()],
      version,
      ...(patch && { patch: patch.command }),
      policy,
      epoch,
      retry,
      rehearsed: [],
      ...(observed.length > 0 && { observed }),
      ...(back && { back }),
      ...(allowsDowngrade && { allowsDowngrade }),
      ...(drain && { drain }),
      ...(skipsWaits && { skipsWatch: true }),
    };
    const config =
      returnsAll(asked) && version === ""
        ? wayBackOf(
            asked,
            launch.hosts.map((node) => this.hosts.look(node)),
          )
        : asked;
    const driver: Driver = {
      name,
      launch,
      state: rolloutDriver.create(config),
      promises: new Promises(world, this.hosts, config, launch),
      nodes,
      timers: new Map(),
      stepsLeft: killedAfter === undefined ? Infinity : drawFrom(this.#draws, killedAfter),
      awaited: 0,
    };
    this.hosts.witnesses.add(driver.promises);
    if (primary && this.hosts.primaries.length === 0) this.hosts.primaries = [...primary];
    if (retry) this.hosts.retry();
    this.#alive.add(driver);
    this.#step(driver, { kind: "start" });
  }

  disturb(disturbance: Disturbance): void {
    this.hosts.disturbances.arm(disturbance);
  }

  /** Interrupts or kills all drivers. */
  end(how: "stop" | "kill"): void {
    for (const driver of [...this.#alive]) {
      if (how === "kill") this.#kill(driver);
      else this.#step(driver, { kind: "stop" });
    }
  }

  #step(driver: Driver, stimulus: RolloutStimulus): void {
    if (!this.#alive.has(driver)) return;
    const world = this.#world;
    const out = { facts: [] as RolloutFact[], effects: [] as RolloutEffect[] };
    rolloutDriver.step(driver.state, stimulus, world.at + this.skipped, out);
    const ended = out.facts.find((fact) => fact.kind === "rollout.ended");
    if (ended?.outcome === "done") driver.promises.endsDone();
    if (ended?.outcome === "halted" && returnsAll(driver.state.config))
      driver.promises.haltsWayBack();
    if (ended?.cause === "failed-late") {
      const failed = driver.state.hosts.find(({ name }) => name === ended.host);
      driver.promises.haltsLate(ended, !failed?.soak.isFailureUnstored);
    }
    for (const { kind, ...data } of out.facts) {
      world.record("host" in data && kind !== "rollout.ended" ? data.host : "", kind, data, null);
    }
    for (const effect of out.effects) {
      if (effect.kind === "arm-timer" || effect.kind === "cancel-timer") {
        driver.timers.set(effect.timer, (driver.timers.get(effect.timer) ?? 0) + 1);
        if (effect.kind === "arm-timer") this.#arm(driver, effect.timer, effect.delay);
        continue;
      }
      // A driver may die before it sends a command that changes a host, and before it reads the reply.
      const { kind } = effect.kind === "node" ? effect.request : effect;
      const isStep = kind !== "look" && kind !== "check" && kind !== "renew";
      if (isStep && this.#dies(driver)) return;
      this.#send(driver, effect);
      if (isStep && this.#dies(driver)) return;
    }
    if (ended === undefined) return;
    this.#remove(driver);
    if (ended.cause === "other-driver") this.#runAgain(driver);
  }

  #remove(driver: Driver): void {
    this.#alive.delete(driver);
    this.hosts.witnesses.delete(driver.promises);
    driver.promises.end();
  }

  #arm(driver: Driver, timer: string, delay: Micros): void {
    const world = this.#world;
    const arming = driver.timers.get(timer);
    const { skipsWaits, simulatesWaitsFor = IDLE } = driver.launch;
    const wait = skipsWaits ? Math.min(delay, simulatesWaitsFor) : delay;
    world.schedule(world.at + wait, () => {
      if (driver.timers.get(timer) !== arming) return;
      const left = delay - wait;
      if (left > 0 && driver.awaited > 0) this.#arm(driver, timer, left);
      else {
        this.skipped += left;
        if (left > 0) driver.promises.skips(left);
        this.#step(driver, { kind: "timer", timer });
      }
    });
  }

  #dies(driver: Driver): boolean {
    if (--driver.stepsLeft > 0) return false;
    this.#kill(driver);
    return true;
  }

  #kill(driver: Driver): void {
    this.#remove(driver);
    this.#world.record("", "driver.killed", { driver: driver.name }, null);
    this.#runAgain(driver);
  }

  #runAgain({ launch }: Driver): void {
    if (launch.againAfter === undefined) return;
    const at = this.#world.at + drawFrom(this.#draws, launch.againAfter);
    this.#world.schedule(at, () => this.start({ ...launch, retry: false }));
  }

  /** Half of a command's time passes before the host carries it out, and half after. */
  #send(driver: Driver, effect: HostEffect | NodeEffect): void {
    const world = this.#world;
    const { delay, losePpm } = driver.launch;
    const node = driver.nodes.get(effect.host) ?? -1;
    const half = Math.ceil(drawFrom(this.#draws, delay) / 2);
    const after = (time: Micros, stimulus: RolloutStimulus | null) => {
      if (stimulus === null) return;
      world.schedule(world.at + time, () => {
        driver.awaited--;
        this.#step(driver, stimulus);
      });
    };
    if (effect.kind !== "renew") driver.awaited++;
    const needsSsh =
      effect.kind !== "node" && !(effect.kind === "hook" && effect.hook.where === "local");
    const isLost = () =>
      chance(this.#draws, losePpm >> 1) || (needsSsh && !this.hosts.isReachable(node));
    const pause = effect.kind === "check" ? (effect.delay ?? 0) : 0;
    world.schedule(world.at + pause + half, () => {
      if (isLost()) {
        after(this.#refusal(node), unanswered(effect));
        return;
      }
      const late = this.hosts.disturbances.trigger(node, commandOf(effect));
      this.#perform(driver, node, effect, (reply) => {
        const hung = this.#hang(driver, node, effect, reply);
        if (reply?.kind === "changed" && (reply.result === "failed" || this.hosts.isLocked(node)))
          driver.promises.cannotChange(node);
        const isTimedOut = hung >= GATE_LIMIT;
        if (reply === null || isLost()) after(NO_ANSWER, unanswered(effect));
        else
          after(
            half + late + hung,
            reply.kind === "checked" && isTimedOut ? { ...reply, isTimedOut } : reply,
          );
      });
    });
  }

  /** Returns how long a command hangs before it fails. On a host, all but gates keep its lock meanwhile. */
  #hang(
    { launch }: Driver,
    node: NodeIndex,
    effect: HostEffect | NodeEffect,
    reply: RolloutStimulus | null,
  ): Micros {
    const time = this.hosts.disturbances.failsAfter(node, commandOf(effect)) ?? 0;
    if (effect.kind === "check") return Math.min(time, GATE_LIMIT);
    if (time === 0 || reply === null || !("result" in reply) || reply.result !== "failed") return 0;
    const limited = Math.min(time, launch.policy.silentAfter);
    if (effect.kind !== "hook" || effect.hook.where !== "local") this.hosts.lock(node, limited);
    return limited;
  }

  /** SSH tries to connect again and again, so it notices soon when a host is back. */
  #refusal(node: NodeIndex): Micros {
    return this.#world.hosts[node]?.power === "up" ? NO_ANSWER : SECOND;
  }

  #perform(
    { launch, promises, state }: Driver,
    node: NodeIndex,
    effect: HostEffect | NodeEffect,
    reply: (stimulus: RolloutStimulus | null) => void,
  ): void {
    const { hosts } = this;
    const { host } = effect;
    const changed: Reply = (result, error = errorOf(result)) =>
      reply(result === "unknown" ? null : { kind: "changed", host, result, error });
    if (effect.kind === "look") reply({ kind: "looked", ...hosts.look(node) });
    else if (effect.kind === "check" && asksPrimary(effect.gate, launch))
      reply({ kind: "checked", host, problem: hosts.primaries[0] === node ? "" : "exit code 1" });
    else if (effect.kind === "check")
      hosts.probe(node, effect.gate, (result) => reply({ kind: "checked", host, ...result }));
    else if (effect.kind === "change") {
      const accepted = () => promises.changes(node, effect);
      hosts.change(
        node,
        effect,
        {
          version: state.config.version,
          packages: launch.patch?.release,
          hasGuard: launch.guard === true,
          accepted,
        },
        changed,
      );
    } else if (effect.kind === "hook") {
      const isOut = hosts.isOut(node);
      const result = hosts.hook(
        node,
        effect,
        () => effect.when === "before" && !isOut && promises.takesOut(node),
      );
      const ran = ({ problem: error, isUnknown }: GateResult): void =>
        reply(
          isUnknown
            ? null
            : { kind: "hooked", host, result: error === "" ? "ok" : "failed", error },
        );
      if (result === "ok" && hosts.programs.hasProgram(node))
        hosts.programs.ask(
          node,
          { kind: "hook", version: effect.version, ...effect.hook },
          ran,
          launch.policy.silentAfter,
        );
      else reply({ kind: "hooked", host, result, error: errorOf(result) });
    } else if (effect.kind === "node") {
      if (effect.request.kind === "cordon") promises.takesOut(node);
      const answer = launch.drain && this.kubernetes?.answer(node, effect, launch.drain);
      if (launch.drain && this.realApi) this.realApi.ask(effect, launch.drain, reply);
      else reply(answer ?? unansweredNode(effect, "the scenario has no Kubernetes"));
    } else if (effect.kind === "renew") hosts.claim(node, effect);
    else changed(hosts.claim(node, effect));
  }
}

const asksPrimary = (gate: Gate, { primary, policy }: DriverLaunch): boolean =>
  primary !== undefined && gate.kind === "command" && gate.command === policy.last;

const errorOf = (result: ChangeResult): string => (result === "failed" ? DISTURBED : "");

/** Returns what a driver learns if a command gets no reply. */
function unanswered(effect: HostEffect | NodeEffect): RolloutStimulus | null {
  const { kind, host } = effect;
  const error = "no answer";
  if (kind === "renew") return null;
  if (kind === "node") return unansweredNode(effect, error);
  if (kind === "look") return { kind: "looked", ...silence(host) };
  if (kind === "check") return { kind: "checked", host, problem: error, isUnknown: true };
  return { kind: kind === "hook" ? "hooked" : "changed", host, result: "unknown", error };
}
