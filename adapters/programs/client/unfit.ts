/** Ends a first run in which the servers do not work. */
import { type Micros, SECOND } from "../../../core/kernel/index.js";
import type { AuditResult } from "../../../sim/campaign/index.js";
import { follows } from "../../../sim/scenario/index.js";
import type { Client } from "./client.js";
import { type Lives, SETTLED } from "./lives.js";

/** Servers have so long to form their cluster. */
export const PATIENCE: Micros = 30 * SECOND;

/** By the words in which SQLite, PostgreSQL, MySQL and their drivers tell of a mistake. */
const ADVICE: readonly (readonly [RegExp, string])[] = [
  [
    /no such table|(?<!of )relation \S+ does not exist|Table '(?!mysql\.)\S+ doesn't exist/,
    "A table is missing. Give the command that makes the tables with --prepare.",
  ],
  [
    /\[2002\] No such file|server through socket|on socket "\S+PGSQL/,
    "The service looks for its database at a Unix socket, which reaches no other host. Let it use 127.0.0.1.",
  ],
];

/** Whether the check must add a database or an account first. */
export function lacksDatabase({ workload, process }: Client, lives: Lives): boolean {
  const lacksAccount =
    lives.refusal !== "" && process.run.simulation.scenario.procfile?.supplied !== undefined;
  return (
    lacksAccount ||
    (lives.vainPorts.some((port) => workload.suppliablePorts?.includes(port)) && !lives.mayOpenPort)
  );
}

/** Whether waiting is of no use. */
export const needsHelp = (client: Client, lives: Lives): boolean =>
  lives.isHopeless || lacksDatabase(client, lives);

/** @param exchanges - the requests that show the problem, with their replies */
export function unfit(
  client: Client,
  lives: Lives,
  problem: string,
  exchanges: readonly string[],
  hasReplied: boolean,
): AuditResult {
  const { vainPorts, refusal, evidence } = lives;
  const isNew = follows(client.process.run.simulation.scenario, "drills");
  const lines = [problem, ...exchanges, ...evidence];
  const advice = ADVICE.flatMap(([sign, text]) =>
    isNew && lines.some((line) => sign.test(line)) ? text : [],
  );
  const detail = [...lines, ...advice].join("\n");
  return {
    outcome: "unfit",
    detail,
    servers: [],
    ...(isNew && { hasReplied, vainPorts, refusal }),
  };
}

/** Gives the servers time to start. A start can cost seconds of CPU, so it returns as soon as one has shown that it lacks a database. */
export async function settle(client: Client, lives: Lives): Promise<void> {
  if (!client.workload.suppliablePorts?.length) return client.sleep(SETTLED);
  const end = client.now + SETTLED;
  while (client.now < end && !lacksDatabase(client, lives)) await client.sleep(SECOND / 4);
}
