/**
 * Draws the moves of an outage. A value that stands in a list several times is more likely. The weights come from the benchmark in
 * `bench/consensus`, so measure there before you change one.
 */
import {
  createGenerator,
  type Generator,
  MILLISECOND,
  type Micros,
  nextBelow,
  pick,
} from "../../../../core/kernel/index.js";

/** How a process is ended. */
export type Stop = "kill" | "power-loss";

/** What happens to the victims. `mute` cuts only what they send, `bridge` only the links to one server, and `lag` delays all links. */
export type Outage = "isolate" | "mute" | "deafen" | "bridge" | "lag" | "pause" | Stop;

/** What a move does. */
export interface Action {
  /**
   * The next victim. `actor` is the server of the event, and `other` another one that is at work. With `same` the victims stay and
   * one of the others restarts, and with `none` all servers are back.
   */
  readonly victim: "actor" | "other" | "busiest" | "same" | "none";
  readonly outage: Outage;
}

/** A move waits for two things at once, and acts on the first. */
export interface Move {
  /** An event of the recovery from the last move; null lets that recovery finish. */
  readonly cue: { readonly kind: "leg" | "message" | "sync"; readonly count: number } | null;
  readonly onCue: Action;
  /** After so many confirmed writes the servers have recovered, and only a new outage of the leader brings another election. */
  readonly writes: number;
  readonly onCalm: Action;
  /** From the event to the move. After a microsecond, the message of the event is still on its way. */
  readonly delay: Micros;
  /** What becomes of the data that a cut has stopped: it arrives at once, after the backoff of TCP, or never. */
  readonly backlog: "hold" | "backoff" | "reset";
  readonly lag: Micros;
  readonly stop: Stop;
  /** Who restarts with the move. The `bystanders` are in the majorities before and after it, so they must remember what they promised. */
  readonly restarts: "bystanders" | "majority" | "all" | null;
  /** For the choices among hosts. */
  readonly random: Generator;
}

const times = <const T>(count: number, value: T): T[] => Array.from({ length: count }, () => value);

/** An outage picks one of each list for most of its moves, because a deep bug needs the same bad luck several times in a row. */
const HABITS = {
  cue: [...times(5, "leg"), "message", "sync"],
  outage: [
    ...times(6, "isolate"),
    ...times(2, "mute"),
    ...times(2, "lag"),
    "deafen",
    "bridge",
    "pause",
  ],
  backlog: ["hold", "hold", "backoff", "reset"],
  stop: ["kill", "power-loss"],
  restarts: [...times(4, "bystanders"), "majority", "all"],
  writesMax: [1, 3, 3, 8, 24],
  // In per cent of the moves.
  restartShare: [0, 0, 30, 50, 50],
  stopShare: [0, 50],
  sameShare: [0, 0, 25],
  noneShare: [0, 0, 25],
} as const;
type Habits = { readonly [Name in keyof typeof HABITS]: (typeof HABITS)[Name][number] };

/** In per cent: the choices that ignore a habit, and the moves without a cue. */
const UNUSUAL = 15;
const UNCUED = 25;

/** Leg 3 is the first message of most new leaders, and the later odd ones are the steps in which a leader repairs a follower. */
const COUNTS = {
  leg: [2, 2, ...times(5, 3), 4, 5, 5, 6, 7, 7, 9],
  message: [1, 2, 3, 4, 5, 6, 8, 12],
  sync: [1, 2, 3, 3, 4, 5, 6],
} as const;
const VICTIMS = [...times(4, "actor"), "busiest", "other"] as const;
const DELAYS: readonly Micros[] = [...times(5, 1), 700, 5 * MILLISECOND];
const LAGS_MS = [600, 1500, 2500, 3500];
/** Slow disks widen the time between a message and its answer, so that requests and moves fall into it. */
const SYNC_DELAYS_MS = [0, 0, 0, 30, 200];

/**
 * One in so many outages begins by taking the power from all servers, right after a write. The second seed of a check has such a one.
 * It does so several times, because a server may have synced by chance.
 */
const BLACKOUT = { every: 10, first: 2, moves: 3 } as const;

/**
 * Turns a move into one after a damaged file. It cuts off the busiest server after some confirmed writes. That server then lacks the
 * next writes, so it cannot win against the damaged one when its successor is cut off too.
 */
export const asTurn = (move: Move): Move => ({
  ...move,
  cue: null,
  onCalm: { victim: "busiest", outage: "isolate" },
  restarts: null,
});

export class Moves {
  /** The most that is added to each sync of the servers. */
  readonly syncDelay: Micros;
  readonly #habits: Habits;

  /** @param keepsRunning - no move ends a process */
  constructor(
    private readonly draw: number,
    private readonly keepsRunning: boolean,
  ) {
    const random = createGenerator(draw, "moving-outage");
    this.syncDelay = pick(random, SYNC_DELAYS_MS) * MILLISECOND;
    const picked = Object.entries(HABITS).map(([name, all]) => [name, pick<unknown>(random, all)]);
    this.#habits = Object.fromEntries(picked);
  }

  /** Each move has a random stream of its own, so it stays the same when earlier ones are left out. */
  at(number: number): Move {
    const move = this.#drawn(createGenerator(this.draw, `moving-outage/${number}`));
    if (this.keepsRunning) {
      const victim = move.onCalm.victim === "same" ? "busiest" : move.onCalm.victim;
      return { ...move, restarts: null, onCalm: { ...move.onCue, victim } };
    }
    if (this.draw % BLACKOUT.every !== BLACKOUT.first || number >= BLACKOUT.moves) return move;
    const onCalm = { ...move.onCalm, victim: "none" } as const;
    return { ...move, cue: null, onCalm, delay: 1, stop: "power-loss", restarts: "all" };
  }

  #drawn(random: Generator): Move {
    const habits = this.#habits;
    const happens = (percent: number): boolean => nextBelow(random, 100) < percent;
    const usually = <Name extends keyof Habits>(name: Name): Habits[Name] =>
      happens(UNUSUAL) ? (pick<unknown>(random, HABITS[name]) as Habits[Name]) : habits[name];
    const [kind, outage, stop] = [usually("cue"), usually("outage"), usually("stop")];
    const whenCalm = happens(habits.sameShare)
      ? "same"
      : happens(habits.noneShare)
        ? "none"
        : "busiest";
    return {
      cue: happens(UNCUED) ? null : { kind, count: pick<number>(random, COUNTS[kind]) },
      onCue: { victim: pick(random, VICTIMS), outage },
      writes: 1 + nextBelow(random, habits.writesMax),
      onCalm: { victim: whenCalm, outage: happens(habits.stopShare) ? stop : outage },
      delay: pick(random, DELAYS),
      backlog: usually("backlog"),
      lag: pick(random, LAGS_MS) * MILLISECOND,
      stop,
      restarts: happens(habits.restartShare) ? habits.restarts : null,
      random,
    };
  }
}
