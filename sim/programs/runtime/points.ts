/**
 * Chooses the calls at which the faults `…-at-call` strike. A point stands for all calls that differ only in
 * numbers. Faults draw among points, because a logger would get nearly all strikes of a draw among calls.
 *
 * A fault gives each point a random rank, and takes the lowest of those that the program is likely to reach. Unlike a
 * position in a list, that choice seldom changes when shrinking drops another fault, and with it some points.
 */

import {
  createGenerator,
  type Micros,
  nameMatches,
  nextBelow,
  SECOND,
} from "../../../core/kernel/index.js";
import {
  type BatchFault,
  type Fault,
  isBatch,
  isFileCall,
  isSwept,
  pointIdOf,
  writeBatchPoint,
} from "../../scenario/index.js";
import { Batch } from "./batch.js";
import { type Site, tellingFrames } from "./frames.js";
import type { Process } from "./interfaces.js";

type CallFault = Extract<Fault, { readonly kind: `${string}-call` }>;

/** The calls of a process this young belong to its start. */
const START: Micros = 2 * SECOND;
/** A fault no longer waits for a point that was not reached for so long. */
const RECENT: Micros = 10 * SECOND;
/** More names than this for one call are probably data, such as keys, and share a point. */
const NAMES_MAX = 16;
/** The same for the kinds of messages, of which a client of a database has dozens. */
const MESSAGE_NAMES_MAX = 48;
/** Stand-ins for the points that may follow an unexpected one. Without them, the first of a series would always win. */
const UNSEEN = ["1", "2"];
/** A power loss takes the most just before a sync. Elsewhere it often does no more than a kill. */
const SYNC_WEIGHT = 5;

interface Point {
  readonly name: string;
  readonly call: string;
  isOfStart: boolean;
  /** When a process last reached it after its start. */
  reachedAt: Micros;
}

/** How far a fault has come. Each strike resets the visits and the ranks. */
interface Progress {
  readonly strikes: number;
  visits: number;
  readonly ranks: Map<string, number>;
}

const isAtCall = (fault: Fault): fault is CallFault => fault.kind.endsWith("-call");

/** Whether it strikes only file calls. */
const isOfFiles = (fault: CallFault): boolean =>
  fault.kind === "fail-at-call" || fault.kind === "crash-after-call" || isSwept(fault);

/** Callers count too, so that a rare rewrite does not hide behind an append. */
const keyOf = (point: string, site: Site, isAcrossPages: boolean): string =>
  `${point} ${isAcrossPages} ${[...new Set(site.frames)]} ${[...new Set(site.hidden)]}`;

/** The points of one run. */
export class Points {
  /** By host and unit, and then by name. */
  readonly #known = new Map<string, Map<string, Point>>();
  readonly #progress = new Map<number, Progress>();
  /** By fault, the points that it has counted. */
  readonly #numbered = new Map<number, Set<string>>();
  readonly #batches = new Map<number, Batch>();

  batchOf({ id, points }: BatchFault): Batch {
    const batch = this.#batches.get(id) ?? new Batch(points);
    this.#batches.set(id, batch);
    return batch;
  }

  /** Whether a fault waits for this call whose facts have stacks. Those of the older kinds have none, because stored logs must repeat. */
  needsFrames(process: Process, call: string, subject: string): boolean {
    // A report repeats its run, and no fault that a seed draws depends on a stack.
    if (process.run.simulation.scenario.workload?.endsWhenKept === "as-seed")
      return this.#waitingFor(process).some(isSwept);
    return this.#waitingFor(process).some((fault) =>
      isBatch(fault)
        ? isFileCall(call) &&
          this.batchOf(fault).awaits(pointOf(this.#knownOf(process), call, subject).name)
        : isOfFiles(fault),
    );
  }

  /** Whether a fault may strike a call that the process begins now. */
  mayStrike(process: Process): boolean {
    const { simulation, at } = process.run;
    const isNear = (fault: Fault) => isAtCall(fault) && fault.at > at && fault.at < at + SECOND;
    return this.#waitingFor(process).length > 0 || simulation.plan.faults.some(isNear);
  }

  /** Notes a call. Returns its point, and the fault that strikes it if there is one. */
  visit(
    process: Process,
    call: string,
    subject: string,
    site: Site,
    isAcrossPages: boolean,
  ): { readonly point: string; readonly fault: CallFault | undefined } {
    const { run } = process;
    const known = this.#knownOf(process);
    const point = pointOf(known, call, subject);
    const isStarting = process.uptime < START;
    const isExpected = ({ isOfStart, reachedAt }: Point): boolean =>
      (isStarting && isOfStart) || run.at - reachedAt < RECENT;
    // A start that does something new is probably a recovery. It may not happen again, so it need not beat the usual points.
    const isRecovery = isStarting && !isExpected(point);
    const fault = this.#waitingFor(process).find((each) => {
      const isForFiles = isOfFiles(each);
      if (isForFiles && !isFileCall(call)) return false;
      if (isBatch(each)) {
        const batch = this.batchOf(each);
        return (
          batch.awaits(point.name) &&
          batch.strikes(process, pointIdOf(point.name, keyOf(point.name, site, isAcrossPages)))
        );
      }
      if (each.point !== undefined)
        return this.#count(each, process, point.name, site, isAcrossPages) === each.point;
      const isDue = (): boolean => ++this.#progressOf(each).visits >= each.visit;
      if (each.call !== "") return nameMatches(each.call, `${call} ${subject}`) && isDue();
      const beats = (name: string) =>
        (isForFiles && known.has(name) && !isFileCall(name)) ||
        this.#rank(each, point.name) <= this.#rank(each, name);
      if (!isExpected(point) && !UNSEEN.every(beats)) return false;
      if (isRecovery) return true;
      return [...known.values()].filter(isExpected).every(({ name }) => beats(name)) && isDue();
    });
    if (fault !== undefined)
      this.#progress.set(fault.id, after(this.#progressOf(fault).strikes + 1));
    if (isStarting) point.isOfStart = true;
    else point.reachedAt = run.at;
    return { point: point.name, fault };
  }

  #knownOf({ node, unit }: Process): Map<string, Point> {
    const known = this.#known.get(`${node} ${unit}`) ?? new Map<string, Point>();
    this.#known.set(`${node} ${unit}`, known);
    return known;
  }

  /** Returns the number of a new point, or else null. */
  #count(
    { id }: CallFault,
    { run, host, unit, uptime: age }: Process,
    point: string,
    site: Site,
    isAcrossPages: boolean,
  ): number | null {
    const seen = this.#numbered.get(id) ?? new Set();
    const key = keyOf(point, site, isAcrossPages);
    if (seen.has(key)) return null;
    this.#numbered.set(id, seen.add(key));
    run.record(host, "program.reached", {
      unit,
      number: seen.size,
      point,
      isAcrossPages,
      frames: tellingFrames(site),
      // Only the runs of a search have it, because stored logs must repeat.
      ...(run.simulation.scenario.workload?.endsWhenKept && {
        inBatch: writeBatchPoint({ id: pointIdOf(point, key), age }),
      }),
    });
    return seen.size;
  }

  #waitingFor({ run, node, unit }: Process): CallFault[] {
    return [...run.simulation.activeFaults.values()]
      .filter(isAtCall)
      .filter((fault) => fault.host === node && nameMatches(fault.unit, unit))
      .filter((fault) => this.#progressOf(fault).strikes < fault.times);
  }

  #progressOf({ id }: CallFault): Progress {
    const progress = this.#progress.get(id) ?? after(0);
    this.#progress.set(id, progress);
    return progress;
  }

  #rank(fault: CallFault, name: string): number {
    const { ranks, strikes } = this.#progressOf(fault);
    const rank =
      ranks.get(name) ?? nextBelow(createGenerator(fault.draw, `${strikes} ${name}`), 1_000_000);
    ranks.set(name, rank);
    const isFavoured = fault.kind === "crash-at-call" && /^f(?:data)?sync /.test(name);
    return isFavoured ? rank / SYNC_WEIGHT : rank;
  }
}

const after = (strikes: number): Progress => ({ strikes, visits: 0, ranks: new Map() });

/** Finds or adds the point of a call. Words with digits are left out, because they are counters, times or random. */
function pointOf(known: Map<string, Point>, call: string, subject: string): Point {
  const plain = known.get(`${call} ${subject}`);
  if (plain !== undefined) return plain;
  const pattern = subject
    .replace(/[\da-f]{8}(?:-[\da-f]{4}){3}-[\da-f]{12}/gi, "*")
    .replace(/[a-z\d]+/gi, (word) => (/\d/.test(word) ? "*" : word));
  const own = `${call} ${pattern}`;
  // Only the subject of a request of HTTP has a path, which is where its keys are.
  const most = isFileCall(call) || /^[A-Z]+ \//.test(subject) ? NAMES_MAX : MESSAGE_NAMES_MAX;
  const hasRoom =
    known.has(own) || [...known.values()].filter((each) => each.call === call).length < most;
  const name = hasRoom ? own : `${call} *`;
  const point = known.get(name) ?? { name, call, isOfStart: false, reachedAt: -Infinity };
  known.set(name, point);
  return point;
}
