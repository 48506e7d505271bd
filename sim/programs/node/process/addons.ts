/**
 * An addon calls the real kernel, so it would change the user's files and databases. Unless it only computes, it is stopped before
 * it loads, in every run. The command then begins again with the native engine.
 */

import { readFileSync } from "node:fs";
import { basename } from "node:path";
import { REAL_ADDONS } from "../../../scenario/index.js";
import { outside, type Process, replace, turn } from "../../runtime/index.js";
import { reachOf } from "./addon-reach.js";

const reaches = new Map<string, string | null>();
const stopped = new WeakSet<Process>();

class StoppedAddon extends Error {
  constructor(readonly path: string) {
    super(`the addon ${nameOf(path)} is not simulated`);
  }
}

/** The process for which Node's own loader is working, outside of that process's turn. */
let requester: Process | null = null;

/** Blames the present process for each addon that `load` loads, also through a shared package or a required ES module. */
export function watchingAddons<T>(load: () => T): T {
  const before = requester;
  requester = turn.process ?? before;
  try {
    return load();
  } catch (error) {
    // Node evaluates a required ES module only once, and throws its old error in later runs.
    if (error instanceof StoppedAddon && requester !== null && !stopped.has(requester))
      stopUnlessHarmless(requester, error.path);
    throw error;
  } finally {
    requester = before;
  }
}

function nameOf(path: string): string {
  const owner = /.*node_modules\/((?:@[^/]+\/)?[^/]+)/.exec(path)?.[1];
  return owner === undefined ? basename(path) : `${basename(path)} of ${owner}`;
}

const reachAt = (path: string): string | null =>
  reaches.getOrInsertComputed(path, () => outside(() => reachOf(readFileSync(path))));

function stopUnlessHarmless(process: Process, path: string): void {
  const { run, host, unit, node } = process;
  const reach = reachAt(path);
  if (reach === null || run.simulation.scenario.allowUntested?.includes(REAL_ADDONS)) return;
  const file = nameOf(path);
  run.record(host, "program.addon", { unit, file, hasFiles: true, isStopped: true });
  run.violate(
    "program-limit",
    `${host} loads the addon ${file}, which could reach your real files and servers through ${reach}. It was stopped. ` +
      "Only a native program on Linux (--native) can test it. --real-addons lets it use your real machine",
    node,
  );
  stopped.add(process);
  throw new StoppedAddon(path);
}

/** Call it whenever a process asks for an addon, even for one that is loaded already. @throws Error if the addon is stopped */
export function admitAddon(process: Process, path: string): void {
  stopUnlessHarmless(process, path);
  const { run, host, unit } = process;
  run.record(host, "program.addon", { unit, file: nameOf(path), hasFiles: reachAt(path) !== null });
}

/** Each way to load an addon ends in `process.dlopen`. Some packages, such as Prisma, call that themselves. */
export function installAddons(): void {
  const { dlopen } = process;
  // Node's loader gets here only once in a thread, so a fact about a harmless addon would differ between runs.
  process.dlopen = (...given) => {
    if (requester !== null) stopUnlessHarmless(requester, given[1]);
    dlopen(...given);
  };
  replace(process, "dlopen", (owner, ...given: Parameters<typeof dlopen>) => {
    admitAddon(owner, given[1]);
    dlopen(...given);
  });
}
