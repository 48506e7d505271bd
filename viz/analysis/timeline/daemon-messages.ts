import { type Fields, textOf } from "../../../core/view/index.js";
import type { LoggedFact } from "./facts.js";
import { Indexes } from "./indexes.js";
import type { RecordStore } from "./store.js";

/** A message between two copies of daemons. Its content stays in the log. */
export interface DaemonMessage {
  readonly from: string;
  readonly to: string;
  /** Index of the step that sent it; -1 if the log lacks that step, as the recording of one host does. */
  readonly sent: number;
  /** Its position among the effects of that step. */
  readonly effect: number;
  /** Indexes of the steps that got it. */
  readonly arrivals: readonly number[];
  /** Equal messages took the same way, and the log does not say which of them has arrived. */
  readonly isGuess: boolean;
}

interface Tracked extends DaemonMessage {
  readonly arrivals: number[];
  isGuess: boolean;
  /** `seq` of the stimulus of the step that sent it. */
  readonly cause: number | null;
}

/** How many equal messages a guess looks back. */
const GUESSED_MAX = 100;

/**
 * Pairs each arrival with its sending. Messages have no ids, so both must have the same way and content. Among equal messages
 * the causes in a run's log decide. Without those, it is the latest one that has not arrived.
 */
export class DaemonMessages {
  readonly #store: RecordStore;
  /** In the order in which the log first shows them. */
  readonly #all: Tracked[] = [];
  /** For each of them, the index of the step that first shows it. */
  readonly #firstSeen = new Indexes();
  readonly #equal = new Map<string, Tracked[]>();
  readonly #byArrival = new Map<number, Tracked>();

  constructor(store: RecordStore) {
    this.#store = store;
  }

  /** Takes an effect `send` of a step. */
  send({ index, host }: LoggedFact, send: Fields, effect: number): void {
    const to = textOf(send, "to");
    const message = this.#add(index, { from: host, to, sent: index, effect });
    const key = JSON.stringify([host, to, send.message]);
    this.#equal.getOrInsert(key, []).push(message);
  }

  /** Takes a stimulus `message`, before the effects of its step. */
  arrive({ index, host }: LoggedFact, stimulus: Fields): DaemonMessage {
    const from = textOf(stimulus, "from");
    const equal = this.#equal.get(JSON.stringify([from, host, stimulus.message]));
    const message =
      this.#choose(equal ?? [], index) ??
      this.#add(index, { from, to: host, sent: -1, effect: -1 });
    message.arrivals.push(index);
    this.#byArrival.set(index, message);
    return message;
  }

  #add(index: number, way: Pick<DaemonMessage, "from" | "to" | "sent" | "effect">): Tracked {
    const cause = this.#store.cause(index);
    const message = { ...way, arrivals: [], isGuess: false, cause };
    this.#all.push(message);
    this.#firstSeen.push(index);
    return message;
  }

  #choose(equal: readonly Tracked[], arrival: number): Tracked | undefined {
    if (equal.length <= 1) return equal[0];
    // The first cause is the packet, and the second is the stimulus of its sender.
    const second = this.#store.causes(arrival)[1];
    const cause = typeof second === "object" ? second[0] : second;
    const last = cause === undefined ? -1 : equal.findLastIndex((one) => one.cause === cause);
    const end = last < 0 ? equal.length : last + 1;
    const candidates = equal
      .slice(Math.max(0, end - GUESSED_MAX), end)
      .filter((one) => last < 0 || one.cause === cause);
    const chosen = candidates.findLast(({ arrivals }) => arrivals.length === 0) ?? equal[end - 1];
    if (chosen !== undefined && last < 0) chosen.isGuess = true;
    return chosen;
  }

  /** The number of messages that the log shows up to a record. */
  countUpTo(index: number): number {
    return this.#firstSeen.countUpTo(index);
  }

  /** The messages between two positions, the earliest first. */
  slice(start: number, end: number): readonly DaemonMessage[] {
    return this.#all.slice(Math.max(0, start), Math.max(0, end));
  }

  sentBy(step: number): readonly DaemonMessage[] {
    const shown = this.slice(this.countUpTo(step - 1), this.countUpTo(step));
    return shown.filter(({ sent }) => sent === step);
  }

  receivedBy(step: number): DaemonMessage | undefined {
    return this.#byArrival.get(step);
  }
}
