/** How a kind of input changes its version. The judge knows only this. */
import { type LogRecord, type Micros, SECOND } from "../../../../core/kernel/index.js";
import type { Client } from "../../../client/index.js";

/** `again` replaces the new version by itself. */
export type Target = "new" | "again" | "old";

/** How a change of the version has gone. */
export interface Change {
  /** Such as `web and worker were replaced`. */
  readonly what: string;
  /** Why it has not come to its end. */
  readonly obstacle?: string | undefined;
  /** Whether that obstacle is a command before a server, such as its migration. */
  readonly isOfStep?: boolean;
  /** Whether that obstacle may come from what the simulation has assumed. */
  readonly isInDoubt?: boolean;
  /** Whether the input asks for the service to work all the time. */
  readonly overlaps?: boolean;
}

export interface Platform {
  /** Whether the versions differ in anything that a deploy would apply. */
  readonly differs: boolean;
  /** Lets the queues fill. The next deploy starts the workers again. Returns false if there is none. */
  stopWorkers(): Promise<boolean>;
  deploy(target: Target): Promise<Change>;
  /** Of the latest deploy: what an operator would notice although it has worked, and what may explain a failure. */
  readonly warning: string | undefined;
  readonly hints: readonly string[];
  /** Why a request has just failed during a deploy, as what follows "because". Undefined if that is not known. */
  whyFailed?(sent: Micros): string | undefined;
  fact?(record: LogRecord): void;
}

/** Looks for a problem until there is none, which is null. Gives the last one if the time runs out. */
export async function lastingProblem<Problem>(
  client: Client,
  time: Micros,
  look: () => Problem | null | Promise<Problem | null>,
  pause: Micros = SECOND,
): Promise<Problem | null> {
  for (const end = client.now + time; ; await client.sleep(pause)) {
    const problem = await look();
    if (problem === null || client.now >= end) return problem;
  }
}

/** Waits until the test passes, or the time runs out. */
export async function within(client: Client, time: Micros, test: () => boolean): Promise<void> {
  await lastingProblem(client, time, () => (test() ? null : "not yet"), SECOND / 4);
}
