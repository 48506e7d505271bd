/** Carries out one trial: sends its step, and does its fault or its race at its point. */
import { type Micros, SECOND } from "../../../../core/kernel/index.js";
import type { Driver, Execution, Sent } from "./driver.js";
import type { Fault, Rival, Trial } from "./kinds.js";
import type { Learned } from "./learn.js";
import type { Point } from "./wire.js";

/** What has happened in a trial. */
export interface Strike {
  readonly execution: Execution;
  /** Null if the trial has missed its point. */
  readonly cause: string | null;
  /** The replies to the step: its own, and then that of its rival. */
  readonly replies: readonly (Sent | null)[];
  /** Ends a silence. */
  readonly undo?: (() => void) | undefined;
}

const HOLD: Micros = SECOND;
/** More than the connections of a usual pool. */
const RESETS = 25;
/** From SIGTERM to SIGKILL, as in Kubernetes and on Heroku. */
const GRACE: Micros = 30 * SECOND;
/** For a retry in the background, or a restart. */
const AFTERMATH: Micros = 2 * SECOND;
const STATEMENT_LENGTH_MAX = 100;

export const FAULTS: Readonly<Record<Fault, string>> = {
  reset: "lost its connection",
  resets: `lost its connection in ${RESETS} requests, each time`,
  silence: "got no reply",
  SIGTERM: "got SIGTERM",
  SIGKILL: "was killed",
};

const RIVALS: Readonly<Record<Rival, string>> = {
  nothing: "",
  twin: ", while a second request overtook it",
  repeat: ", while the same request overtook it",
  views: ", while the views were read",
};

export function quoted({ statement: { text } }: Point): string {
  return `"${text.length > STATEMENT_LENGTH_MAX ? `${text.slice(0, STATEMENT_LENGTH_MAX)}…` : text}"`;
}

/** The user's line is often in a wrapper of the driver, so its caller is named too, if possible in another file. */
function placeOf({ site }: Point): string {
  // Of PHP or Ruby, only the functions of the interpreter are known.
  if (site === undefined || !/:\d+$/.test(site.place)) return "";
  const { place, frames } = site;
  const fileOf = (frame: string): string => frame.replace(/:\d+$/, "");
  // The frames of packages begin with a folder.
  const callers = frames
    .slice(frames.indexOf(place) + 1)
    .filter((frame) => frame !== place && (place.includes("/") || !frame.includes("/")));
  const caller = callers.find((frame) => fileOf(frame) !== fileOf(place)) ?? callers[0];
  return ` (${place}${caller ? `, called from ${caller}` : ""})`;
}

/** Such as `after db had executed "COMMIT" (app.py:14)`. */
export function momentOf(point: Point): string {
  const what = quoted(point);
  const moments = {
    request: `before ${what} reached ${point.peer}`,
    reply: `after ${point.peer} had executed ${what}`,
    transaction: `before ${what}`,
    sqlite: `in its thread pool after ${what}`,
    "file call": `just before ${what}`,
  };
  return moments[point.kind] + placeOf(point);
}

/** What a race holds, to delay the statement of a point. */
export const senderOf = ({ end, threads }: Point): Point["threads"] => end ?? threads;

/** Such as `the reply to "COMMIT"`. */
export function heldAt(point: Point): string {
  if (point.kind === "sqlite") return `the work after ${quoted(point)}`;
  return point.kind === "reply" ? `the reply to ${quoted(point)}` : quoted(point);
}

/** Keeps the message of a point from its receiver, and kills the caller. Returns what the wire needs to do that at a file call. */
export function killAt({ end, caller }: Point): true {
  if (end === undefined) return true;
  end.hold();
  caller.kill("SIGKILL");
  caller.run.schedule(caller.run.at, () => end.release());
  return true;
}

export function doFault(fault: Fault, point: Point): boolean {
  const { end, caller } = point;
  if (fault === "SIGKILL") return killAt(point);
  end?.hold();
  if (fault === "SIGTERM") {
    caller.kill("SIGTERM");
    caller.run.schedule(point.at + HOLD, () => end?.release());
  } else if (fault !== "silence") caller.run.schedule(point.at, () => end?.interrupt("reset"));
  return false;
}

/** Waits for the point of a trial in one execution. */
export class Trap {
  struck: Point | null = null;

  constructor(
    private readonly driver: Pick<Driver, "client" | "wire" | "story">,
    { name, statement }: Point,
    act: (point: Point) => boolean,
  ) {
    const { wire } = driver;
    if (driver.story?.wantsSites) wire.trace(({ shape }) => shape === statement.shape);
    wire.onPoint = (point) => {
      if (point.name !== name || this.struck !== null) return false;
      this.struck = point;
      return act(point);
    };
  }

  /** @param time - how long a worker may still take to reach the point */
  async close(time: Micros): Promise<Point | null> {
    const { client, wire } = this.driver;
    for (const end = client.now + time; this.struck === null && client.now < end;)
      await client.sleep(SECOND / 4);
    wire.onPoint = null;
    wire.trace(null);
    return this.struck;
  }
}

function sendRival(
  driver: Driver,
  execution: Execution,
  { step, kind }: Trial,
): Promise<Sent | null> {
  if (kind.rival === "views") return driver.look(execution, true).then(() => null);
  if (kind.rival === "nothing") return Promise.resolve(null);
  return driver.send(execution, step, kind.rival === "twin" ? "B" : "A", 1);
}

async function race(
  driver: Driver,
  execution: Execution,
  trial: Trial,
  watch: Micros,
): Promise<Strike> {
  const { client } = driver;
  const { step, kind, point } = trial;
  if (point === null) {
    const replies = await Promise.all([
      driver.send(execution, step),
      sendRival(driver, execution, trial),
    ]);
    return { execution, replies, cause: "both were sent at the same moment" };
  }
  let rival: Promise<Sent | null> = Promise.resolve(null);
  const trap = new Trap(driver, point, (held) => {
    const what = heldAt(held);
    senderOf(held)?.hold();
    driver.story?.fault(`${what} is delayed`);
    rival = client.sleep(0).then(() => sendRival(driver, execution, trial));
    // It is awaited later, and must not count as unhandled until then.
    rival.catch(() => {});
    client.process.run.schedule(held.at + HOLD, () => {
      driver.story?.fault(`${what} ${held.end ? "arrives" : "goes on"}`);
      senderOf(held)?.release();
    });
    return false;
  });
  const own = kind.holdsView
    ? await driver.look(execution, true).then(() => null)
    : await driver.send(execution, step);
  const struck = await trap.close(watch);
  if (struck === null) return { execution, replies: [own], cause: null };
  await client.sleep(struck.at + HOLD - client.now);
  const other = await rival;
  const meanwhile = kind.holdsView
    ? " for a view, while the request overtook that read"
    : RIVALS[kind.rival ?? "nothing"];
  const cause = `${struck.caller.host} was delayed for 1 s ${momentOf(struck)}${meanwhile}`;
  return { execution, cause, replies: [own, other].filter((reply) => reply !== null) };
}

async function fail(
  driver: Driver,
  execution: Execution,
  { step, point }: Trial,
  fault: Fault,
  watch: Micros,
): Promise<Strike> {
  if (point === null) throw new Error("a fault needs a point");
  const { client } = driver;
  const trap = new Trap(driver, point, (struck) => {
    const when =
      struck.kind === "reply"
        ? "before the reply arrived"
        : momentOf({ ...struck, site: undefined });
    driver.story?.fault(
      `${struck.caller.host} ${FAULTS[fault === "resets" ? "reset" : fault]} ${fault === "silence" ? "to that" : when}`,
    );
    return doFault(fault, struck);
  });
  const own = await driver.send(execution, step);
  const struck = await trap.close(watch);
  if (struck === null) return { execution, replies: [own], cause: null };
  const { caller, end } = struck;
  while (fault === "SIGTERM" && caller.isAlive && client.now < struck.at + GRACE)
    await client.sleep(SECOND);
  if (fault === "SIGTERM" && caller.isAlive) {
    driver.story?.fault(`${caller.host} was killed, because it had not stopped`);
    caller.kill("SIGKILL");
  }
  await client.sleep(fault === "resets" ? SECOND / 2 : AFTERMATH);
  return {
    execution,
    // A process that dies of a reset can leak nothing, and 25 starts would be slow.
    cause:
      fault === "resets" && !caller.isAlive
        ? null
        : `${caller.host} ${FAULTS[fault]} ${momentOf(struck)}`,
    replies: [own],
    undo: fault === "silence" ? () => end?.interrupt("reset") : undefined,
  };
}

/** @param beginStory - called when the earlier steps are done */
export async function strike(
  driver: Driver,
  { usuals, watch }: Learned,
  trial: Trial,
  beginStory: () => void,
): Promise<Strike> {
  const { step, kind } = trial;
  const isLate = usuals[step]?.isLate === true;
  const patience = isLate ? watch : 0;
  const execution = await driver.begin(step, !kind.holdsView);
  beginStory();
  const done = await (kind.fault
    ? fail(driver, execution, trial, kind.fault, patience)
    : race(driver, execution, trial, patience));
  // A job that is done twice comes later than the first time.
  await driver.client.sleep((driver.delays[step] ?? 0) * (isLate ? 3 : 1));
  if (kind.fault !== "resets" || done.cause === null) return done;
  if (driver.story) driver.story.fault(`that happened in up to ${RESETS - 1} more requests`);
  driver.story = null;
  // Once a pool is empty, no request reaches the point any more.
  for (let count = 1; count < RESETS; count++)
    if (
      (await fail(driver, await driver.begin(step, false), trial, "resets", patience)).cause ===
      null
    )
      break;
  return done;
}
