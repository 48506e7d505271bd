import {
  MILLISECOND,
  type Micros,
  type NodeIndex,
  pick,
  SECOND,
} from "../../../../core/kernel/index.js";
import type { MadeFault, Stage } from "../../stage.js";
import { ALL_PPM } from "../crash.js";
import { type ServerEvent, ServerEvents } from "./events.js";
import { type Action, asTurn, type Move, Moves, type Outage, type Stop } from "./moves.js";
import { SilentLinks } from "./silent-links.js";

/** If the servers neither recover nor give the cue, the outage moves after this time. */
const WAIT_MAX: Micros = 6 * SECOND;
/** As long as the longest of the default partitions, for which the calm at the end of a run is made. */
const SILENCE_MAX: Micros = 20 * SECOND;
/** The length of a restart and of a reset. */
const MOMENT: Micros = MILLISECOND;

const CUTS: readonly Outage[] = ["isolate", "mute", "deafen", "bridge"];

/** The fault of the plan. */
interface Settings {
  readonly id: number;
  readonly at: Micros;
  readonly duration: Micros;
  readonly hosts: readonly NodeIndex[];
  readonly draw: number;
  readonly skip: number;
  readonly moves: number;
  readonly keepsRunning: boolean;
}

/** The next move, and how many of its events have happened. */
interface Wait {
  readonly move: Move;
  cues: number;
  writes: number;
  isOver: boolean;
}

/** Carries out the moves. Each heals the victims and strikes others at the same instant. */
export class MovingOutage {
  readonly #moves: Moves;
  readonly #events: ServerEvents;
  readonly #links = new SilentLinks();
  readonly #slowDisks: readonly (() => void)[];
  #victims: readonly NodeIndex[] = [];
  #heal: (() => void) | null = null;
  /** Null once the outage has ended. */
  #wait: Wait | null = null;
  #made = 0;
  readonly #damaged = new Set<NodeIndex>();
  /** How many of the next moves take only undamaged servers away. */
  #turnsLeft = 0;

  constructor(
    private readonly settings: Settings,
    private readonly world: Stage,
  ) {
    const { hosts, draw, keepsRunning } = settings;
    this.#moves = new Moves(draw, keepsRunning);
    const { syncDelay } = this.#moves;
    this.#events = new ServerEvents(world, {
      servers: hosts,
      syncDelay,
      isVictim: (node) => this.#victims.includes(node),
      report: (event) => this.#observe(event),
    });
    this.#slowDisks = (syncDelay === 0 ? [] : hosts).map((host) =>
      this.#make({ kind: "slow-disk", host, delay: { low: MILLISECOND, high: syncDelay } }),
    );
    this.#awaitMove();
  }

  end(): void {
    this.#wait = null;
    this.#events.stop();
    this.#healVictims();
    for (const end of this.#slowDisks) end();
  }

  get #timeLeft(): Micros {
    return this.settings.at + this.settings.duration - this.world.at;
  }

  #awaitMove(): void {
    const drawn = this.#moves.at(this.settings.skip + this.#made);
    const move = this.#turnsLeft > 0 ? asTurn(drawn) : drawn;
    const wait = { move, cues: 0, writes: 0, isOver: false };
    this.#wait = wait;
    this.#moveAfter(WAIT_MAX, wait, move.onCalm, -1);
  }

  /** A damaged copy mostly does harm when its server leads, so the others are taken away in turn. */
  #beginTurns(damaged: NodeIndex): void {
    const { hosts } = this.settings;
    // Only a minority is spared, so that a next victim is left.
    if (2 * new Set([...this.#damaged, damaged]).size >= hosts.length) return;
    this.#damaged.add(damaged);
    this.#turnsLeft = hosts.length;
    this.#awaitMove();
  }

  #observe(event: ServerEvent): void {
    if (event.kind === "damage") {
      this.#beginTurns(event.node);
      return;
    }
    const wait = this.#wait;
    if (wait === null || wait.isOver) return;
    const { cue, onCue, onCalm, writes, delay } = wait.move;
    if (event.kind === "confirmed") {
      wait.writes++;
      wait.isOver = wait.writes >= writes;
    } else if (cue?.kind === "leg") {
      wait.isOver = event.kind === "message" && event.leg >= cue.count;
    } else if (cue?.kind === event.kind) {
      wait.cues++;
      wait.isOver = wait.cues >= cue.count;
    }
    if (wait.isOver)
      this.#moveAfter(delay, wait, event.kind === "confirmed" ? onCalm : onCue, event.node);
  }

  /** Never at once, because the program of the event is still at work. */
  #moveAfter(delay: Micros, wait: Wait, action: Action, actor: NodeIndex): void {
    if (delay + MOMENT >= this.#timeLeft) return;
    this.world.schedule(this.world.at + delay, () => {
      if (this.#wait !== wait) return;
      if (this.#made > 0 && this.#made === this.settings.moves) return this.end();
      this.#made++;
      this.world.record("", "fault.moved", { id: this.settings.id, move: this.#made }, null);
      const overdue = this.#links.takeOverdue(this.world.at, SILENCE_MAX - WAIT_MAX);
      if (overdue.length > 0) this.#rest(overdue);
      else this.#move(wait.move, action, actor);
      this.#awaitMove();
    });
  }

  #rest(overdue: readonly NodeIndex[]): void {
    this.#healVictims();
    for (const host of overdue) this.#makeBriefly({ kind: "reset-connections", host });
  }

  #move(move: Move, { victim, outage }: Action, actor: NodeIndex): void {
    const { hosts } = this.settings;
    const { random, restarts, stop } = move;
    const atWork = without(hosts, this.#victims);
    if (victim === "same") {
      this.#restart(pick(random, atWork), stop);
      return;
    }
    const spared = this.#turnsLeft > 0 ? [...this.#damaged] : [];
    this.#turnsLeft = Math.max(0, this.#turnsLeft - 1);
    const isActor = victim !== "busiest" && atWork.includes(actor);
    const aimed = isActor ? actor : this.#events.busiestOf(without(atWork, spared));
    const others = without(atWork, [aimed]);
    const first = victim === "other" && others.length > 0 ? pick(random, others) : aimed;
    const victims = victim === "none" ? [] : [first];
    // The largest minority, so that each server at work is needed.
    while (victims.length > 0 && victims.length < Math.floor((hosts.length - 1) / 2))
      victims.push(pick(random, without(hosts, [...victims, ...spared])));
    this.#healVictims();
    if (victims.length > 0) this.#strike(victims, outage, move);
    const restarted = {
      bystanders: without(atWork, victims),
      majority: without(hosts, victims),
      all: hosts,
    };
    for (const host of restarts === null ? [] : restarted[restarts]) this.#restart(host, stop);
  }

  #strike(victims: readonly NodeIndex[], outage: Outage, move: Move): void {
    const { world } = this;
    const rest = without(this.settings.hosts, victims);
    const ends = this.#faultsOf(victims, rest, outage, move).map((fault) => this.#make(fault));
    const isCut = CUTS.includes(outage);
    this.#victims = victims;
    this.#links.cut(victims, rest, world.at);
    this.#heal = () => {
      for (const end of ends) end();
      this.#links.heal(world.at, outage === "power-loss" || (isCut && move.backlog === "backoff"));
      if (isCut && move.backlog === "reset" && this.#timeLeft > MOMENT)
        for (const host of victims) this.#makeBriefly({ kind: "reset-connections", host });
    };
  }

  #healVictims(): void {
    this.#heal?.();
    this.#heal = null;
    this.#victims = [];
  }

  #faultsOf(
    victims: readonly NodeIndex[],
    rest: readonly NodeIndex[],
    outage: Outage,
    { backlog, lag, random }: Move,
  ): MadeFault[] {
    const cut = (
      from: readonly NodeIndex[],
      to: readonly NodeIndex[],
      oneWay: boolean,
    ): MadeFault[] => [
      { kind: "partition", from, to, oneWay, ...(backlog === "hold" && { hold: true }) },
    ];
    switch (outage) {
      case "isolate":
        return cut(victims, rest, false);
      case "mute":
        return cut(victims, rest, true);
      case "deafen":
        return cut(rest, victims, true);
      case "bridge":
        return cut(victims, [pick(random, rest)], false);
      case "lag": {
        const delay = { low: lag, high: lag };
        return [
          {
            kind: "link",
            from: victims,
            to: rest,
            oneWay: false,
            lossPpm: 0,
            duplicatePpm: 0,
            delay,
          },
        ];
      }
      case "pause":
        return victims.map((host) => ({ kind: "pause", host }));
      case "kill":
      case "power-loss":
        return victims.map((host) => this.#stopOf(host, outage, "kill-process"));
    }
  }

  /** A unit that is stopped and started is back at once, and so before the next election. A killed one waits for systemd. */
  #restart(host: NodeIndex, stop: Stop): void {
    this.#makeBriefly(this.#stopOf(host, stop, "stop-unit"));
  }

  /** A server whose program has done nothing yet has no known unit, and loses its power. */
  #stopOf(host: NodeIndex, stop: Stop, kind: "kill-process" | "stop-unit"): MadeFault {
    const unit = this.#events.units.get(host);
    if (stop === "kill" && unit !== undefined) return { kind, host, unit };
    return { kind: "crash", host, loseUnsyncedPpm: ALL_PPM, loseDisk: false };
  }

  #make(fault: MadeFault): () => void {
    return this.world.makeFault(fault, this.#timeLeft);
  }

  #makeBriefly(fault: MadeFault): void {
    this.world.schedule(this.world.at + MOMENT, this.world.makeFault(fault, MOMENT));
  }
}

const without = (all: readonly NodeIndex[], some: readonly NodeIndex[]): NodeIndex[] =>
  all.filter((node) => !some.includes(node));
