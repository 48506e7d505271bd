/** What a fault at a step does. Each has random numbers of its own, so that dropping one fault does not change the others. */
import {
  chance,
  type Generator,
  type Micros,
  type NodeIndex,
  nextBelow,
  pick,
} from "../../core/kernel/index.js";
import { type Deed, drawScaled, type MadeFault } from "../scenario/index.js";
import { LOST } from "../world/index.js";
import type { Letter, Step } from "./copy.js";
import { kindOf, kindText, namesOf } from "./sites.js";

/** What a deed acts on. */
export interface Scene extends Pick<Step, "copy" | "sent"> {
  readonly at: Micros;
  readonly duration: Micros;
  readonly random: Generator;
  readonly hostCount: number;
  /** By kind, the messages that were sent to this copy so far, the oldest first. */
  readonly mail: Iterable<readonly Letter[]>;
  /** Lets a duplicate of a message arrive at once. */
  repeat(letter: Letter): void;
  /** Applies a filter from now on, until the fault ends. */
  filter(filter: Filter): void;
}

/** Loses or delays all messages of one kind for a while, as a path with a small MTU or a full queue of one priority does. */
export interface Filter {
  readonly kind: number;
  /** Null for any sender, and for any receiver. */
  readonly from: NodeIndex | null;
  readonly to: readonly NodeIndex[] | null;
  /** `LOST`, or what it adds to their latency. */
  readonly delay: Micros;
}

/** What has happened, as the fact `fault.begin` has it. Only a `MadeFault` and a power loss are still to be begun. */
export type Outcome =
  | MadeFault
  | {
      readonly kind: "lose-messages" | "delay-messages" | "repeat-messages";
      readonly host: NodeIndex;
      readonly peers: readonly NodeIndex[];
      readonly messages: string;
    }
  | {
      readonly kind: "filter-messages";
      readonly host?: NodeIndex;
      readonly peers?: readonly NodeIndex[];
      readonly messages: string;
      /** Absent if they are lost. */
      readonly by?: Micros;
    }
  | {
      readonly kind: "stall-syncs";
      readonly host: NodeIndex;
      readonly crash: boolean;
      /** How long after its beginning the power fails. */
      readonly crashAfter?: Micros;
    };

const HALF = 500_000;
const MOST = 600_000;
const SOME = 400_000;
const ALL = 1_000_000;

/** At least one of the items, unless there is none. */
function someOf<Item>(random: Generator, items: readonly Item[], ppm: number): Item[] {
  const chosen = items.filter(() => chance(random, ppm));
  return chosen.length === 0 && items.length > 0 ? [pick(random, items)] : chosen;
}

const othersOf = (hostCount: number, side: readonly NodeIndex[]): NodeIndex[] =>
  Array.from({ length: hostCount }, (_, node) => node).filter((node) => !side.includes(node));

const unique = (nodes: readonly NodeIndex[]): NodeIndex[] => [...new Set(nodes)];

/** Two sides, of which the first has `node`. There must be at least two hosts. */
export function drawSplit(
  random: Generator,
  hostCount: number,
  node: NodeIndex,
): { readonly from: NodeIndex[]; readonly to: NodeIndex[] } {
  const to = someOf(random, othersOf(hostCount, [node]), HALF);
  return { from: othersOf(hostCount, to), to };
}

/** Cuts a host off, in half of the draws in both directions. */
export function drawIsolation(random: Generator, hostCount: number, node: NodeIndex): MadeFault {
  const [own, others] = [[node], othersOf(hostCount, [node])];
  const way = nextBelow(random, 4);
  const [from, to] = way === 0 ? [others, own] : [own, others];
  return { kind: "partition", from, to, oneWay: way < 2 };
}

function holdBack({ copy, sent, random }: Scene, delay: Micros): Outcome | null {
  const letters = someOf(random, sent, MOST);
  if (letters.length === 0) return null;
  for (const letter of letters) {
    letter.delay = delay;
    letter.isPastCuts = true;
  }
  return {
    kind: delay === LOST ? "lose-messages" : "delay-messages",
    host: copy.node,
    peers: unique(letters.map(({ to }) => to)),
    messages: namesOf(letters.map(({ message }) => message)),
  };
}

function filterKind({ copy, sent, random, filter }: Scene, delay: Micros): Outcome | null {
  if (sent.length === 0) return null;
  const { message } = pick(random, sent);
  const reach = pick(random, ["all", "all", "all", "from", "to", "link"]);
  const from = reach === "from" || reach === "link" ? copy.node : null;
  const receivers = unique(sent.map(({ to }) => to));
  const to = reach === "to" || reach === "link" ? someOf(random, receivers, HALF) : null;
  filter({ kind: kindOf(message), from, to, delay });
  return {
    kind: "filter-messages",
    ...(from !== null && { host: from }),
    ...(to !== null && { peers: to }),
    messages: kindText(message),
    ...(delay !== LOST && { by: delay }),
  };
}

/** Recent messages are the likeliest to mislead, and the very first ones the likeliest to be forgotten. */
function drawOld(random: Generator, letters: readonly Letter[]): Letter {
  const age = drawScaled(random, { low: 1, high: letters.length });
  return letters[chance(random, 200_000) ? age - 1 : letters.length - age] as Letter;
}

/** In half of the draws, a copy that dies has not sent all messages of its step. */
function interrupt({ sent, random }: Scene): void {
  if (sent.length < 2 || chance(random, HALF)) return;
  for (const letter of someOf(random, sent, SOME)) letter.delay = LOST;
}

function stall({ copy, at }: Scene, duration: Micros): void {
  copy.diskFreeAt = Math.max(copy.diskFreeAt, at + duration);
}

/** Each returns null if the step gives it nothing to act on. */
export const DEED_TABLE: Readonly<Record<Deed, (scene: Scene) => Outcome | null>> = {
  drop: (scene) => holdBack(scene, LOST),
  delay: (scene) => holdBack(scene, scene.duration),
  repeat({ copy, mail, random, repeat }) {
    const letters = someOf(random, [...mail], SOME).map((kind) => drawOld(random, kind));
    if (letters.length === 0) return null;
    for (const letter of letters) repeat(letter);
    return {
      kind: "repeat-messages",
      host: copy.node,
      peers: unique(letters.map(({ from }) => from)),
      messages: namesOf(letters.map(({ message }) => message)),
    };
  },
  block: (scene) => filterKind(scene, LOST),
  slow: (scene) =>
    filterKind(scene, Math.ceil(scene.duration / drawScaled(scene.random, { low: 2, high: 32 }))),
  isolate({ copy, sent, random, hostCount }) {
    if (hostCount < 2) return null;
    // A leader that has reached only some of its followers leaves the hardest cases.
    for (const letter of sent) letter.isPastCuts = chance(random, SOME);
    return drawIsolation(random, hostCount, copy.node);
  },
  cut({ copy: { node }, sent, random, hostCount }) {
    if (hostCount < 2) return null;
    const receivers = unique(sent.map(({ to }) => to)).filter((to) => to !== node);
    // Without all its receivers, a leader loses its followers, and keeps its clients.
    const to =
      receivers.length > 1 && chance(random, MOST)
        ? receivers
        : [pick(random, receivers.length > 0 ? receivers : othersOf(hostCount, [node]))];
    return { kind: "partition", from: [node], to, oneWay: chance(random, SOME) };
  },
  split: ({ copy, random, hostCount }) =>
    hostCount < 2
      ? null
      : { kind: "partition", ...drawSplit(random, hostCount, copy.node), oneWay: false },
  pause: ({ copy }) => ({ kind: "pause", host: copy.node }),
  stall(scene) {
    stall(scene, scene.duration);
    return { kind: "stall-syncs", host: scene.copy.node, crash: false };
  },
  /** The messages of the step have their effects before its store is lost. */
  "stall-and-crash"(scene) {
    const { copy, duration, random } = scene;
    const crashAfter = Math.ceil(duration / drawScaled(random, { low: 2, high: 64 }));
    stall(scene, duration);
    interrupt(scene);
    return { kind: "stall-syncs", host: copy.node, crash: true, crashAfter };
  },
  crash(scene) {
    const loseUnsyncedPpm = chance(scene.random, HALF) ? HALF : ALL;
    interrupt(scene);
    return { kind: "crash", host: scene.copy.node, loseUnsyncedPpm, loseDisk: false };
  },
  kill(scene) {
    interrupt(scene);
    return { kind: "kill-process", host: scene.copy.node, unit: scene.copy.place.unit };
  },
};
