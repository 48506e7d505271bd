/**
 * Kills each start of the servers after its first write that no earlier start has made. So one run covers a whole migration, and shows
 * whether the next start can go on from each of its states.
 */

import { type Micros, SECOND } from "../../../../core/kernel/index.js";
import type { TrialFinding } from "../../../../sim/runs/index.js";
import { START_KILLS_MAX, startTimeOf, type TrialRange } from "../../../../sim/scenario/index.js";
import type { Lives } from "../../../client/index.js";
import { PATIENCE as START_PATIENCE } from "../../../client/index.js";
import type { Driver } from "./driver.js";
import { type Obstacle, obstacleWithin } from "./ready.js";
import { PATIENCE } from "./retries.js";
import { Story } from "./story.js";
import { killAt, momentOf } from "./strike.js";
import type { Point } from "./wire.js";

export interface StartKills {
  readonly kills: number;
  /** The writes after which no start was killed. */
  readonly left: number;
  readonly failure?: TrialFinding;
  /** Present if the service does not work, although nothing was killed. */
  readonly obstacle?: Obstacle;
}

/** A server may listen before it migrates, so the start is over only after so long without a new write. */
const QUIET: Micros = 10 * SECOND;
const EVIDENCE_LINES_MAX = 6;

/** The end of a transaction of SQLite in its default mode, or of a file's replacement. */
const isFileCommit = ({ kind, statement }: Point): boolean =>
  kind === "file call" && /^unlink \S+-journal$|^f(?:data)?sync \S+-wal$/.test(statement.text);

/** Whether the start has made a change that outlives it. */
export const isStartWrite = (point: Point): boolean =>
  isFileCommit(point) ||
  (point.kind === "reply" && point.statement.mayWrite && !point.isUncommitted);

/** Tells the committed writes of starts apart, so that each is struck once. */
export class StartWrites {
  readonly #seen = new Set<string>();
  /** By process, its latest write and its number of commits to files. */
  readonly #progress = new WeakMap<object, { readonly latest: string; readonly commits: number }>();

  get count(): number {
    return this.#seen.size;
  }

  /** Takes each point. Returns whether it ends a write that no earlier start has made. */
  isNew(point: Point): boolean {
    const { caller, statement, kind } = point;
    if (!statement.mayWrite || kind === "request" || (kind === "file call" && !isFileCommit(point)))
      return false;
    const { latest = "", commits = 0 } = this.#progress.get(caller) ?? {};
    this.#progress.set(caller, { latest: statement.shape, commits: commits + 1 });
    // All commits look alike, and so do the notes of finished migrations. What came before tells them apart.
    const name = `${caller.host} ${kind === "file call" ? commits : latest} ${statement.shape}`;
    if (!isStartWrite(point) || this.#seen.has(name)) return false;
    this.#seen.add(name);
    return true;
  }
}

export async function killFirstStarts(
  driver: Driver,
  lives: Lives,
  { first, last }: TrialRange,
  isOverdue: () => boolean,
): Promise<StartKills> {
  const { client, wire } = driver;
  const writes = new StartWrites();
  const struck = {
    count: 0,
    number: 0,
    cause: "",
    at: startTimeOf(client.process.run.simulation.scenario),
  };
  const story = new Story(client, "start");
  /** The processes that have sent statements since the latest kill. A start that fails again and again is told once. */
  const since = new Map<string, object>();
  wire.onExecuted = (executed) => {
    const { caller } = executed;
    if (!since.has(caller.host) || struck.count === 0) since.set(caller.host, caller);
    if (since.get(caller.host) === caller) story.executed(executed);
  };
  wire.onPoint = (point) => {
    const { caller } = point;
    if (!writes.isNew(point)) return false;
    struck.at = client.now;
    const isCut = struck.number < writes.count - 1 && struck.count > 0;
    if (
      writes.count < first ||
      writes.count > last ||
      struck.count >= START_KILLS_MAX ||
      isCut ||
      (struck.count > 0 && isOverdue())
    )
      return false;
    Object.assign(struck, {
      count: struck.count + 1,
      number: writes.count,
      cause: `${caller.host} was killed in its first start, ${momentOf(point)}`,
    });
    wire.trace(null);
    since.clear();
    story.forgetEarlier();
    story.fault(`${caller.host} was killed`);
    return killAt(point);
  };
  // Following all promises of a start is slow, so only a single kill gets its line.
  if (first === last) wire.trace(({ mayWrite, text }) => mayWrite && !/^p?write /.test(text));
  const isOver = (): boolean =>
    client.now - struck.at >= (client.servers.length > 0 ? QUIET : START_PATIENCE);
  while (!isOver() && !(lives.isHopeless && client.now - struck.at >= QUIET / 2))
    await client.sleep(SECOND);
  [wire.onPoint, wire.onExecuted] = [null, null];
  wire.trace(null);
  const counts = {
    kills: struck.count,
    left: last === Infinity ? writes.count - struck.number : 0,
  };
  const obstacle = await obstacleWithin(driver, lives, PATIENCE);
  if (obstacle === null) return counts;
  if (struck.count === 0) return { ...counts, obstacle };
  const failure = {
    trial: struck.count === 1 ? `start:${struck.number}` : `start:${first}-${struck.number}`,
    what: `the service does not work after a kill during its first start: ${obstacle.problem.replace(/;.*/, "")}`,
    cause: struck.cause,
    rows: story.rows,
    evidence: [...obstacle.exchanges.slice(-1), ...lives.ownEvidence].slice(0, EVIDENCE_LINES_MAX),
  };
  return { ...counts, failure };
}
