/** Sends a request from its recorded rows, and does one fault or one race at one of its points. */
import { SECOND } from "../../../../core/kernel/index.js";
import type { Reply } from "../../../client/index.js";
import type { Snapshot } from "../stores/index.js";
import { doFault, FAULTS, heldAt, momentOf, type Point, senderOf, Trap } from "../trials/index.js";
import type { Bench } from "./bench.js";
import type { Rival, Usual } from "./usual.js";

/** A race without a point sends both requests at the same moment. */
export type Trial =
  | { readonly rival: Rival; readonly point: Point | null }
  | { readonly fault: "reset" | "SIGKILL"; readonly point: Point };

export interface Outcome {
  readonly cause: string;
  readonly reply: Reply;
  /** That of the rival. */
  readonly other?: Reply | undefined;
  readonly state: Snapshot;
}

/** Holds the statement of a point back until some work is done. That may wait for a lock, so it has one second. */
async function holding<Result>(
  { client }: Bench,
  point: Point,
  work: () => Promise<Result>,
): Promise<Result> {
  const sender = senderOf(point);
  sender?.hold();
  const done = client.sleep(0).then(work);
  await Promise.race([done, client.sleep(SECOND)]).finally(() => sender?.release());
  return done;
}

/** Null if the request has not reached the point. @param act - returns true to kill the caller of a file call */
async function sendInto<Result>(
  bench: Bench,
  { step, delay }: Usual,
  point: Point,
  act: (struck: Point) => Promise<Result> | boolean,
): Promise<{ struck: Point; reply: Reply; result: Result | undefined } | null> {
  let work: Promise<Result> | undefined;
  await bench.rewind(step.before);
  bench.wire.restartCount();
  const trap = new Trap(bench, point, (struck) => {
    const done = act(struck);
    if (typeof done === "boolean") return done;
    work = done;
    // It is awaited later, and must not count as unhandled until then.
    work.catch(() => {});
    return false;
  });
  const reply = await bench.send(step).catch(async (error) => {
    await trap.close(0);
    throw error;
  });
  await bench.settle();
  const struck = await trap.close(delay);
  const result = await work;
  // A job that has failed is tried again after a while.
  await bench.settle(2 * delay);
  if (struck !== null && !struck.caller.isAlive) await bench.recover(step);
  if (struck === null) return null;
  // A real Node with symbols has only the lines of its own C code, until a further run names the user's.
  const isOfRuntime = struck.caller.hasRealNode && /\.cc?:\d+$/.test(struck.site?.place ?? "");
  return { struck: isOfRuntime ? { ...struck, site: undefined } : struck, reply, result };
}

/** The rows that a kill at this point would leave. */
export async function rowsAt(
  bench: Bench,
  usual: Usual,
  point: Point,
): Promise<Snapshot | undefined> {
  const read = (struck: Point) => holding(bench, struck, () => bench.stores.read());
  return (await sendInto(bench, usual, point, read))?.result;
}

async function race(
  bench: Bench,
  usual: Usual,
  { step }: Rival,
  point: Point | null,
): Promise<Omit<Outcome, "state"> | null> {
  if (point === null) {
    await bench.rewind(usual.step.before);
    const [reply, other] = await Promise.all([bench.send(usual.step), bench.send(step)]);
    await bench.settle(usual.delay);
    return { cause: "both were sent at the same moment", reply, other };
  }
  const done = await sendInto(bench, usual, point, (held) => {
    bench.story?.fault(`${heldAt(held)} is delayed`);
    return holding(bench, held, () => bench.send(step));
  });
  if (done === null) return null;
  const { struck, reply, result: other } = done;
  const rival = step === usual.step ? "the same request" : step.route;
  return {
    cause: `${struck.caller.host} was delayed ${momentOf(struck)}, while ${rival} overtook it`,
    reply,
    other,
  };
}

async function fail(
  bench: Bench,
  usual: Usual,
  fault: "reset" | "SIGKILL",
  point: Point,
): Promise<Omit<Outcome, "state"> | null> {
  const done = await sendInto(bench, usual, point, (struck) => {
    const when =
      struck.kind === "reply"
        ? "before the reply arrived"
        : momentOf({ ...struck, site: undefined });
    bench.story?.fault(`${struck.caller.host} ${FAULTS[fault]} ${when}`);
    return doFault(fault, struck);
  });
  return (
    done && {
      cause: `${done.struck.caller.host} ${FAULTS[fault]} ${momentOf(done.struck)}`,
      reply: done.reply,
    }
  );
}

/** Null if the trial has missed its point. */
export async function strike(bench: Bench, usual: Usual, trial: Trial): Promise<Outcome | null> {
  const done = await ("rival" in trial
    ? race(bench, usual, trial.rival, trial.point)
    : fail(bench, usual, trial.fault, trial.point));
  return done && { ...done, state: await bench.stores.read() };
}
