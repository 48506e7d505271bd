/**
 * Chooses the faults of a seed. It knows no protocol, and has two ways, which find different mistakes.
 *
 * It aims: some sites are each sensitive to one deed. A site strikes less often the more it is visited, so that a rare step gets as
 * many faults as a heartbeat. Or it makes a storm, as TigerBeetle's VOPR does: it draws rates, and blind faults come all the time.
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
  permutation,
  pick,
  SECOND,
} from "../../core/kernel/index.js";
import { DEEDS, type Deed, drawScaled, type Fault, type FaultKind } from "../scenario/index.js";
import type { Step } from "./copy.js";
import { drawIsolation, drawSplit } from "./deeds.js";
import type { Place } from "./layout.js";
import { mixed } from "./sites.js";

export type AtStep = Extract<Fault, { readonly kind: "at-step" }>;

const PPM = 1_000_000;
const HALF = PPM / 2;
const LENGTH_MAX: Micros = 20 * SECOND;

/** These leave a part of the cluster at work, and matter only if they last for several of its timeouts. */
const FACTORS: Partial<Record<Deed, number>> = { cut: 3, split: 3, block: 12, slow: 6 };

/** These need a step that sends. */
const OF_MESSAGES: readonly Deed[] = ["drop", "delay", "block", "slow"];

/** These are conditions under which other faults strike. */
const FILTERS: readonly Deed[] = ["block", "slow"];

interface Site {
  /** Null if it is not sensitive. */
  readonly deed: Deed | null;
  visits: number;
  /** The time of its last visit, and a bit for each host that visited it then. */
  visitedAt: Micros;
  visitors: number;
}

export class Nemesis {
  readonly from: Micros;
  readonly until: Micros;
  /** The deeds of this seed; none if it does not aim. */
  readonly deeds: readonly Deed[];
  /** The faults whose times are drawn beforehand. */
  readonly blind: Fault[] = [];

  readonly #places: readonly Place[];
  readonly #random: Generator;
  readonly #salt: number;
  readonly #sensitivePpm: number;
  /** After so many visits, a site strikes half as often as at first. */
  readonly #patience: number;
  /** Each fault that lasts makes another one so many times less likely. A cluster that is never at work shows few mistakes. */
  readonly #restraint: number;
  /** Halves, keeps or doubles all lengths. */
  readonly #stretch: number;
  /** The ends of the faults that count for that. */
  #ends: Micros[] = [];
  readonly #sites = new Map<number, Site>();
  /** Delays of the daemons' own timers. */
  readonly #paces: Micros[] = [];
  readonly #newId: () => number;

  constructor(
    { at, duration, draw }: Extract<Fault, { readonly kind: "nemesis" }>,
    places: readonly Place[],
    newId: () => number,
  ) {
    const random = createGenerator(draw, "nemesis");
    this.from = at;
    this.until = at + duration;
    this.#places = places;
    this.#random = random;
    this.#newId = newId;
    this.#salt = nextBelow(random, 2 ** 30);
    const way = pick(random, ["aim", "aim", "storm", "both"]);
    const deeds = permutation(random, DEEDS.length).map((i) => DEEDS[i] as Deed);
    const count = drawScaled(random, { low: 1, high: DEEDS.length });
    this.deeds = way === "storm" ? [] : deeds.slice(0, count);
    this.#sensitivePpm = nextBetween(random, 100_000, 900_000);
    this.#patience = drawScaled(random, { low: 1, high: 31 });
    this.#restraint = pick(random, [1, 2, 8]);
    this.#stretch = pick(random, [1, 2, 4]);
    if (way !== "aim") this.#drawStorm();
    else if (chance(random, HALF)) this.#drawNoise(0, 0, nextBelow(random, 300 * MILLISECOND));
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
    // A plan can name only the first such step of a host within one µs.
    const visitors = known.visitedAt === at ? known.visitors : 0;
    known.visitedAt = at;
    known.visitors = visitors | (1 << (node % 30));
    if (known.visitors === visitors) return null;
    const odds = (0.7 * this.#patience) / (this.#patience + known.visits++);
    if (nextBelow(this.#random, PPM) >= odds * PPM) return null;
    this.#ends = this.#ends.filter((end) => end > at);
    if (this.#ends.some(() => nextBelow(this.#random, this.#restraint) > 0)) return null;
    const duration = Math.min(this.#drawLength(known.deed), this.until - at);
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
    const has = (kind: AnyEffect["kind"]): boolean =>
      effects.some((effect) => effect.kind === kind);
    const apt = [
      ...this.deeds.filter((deed) => has("send") || !OF_MESSAGES.includes(deed)),
      // The gap between a store and its sync is the first thing to try on any protocol.
      ...(has("store") ? (["stall-and-crash"] as const) : []),
    ];
    const isSensitive = mixed(this.#salt, site) % PPM < this.#sensitivePpm;
    const deed = apt[mixed(site, this.#salt + 1) % apt.length];
    const added = { deed: (isSensitive && deed) || null, visits: 0, visitedAt: -1, visitors: 0 };
    this.#sites.set(site, added);
    return added;
  }

  #drawLength(deed: Deed): Micros {
    const random = this.#random;
    const isBrief = (deed === "crash" || deed === "kill") && chance(random, HALF);
    if (isBrief || deed === "drop" || deed === "repeat") return MILLISECOND;
    const paces = this.#paces.filter(() => true);
    const pace = paces.length === 0 ? SECOND : pick(random, paces);
    const factor = FACTORS[deed] ?? 1;
    const length = (this.#stretch * factor * pace * drawScaled(random, { low: 8, high: 127 })) / 64;
    return wholeMilliseconds(Math.min(length, LENGTH_MAX));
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
    this.#seldom(20 * SECOND, ({ host }) => [
      { kind: "clock-step", host: host.index, by: nextBetween(random, -30_000, 30_000) * 1_000 },
    ]);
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

  /** In a quarter of the storms, they come a few times. */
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
