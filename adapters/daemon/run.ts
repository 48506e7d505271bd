import type { AnyDaemon, DaemonDefinition } from "../../core/host/index.js";
import type { RunningDaemon } from "./handle.js";
import type { RunDaemonOptions } from "./options.js";

/** It is global, because a user's module may import another copy of Orrery than the one that has imported the module. */
const INTERCEPTOR = Symbol.for("orrery.runDaemon.interceptor");

/**
 * From now on `runDaemon` only hands its definition to `take`, and never returns. `orrery verify` imports a module for its
 * definition, and must not start a real copy if that module is also the daemon's program.
 */
export function interceptRuns(take: (definition: unknown) => void): void {
  Reflect.set(globalThis, INTERCEPTOR, take);
}

/**
 * Runs a daemon in this process, which it keeps alive. docs/reference/daemons.md has the rules.
 *
 * @returns the daemon after its stimulus `start`. It rejects with a DaemonError if the daemon cannot start; without `await`,
 * Node then prints the error and exits with 1
 */
export async function runDaemon<State, Message, Stored, Request>(
  definition: DaemonDefinition<State, Message, Stored, Request>,
  options: RunDaemonOptions,
): Promise<RunningDaemon<State, Request>> {
  const take: unknown = Reflect.get(globalThis, INTERCEPTOR);
  if (typeof take === "function") return new Promise(() => take(definition));
  // Tests import `orrery` too, and need neither sockets nor rxjs.
  const { startDaemon } = await import("./process.js");
  const running = await startDaemon(definition as unknown as AnyDaemon, options);
  return running as RunningDaemon<State, Request>;
}
