import { DatabaseError } from "../../adapters/clients/postgres/index.js";
import { thisProgram } from "../../adapters/files/orlog/index.js";
import { QueueDatabase } from "../../check/queue/index.js";
import { printable } from "../../core/view/index.js";
import { errorIn } from "../../sim/scenario/index.js";
import { FlagError } from "./live.js";

/** Opens a queue, and reports its outages. @throws DatabaseError */
export function openQueue(url: string, signal: AbortSignal): Promise<QueueDatabase> {
  return QueueDatabase.open({ url, program: thisProgram(), onConnection: sayOfQueue, signal });
}

/** Prints a notice about the queue. */
export function sayOfQueue(message: string): void {
  console.error(printable(`queue: ${message}`));
}

/** Makes the error of a queue one of the option that names it. */
export function flagError(flag: string, error: unknown): unknown {
  if (!(error instanceof DatabaseError)) return error;
  const { code, found, expected, advice } = error;
  return new FlagError(errorIn(flag, found, expected, advice, code));
}
