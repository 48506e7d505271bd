/** Ends a first run in which the servers do not work. */
import { type Micros, SECOND } from "../../../core/kernel/index.js";
import type { AuditResult } from "../../../sim/campaign/index.js";
import { follows } from "../../../sim/scenario/index.js";
import type { Client } from "./client.js";
import { type Lives, SETTLED } from "./lives.js";

/** Servers have so long to form their cluster. */
export const PATIENCE: Micros = 30 * SECOND;

/** As SQLite, PostgreSQL and MySQL say it. */
const NO_TABLE = /no such table|relation \S+ does not exist|Table \S+ doesn't exist/;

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
  const advice =
    isNew && lines.some((line) => NO_TABLE.test(line))
      ? ["A table is missing. Give the command that makes the tables with --prepare."]
      : [];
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
