/**
 * Finds the user's line behind a call that a driver of Node makes in a later tick, when that line is no longer on the stack. While it
 * is on, each promise, tick and timer remembers the user's line that has led to it. That is slow, so it is on only for single requests.
 */

import { createHook, executionAsyncResource } from "node:async_hooks";
import { dirname } from "node:path";
import { NO_SITE, type Site } from "./frames.js";
import type { Process } from "./interfaces.js";
import { deepError, firstPlace, framesOf, isUsers, type Line } from "./place.js";
import { SimulatedProcess } from "./process.js";
import { outside, turn } from "./turn.js";

let sites = new WeakMap<object, Site>();

/** Only the lines outside of packages; undefined if the stack has none. */
function usersSite({ path }: SimulatedProcess): Site | undefined {
  // A program may itself lie in a package, as the samples do.
  const isOwn = ([file]: Line): boolean => isUsers(file.replace(dirname(path), ""));
  // Formatting a stack may read source maps.
  const frames = outside(() =>
    framesOf(deepError(""))
      .filter(isOwn)
      .flatMap((line) => firstPlace([line], path) || []),
  );
  return frames[0] === undefined ? undefined : { place: frames[0], frames };
}

const runsOnNode = (process: Process | null): process is SimulatedProcess =>
  process instanceof SimulatedProcess &&
  process.engine.isJavaScript &&
  process.stacks === null &&
  process.unit !== "";

const hook = createHook({
  init(_id, _type, _trigger, resource) {
    const { process } = turn;
    const site = (runsOnNode(process) && usersSite(process)) || sites.get(executionAsyncResource());
    if (site !== undefined) sites.set(resource, site);
  },
});

export function followAsyncSites(isOn: boolean): void {
  sites = new WeakMap();
  if (isOn) hook.enable();
  else hook.disable();
}

/** The user's lines that make the present call, or else those of the earlier call which has led to it. */
export function siteBehindCall(process: Process): Site {
  if (!runsOnNode(process)) return process.siteOfCall();
  return usersSite(process) ?? sites.get(executionAsyncResource()) ?? NO_SITE;
}
