import type { ServedWorld } from "../../adapters/serve/cluster/index.js";
import {
  createGenerator,
  type Generator,
  type Micros,
  type NodeIndex,
  nextBetween,
  pick,
  SECOND,
} from "../../core/kernel/index.js";
import { StoredKeys } from "../../sim/runs/index.js";
import { type FaultKind, runsEtcd } from "../../sim/scenario/index.js";
import type { Copy } from "./copy.js";
import type { Leases } from "./leases.js";

/** Assumed until a copy has asked for a lease. */
const USUAL_TTL: Micros = 3 * SECOND;

/** IDs of these faults begin here, above those of a scenario's own plan. */
const FIRST_ID = 10_000;

interface CopyFault {
  readonly kind: string;
  /** Whether it lasts longer than a lease. */
  readonly isLong: boolean;
  begin(copy: Copy): void;
  end(copy: Copy): void;
}

const reopen = ({ line }: Copy): void => line.set("open");

const PAUSE: CopyFault = {
  kind: "pause-copy",
  isLong: true,
  begin: (copy) => copy.pause(),
  end: (copy) => copy.resume(),
};
const CUT: CopyFault = {
  kind: "cut-copy",
  isLong: true,
  begin: ({ line }) => line.set("stalled"),
  end: reopen,
};

/** Pauses and cuts find most mistakes, so they are here more than once. */
const COPY_FAULTS: readonly CopyFault[] = [
  PAUSE,
  PAUSE,
  PAUSE,
  CUT,
  CUT,
  { kind: "reset-copy", isLong: true, begin: ({ line }) => line.set("refusing"), end: reopen },
  {
    kind: "drop-replies-to-copy",
    isLong: false,
    begin: ({ line }) => line.set("deaf"),
    end(copy) {
      copy.line.reset();
      reopen(copy);
    },
  },
  { kind: "kill-copy", isLong: false, begin: (copy) => copy.kill(), end: (copy) => copy.start() },
];

const MEMBER_FAULTS: readonly ((host: NodeIndex, others: readonly NodeIndex[]) => FaultKind)[] = [
  (host) => ({ kind: "crash", host, loseUnsyncedPpm: 1_000_000, loseDisk: false }),
  (host) => ({ kind: "pause", host }),
  (host, others) => ({ kind: "partition", from: [host], to: others, oneWay: false }),
];

/**
 * Injects the faults of a seed into copies and members. Each copy has one fault at a time, and so have the members
 * together. The seed decides kinds and times. Most faults aim at the holder of a lock, and outlast its lease.
 */
export class Faults {
  count = 0;
  /** Length of the longest pause or cut of a copy. */
  longest: Micros = 0;

  readonly #world: ServedWorld;
  readonly #copies: readonly Copy[];
  readonly #leases: Leases;
  readonly #keys: StoredKeys;
  readonly #until: Micros;
  readonly #draws: Generator;
  readonly #active = new Map<Copy, { readonly until: Micros; readonly end: () => void }>();
  #membersWellAt: Micros = 0;
  #nextAt: Micros;

  /** @param window - all faults begin and end within it */
  constructor(
    world: ServedWorld,
    copies: readonly Copy[],
    leases: Leases,
    seed: number,
    window: { readonly from: Micros; readonly until: Micros },
  ) {
    this.#world = world;
    this.#copies = copies;
    this.#leases = leases;
    this.#keys = new StoredKeys(world.simulation.hosts);
    this.#draws = createGenerator(seed, "faults/exec");
    this.#nextAt = window.from;
    this.#until = window.until;
  }

  /** Ends and begins the faults that are due. */
  advance(at: Micros): void {
    for (const [copy, { until, end }] of this.#active) {
      if (until > at) continue;
      this.#active.delete(copy);
      end();
    }
    if (at < this.#nextAt || at + SECOND > this.#until) return;
    // Each fault has a stream of its own, so that one that is left out doesn't change the others.
    const draws = createGenerator(nextBetween(this.#draws, 0, 2 ** 30), "fault");
    this.#nextAt += nextBetween(draws, SECOND, 4 * SECOND);
    if (nextBetween(draws, 1, 5) === 1) this.#hitMember(draws, at);
    else this.#hitCopy(draws, at);
  }

  #hitCopy(draws: Generator, at: Micros): void {
    const { kind, isLong, begin, end } = pick(draws, COPY_FAULTS);
    const any = pick(draws, this.#copies);
    const isAimed = nextBetween(draws, 1, 4) > 1;
    const copy = (isAimed ? this.#leases.drawHolder(this.#keys.under(""), draws) : null) ?? any;
    // One copy stays well, so that it can take over.
    if (this.#active.has(copy) || this.#active.size >= Math.max(1, this.#copies.length - 1)) return;
    const duration = this.#duration(draws, at, isLong);
    const id = FIRST_ID + this.count++;
    const fault = { id, kind, host: copy.name, at, duration };
    if (isLong) this.longest = Math.max(this.longest, duration);
    this.#record("fault.begin", { id, fault });
    begin(copy);
    this.#active.set(copy, {
      until: at + duration,
      end: () => {
        this.#record("fault.end", { id });
        end(copy);
      },
    });
  }

  #hitMember(draws: Generator, at: Micros): void {
    const members = this.#world.simulation.scenario.hosts
      .filter(runsEtcd)
      .map(({ index }) => index);
    const host = pick(draws, members);
    const others = members.filter((other) => other !== host);
    const fault = pick(draws, MEMBER_FAULTS)(host, others);
    if (at < this.#membersWellAt || (fault.kind === "partition" && others.length === 0)) return;
    const duration = this.#duration(draws, at, true);
    this.#membersWellAt = at + duration + 3 * SECOND;
    this.#world.begin(fault, FIRST_ID + this.count++, duration);
  }

  #duration(draws: Generator, at: Micros, isLong: boolean): Micros {
    const extra = nextBetween(draws, 10, 40) * (SECOND / 10);
    const left = this.#until - at;
    const fitting = [...this.#leases.ttls]
      .filter((ttl) => ttl + SECOND < left)
      .sort((a, b) => a - b);
    const ttl = fitting.length === 0 ? USUAL_TTL : pick(draws, fitting);
    return Math.min(left, isLong ? ttl + extra : extra);
  }

  #record(fact: string, data: unknown): void {
    this.#world.intervene({ kind: "fact", host: "", fact, data });
  }
}
