/**
 * Chooses the faults of a seed, and knows no protocol.
 *
 * It aims: a few sites are each sensitive to one deed. A site strikes a host at most about once in a period, however often it is
 * visited, so that a rare step gets as many faults as a heartbeat. Some seeds also have a storm, as in TigerBeetle's VOPR: they
 * draw rates, and blind faults come all the time.
 */
import type { AnyEffect } from "../../core/host/index.js";
import {
  chance,
  createGenerator,
  type Generator,
  MILLISECOND,
  type Micros,
  nextBelow,
  nextBetween,
  pick,
  SECOND,
} from "../../core/kernel/index.js";
import { DEEDS, type Deed, drawScaled, type Fault, type FaultKind } from "../scenario/index.js";
import type { Step } from "./copy.js";
import { drawIsolation, drawSplit } from "./deeds.js";
import type { Place } from "./layout.js";
import { hasPayload } from "./sites.js";

export type AtStep = Extract<Fault, { readonly kind: "at-step" }>;

const PPM = 1_000_000;
const HALF = PPM / 2;
const LENGTH_MAX: Micros = 20 * SECOND;

/** These need a step that sends. */
const OF_MESSAGES: readonly Deed[] = ["drop", "delay", "block", "slow"];

/** These are conditions under which other faults strike. */
const FILTERS: readonly Deed[] = ["block", "slow"];

/** The kind of fault by which a budget's `except` leaves a deed out. All others disturb messages, as `link` does. */
const KINDS: Partial<Record<Deed, FaultKind["kind"]>> = {
  isolate: "partition",
  cut: "partition",
  split: "partition",
  pause: "pause",
  stall: "slow-disk",
  "stall-and-crash": "crash",
  crash: "crash",
  kill: "kill-process",
};

/** What a seed has beside its aimed faults. */
const WAYS = ["quiet", "quiet", "slow", "storm"] as const;

const weighted = (weights: Partial<Record<Deed, number>>): Deed[] =>
  DEEDS.flatMap((deed) => Array<Deed>(weights[deed] ?? 0).fill(deed));

/** Deeds that take a copy away, so that another one takes over. */
const OUTAGES = weighted({
  isolate: 4,
  cut: 6,
  split: 2,
  "stall-and-crash": 2,
  crash: 1,
  kill: 1,
  pause: 1,
});

/** Deeds that leave the copies with different views. */
const CONFUSIONS = weighted({ block: 4, slow: 4, repeat: 3, delay: 2, drop: 2, stall: 1 });

/** Most mistakes need two or three kinds of faults, and further kinds only get in their way. */
const drawSome = (random: Generator, deeds: readonly Deed[], counts: readonly number[]): Deed[] =>
  Array.from({ length: pick(random, counts) }, () => pick(random, deeds));

interface Site {
  /** Null if it is not sensitive. */
  readonly deed: Deed | null;
  /** Whether its faults outlast the longest timer, so that the others give their copy up. */
  readonly isLong: boolean;
  /** By host, the time of its last visit. */
  readonly visitedAt: Micros[];
}

export class Nemesis {
  readonly from: Micros;
  readonly until: Micros;
  /** The deeds of this seed. */
  readonly deeds: readonly Deed[];
  /** The faults whose times are drawn beforehand. */
  readonly blind: Fault[] = [];

  readonly #places: readonly Place[];
  readonly #random: Generator;
  readonly #outages: readonly Deed[];
  readonly #confusions: readonly Deed[];
  readonly #salt: number;
  readonly #sensitivePpm: number;
  /** A site that a host visits all the time strikes it once in this time. */
  readonly #period: Micros;
  /** Each fault that lasts makes another one so many times less likely. A cluster that is never at work shows few mistakes. */
  readonly #restraint: number;
  /** The ends of the faults that count for that. */
  #ends: Micros[] = [];
  /** Twice the factor for the lengths of blind faults. */
  readonly #stretch: number;
  readonly #sites = new Map<number, Site>();
  /** Delays of the daemons' own timers. */
  readonly #paces: Micros[] = [];
  readonly #newId: () => number;

  constructor(
    { at, duration, draw }: Extract<Fault, { readonly kind: "nemesis" }>,
    places: readonly Place[],
    newId: () => number,
    private readonly except: readonly FaultKind["kind"][],
  ) {
    const random = createGenerator(draw, "nemesis");
    this.from = at;
    this.until = at + duration;
    this.#places = places;
    this.#newId = newId;
    this.#salt = nextBelow(random, 2 ** 30);
    const way = pick(random, WAYS);
    this.#outages = drawSome(random, OUTAGES, [1, 1, 2, 4]);
    this.#confusions = drawSome(random, CONFUSIONS, [0, 1, 1, 2, 4]);
    this.deeds = [...this.#outages, ...this.#confusions];
    this.#sensitivePpm = 10_000 * pick(random, [4, 6, 6, 8, 8, 12, 20, 40]);
    this.#period = drawScaled(random, { low: SECOND, high: 12 * SECOND });
    this.#restraint = pick(random, [1, 2, 8]);
    this.#stretch = pick(random, [1, 2, 4]);
    // With another start, the same sites are sensitive, but all else is drawn anew. Shrinking looks for a simpler failure that way.
    this.#random = at === 0 ? random : createGenerator(draw, `nemesis ${at}`);
    if (way === "storm") this.#drawStorm();
    else if (way === "slow") this.#drawNoise(0, 0, nextBelow(random, 300 * MILLISECOND));
    // Clock steps do not disturb a protocol that uses only timers, so any seed may have them.
    this.#seldom(20 * SECOND, ({ host }) => [
      { kind: "clock-step", host: host.index, by: nextBetween(random, -30_000, 30_000) * 1_000 },
    ]);
  }

  /** Takes the delay of a timer. Faults last a multiple of one, so that they fit the pace of any protocol. */
  notePace(delay: Micros): void {
    // One for each power of two, so that a frequent timer counts no more than a rare one.
    const octave = 32 - Math.clz32(Math.min(delay, LENGTH_MAX));
    if (delay >= MILLISECOND) this.#paces[octave] = delay;
  }

  /** The fault that begins at this step, or null. */
  strikeAt({ site, effects, copy: { node } }: Step, at: Micros): AtStep | null {
    const known = this.#sites.get(site) ?? this.#addSite(site, effects);
    if (known.deed === null) return null;
    // This is 0 for a second visit within one µs, which a plan could not name.
    const absence = at - (known.visitedAt[node] ?? at - this.#period);
    known.visitedAt[node] = at;
    if (nextBelow(this.#random, this.#period) >= Math.min(absence, 0.7 * this.#period)) return null;
    this.#ends = this.#ends.filter((end) => end > at);
    if (this.#ends.some(() => nextBelow(this.#random, this.#restraint) > 0)) return null;
    const duration = Math.min(this.#drawLength(known.deed, known.isLong), this.until - at);
    if (!FILTERS.includes(known.deed)) this.#ends.push(at + duration);
    return {
      id: this.#newId(),
      at,
      duration,
      kind: "at-step",
      host: node,
      step: site,
      does: known.deed,
      draw: nextBelow(this.#random, 1_000),
      anyHost: false,
    };
  }

  #addSite(site: number, effects: readonly AnyEffect[]): Site {
    const random = createGenerator(this.#salt + site, "");
    const drawn = this.#drawDeed(random, effects);
    const deed = drawn === null || this.except.includes(KINDS[drawn] ?? "link") ? null : drawn;
    const isLong = chance(random, deed !== null && FILTERS.includes(deed) ? 750_000 : HALF);
    const added = { deed, isLong, visitedAt: [] };
    this.#sites.set(site, added);
    return added;
  }

  /** Some kinds of steps are the weak spots of any protocol, and are sensitive more often. */
  #drawDeed(random: Generator, effects: readonly AnyEffect[]): Deed | null {
    const sent = effects.flatMap((effect) => (effect.kind === "send" ? [effect.message] : []));
    const isHit = (weight: number): boolean => chance(random, weight * this.#sensitivePpm);
    // Messages with a payload are the ones that a bad path loses, while heartbeats pass.
    const confusions = this.#confusions.filter(
      (deed) => sent.length > 0 || !OF_MESSAGES.includes(deed),
    );
    if (confusions.length > 0 && isHit(sent.some(hasPayload) ? 3 : 1))
      return pick(random, confusions);
    // A copy that sends to several others is probably a leader, or wants to be one.
    if (isHit(sent.length > 1 ? 4 : 0.5)) return pick(random, this.#outages);
    const hasStored = effects.some(({ kind }) => kind === "store");
    return hasStored && isHit(0.5) ? "stall-and-crash" : null;
  }

  #drawLength(deed: Deed, isLong: boolean): Micros {
    const random = this.#random;
    const isBrief = (deed === "crash" || deed === "kill") && !isLong && chance(random, HALF);
    if (isBrief || deed === "drop" || deed === "repeat") return MILLISECOND;
    // The list has holes, which `Object.values` skips.
    const paces = this.#paces.length === 0 ? [SECOND] : Object.values(this.#paces);
    const length = isLong
      ? (Math.max(...paces) * nextBetween(random, 32, 96)) / 32
      : (pick(random, paces) * drawScaled(random, { low: 8, high: 127 })) / 32;
    return wholeMilliseconds(Math.min(length * (FILTERS.includes(deed) ? 4 : 1), LENGTH_MAX));
  }

  #drawStorm(): void {
    const random = this.#random;
    const places = this.#places;
    const maybe = (most: number): number => (chance(random, HALF) ? nextBelow(random, most) : 0);
    if (chance(random, HALF))
      this.#drawNoise(maybe(300_000), maybe(HALF), maybe(pick(random, [200_000, 2 * SECOND])));
    const syncMax = maybe(200 * MILLISECOND);
    for (const { host } of syncMax === 0 ? [] : places) {
      const delay = wholeMilliseconds(nextBelow(random, syncMax));
      this.#add(this.from, Infinity, {
        kind: "slow-disk",
        host: host.index,
        delay: { low: delay, high: delay },
      });
    }
    if (places.length > 1)
      this.#often(4 * SECOND, ({ host }) =>
        chance(random, HALF)
          ? [drawIsolation(random, places.length, host.index)]
          : [{ kind: "partition", ...drawSplit(random, places.length, host.index), oneWay: false }],
      );
    const crashOf = ({ host }: Place): FaultKind => ({
      kind: "crash",
      host: host.index,
      loseUnsyncedPpm: HALF,
      loseDisk: false,
    });
    this.#often(2 * SECOND, (place) => [
      chance(random, HALF)
        ? crashOf(place)
        : { kind: "kill-process", host: place.host.index, unit: place.unit },
    ]);
    this.#often(4 * SECOND, ({ host }) => [{ kind: "pause", host: host.index }]);
    this.#seldom(20 * SECOND, ({ host }) => [
      { kind: "crash-at-sync", host: host.index, sync: nextBetween(random, 1, 3) },
    ]);
    this.#seldom(2 * SECOND, () => places.map(crashOf));
  }

  /** Lets about half of the links, or in a second draw three quarters, be bad all the time. */
  #drawNoise(lossPpm: number, duplicatePpm: number, delayMax: Micros): void {
    const random = this.#random;
    const { length } = this.#places;
    if (length < 2 || lossPpm + duplicatePpm + delayMax === 0) return;
    const percents = (ppm: number): number => Math.ceil(ppm / 10_000) * 10_000;
    for (let left = nextBetween(random, 1, 2); left > 0; left--) {
      this.#add(this.from, Infinity, {
        kind: "link",
        ...drawSplit(random, length, nextBelow(random, length)),
        oneWay: false,
        lossPpm: percents(lossPpm),
        duplicatePpm: percents(duplicatePpm),
        delay: { low: 0, high: delayMax && wholeMilliseconds(delayMax) },
      });
    }
  }

  /** In half of the storms, such faults come every 0.5 to 8 s on average. */
  #often(longest: Micros, faultsOn: (place: Place) => readonly FaultKind[]): void {
    if (chance(this.#random, HALF)) return;
    this.#repeat(drawScaled(this.#random, { low: SECOND, high: 16 * SECOND }), longest, faultsOn);
  }

  /** In a quarter of the draws, they come a few times. */
  #seldom(longest: Micros, faultsOn: (place: Place) => readonly FaultKind[]): void {
    if (nextBelow(this.#random, 4) === 0) this.#repeat(this.until - this.from, longest, faultsOn);
  }

  #repeat(gapMax: Micros, longest: Micros, faultsOn: (place: Place) => readonly FaultKind[]): void {
    const random = this.#random;
    const gap = (): Micros => wholeMilliseconds(nextBelow(random, Math.min(gapMax, 2 ** 32)));
    for (let at = this.from + gap(); at < this.until; at += gap()) {
      const duration = wholeMilliseconds((this.#stretch * nextBelow(random, longest)) / 2);
      for (const kind of faultsOn(pick(random, this.#places))) this.#add(at, duration, kind);
    }
  }

  #add(at: Micros, duration: Micros, kind: FaultKind): void {
    if (this.except.includes(kind.kind === "crash-at-sync" ? "crash" : kind.kind)) return;
    this.blind.push({
      id: this.#newId(),
      at,
      duration: Math.min(duration, this.until - at),
      ...kind,
    });
  }
}

/** Round numbers keep a printed plan short. */
const wholeMilliseconds = (time: Micros): Micros =>
  Math.max(1, Math.round(time / MILLISECOND)) * MILLISECOND;
