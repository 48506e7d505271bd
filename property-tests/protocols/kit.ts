/** What the textbook protocols in this folder share. Each takes the name of a mistake, or null for its correct form. */
import type { DaemonEffect } from "../../core/host/index.js";
import {
  createGenerator,
  type Generator,
  MILLISECOND,
  nextBetween,
  type Sink,
} from "../../core/kernel/index.js";

export type Letter<Message> = { readonly to: string; readonly message: Message };

export interface Copy<Message> {
  readonly host: string;
  readonly peers: readonly string[];
  readonly random: Generator;
  /** For each store that is under way, the messages that wait for it. */
  readonly waiting: Letter<Message>[][];
}

export function copyOf<Message>({
  host,
  peers,
  seed,
}: {
  host: string;
  peers: readonly string[];
  seed: number;
}): Copy<Message> {
  return { host, peers, random: createGenerator(seed, "protocol"), waiting: [] };
}

export const toAll = <Message>({ peers }: Copy<Message>, message: Message): Letter<Message>[] =>
  peers.map((to) => ({ to, message }));

export const isMajority = ({ peers }: Copy<unknown>, count: number): boolean =>
  2 * count > peers.length;

/** The usual deeds of one step. */
export class Deeds<Message, Stored> {
  constructor(
    private readonly copy: Copy<Message>,
    private readonly effects: Sink<DaemonEffect<Message, Stored>>,
  ) {}

  #push(effect: DaemonEffect<unknown, unknown>): void {
    this.effects.push(effect as DaemonEffect<Message, Stored>);
  }

  send(letters: readonly Letter<Message>[]): void {
    for (const letter of letters) this.#push({ kind: "send", ...letter });
  }

  /** The letters wait for `sendStored`. */
  storeThen(value: Stored, letters: Letter<Message>[]): void {
    this.#push({ kind: "store", value });
    this.copy.waiting.push(letters);
  }

  /** The letters wait for the stores that are under way. */
  sendSynced(letters: readonly Letter<Message>[]): void {
    const last = this.copy.waiting.at(-1);
    if (last === undefined) this.send(letters);
    else last.push(...letters);
  }

  /** Call it at the stimulus `stored`. */
  sendStored(): void {
    this.send(this.copy.waiting.shift() ?? []);
  }

  after(ms: number, timer: string): void {
    this.#push({ kind: "arm-timer", timer, delay: ms * MILLISECOND });
  }

  /** Sets a timer to a random time between half of `ms` and all of it. */
  within(ms: number, timer: string): void {
    const delay = nextBetween(this.copy.random, ms / 2, ms) * MILLISECOND;
    this.#push({ kind: "arm-timer", timer, delay });
  }
}
