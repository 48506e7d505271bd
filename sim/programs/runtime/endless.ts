import { createRequire } from "node:module";
import { runInThisContext } from "node:vm";
import { firstPlace, type Line } from "./place.js";
import type { SimulatedProcess } from "./process.js";
import { drainTicks } from "./turn.js";

/** Real time that a turn may take, in ms. */
export const TURN_MS_MAX = 3000;

/** The part of a CPU profile that says where the time went. */
interface Frame {
  readonly id: number;
  readonly callFrame: {
    readonly url: string;
    readonly functionName: string;
    readonly lineNumber: number;
  };
  readonly children?: readonly number[] | undefined;
  readonly positionTicks?: readonly { readonly line: number; readonly ticks: number }[] | undefined;
  readonly hitCount?: number | undefined;
}

/** The functions of a profile, first those that were on the stack most, and of equals the innermost. */
function busiest(frames: readonly Frame[]): Frame[] {
  const byId = new Map(frames.map((frame) => [frame.id, frame]));
  const total = ({ hitCount = 0, children = [] }: Frame): number =>
    children.reduce((sum, id) => sum + total(byId.get(id) as Frame), hitCount);
  return frames
    .toReversed()
    .map((frame) => ({ frame, hits: total(frame) }))
    .sort((left, right) => right.hits - left.hits)
    .map(({ frame }) => frame);
}

function hottestLine({ callFrame, positionTicks = [] }: Frame): Line {
  const [hottest] = positionTicks.toSorted((left, right) => right.ticks - left.ticks);
  return [callFrame.url, hottest?.line ?? callFrame.lineNumber + 1];
}

/** A profile of WebAssembly has names, but no lines. */
const wasmNames = (frames: readonly Frame[]): string[] =>
  frames.flatMap(({ callFrame: { url, functionName } }) =>
    url.startsWith("wasm:") ? functionName.replace(/^\$/, "") : [],
  );

/**
 * Runs a turn with its microtasks, under a profiler and a time limit. It must not be called from a microtask. Returns null if
 * the turn ended. Otherwise it returns where the time went, and the thread is unusable.
 */
export function placeOfLoop(task: () => void, { path, stacks }: SimulatedProcess): string | null {
  const { Session } = createRequire(import.meta.url)(
    "node:inspector",
  ) as typeof import("node:inspector");
  const session = new Session();
  session.connect();
  session.post("Profiler.enable");
  session.post("Profiler.start");
  let place: string | null = null;
  const drained = (): void => {
    task();
    drainTicks();
  };
  Reflect.set(globalThis, Symbol.for("orrery.turn"), drained);
  try {
    runInThisContext('globalThis[Symbol.for("orrery.turn")]()', { timeout: TURN_MS_MAX });
  } catch (error) {
    if (Object(error).code !== "ERR_SCRIPT_EXECUTION_TIMEOUT") throw error;
    session.post("Profiler.stop", (failure, result) => {
      const frames = failure === null ? busiest(result.profile.nodes) : [];
      place =
        stacks?.placeOfFunctions?.(wasmNames(frames)) ?? firstPlace(frames.map(hottestLine), path);
    });
  } finally {
    session.disconnect();
  }
  return place;
}
