/** Ends a first run in which the servers do not work. */
import { type Micros, SECOND } from "../../core/kernel/index.js";
import type { Lack, Unfit } from "../../sim/runs/index.js";
import type { Client } from "./client.js";
import { type Lives, SETTLED } from "./lives.js";

/** Servers have so long to form their cluster. */
export const PATIENCE: Micros = 30 * SECOND;

const MISSING_TABLE =
  /no such table|(?<!of )relation \S+ does not exist|Table '(?!mysql\.)\S+ doesn't exist/;

/** By the words in which SQLite, PostgreSQL, MySQL and their drivers tell of a mistake. */
const ADVICE: readonly (readonly [sign: RegExp, text: string, lacks?: Lack])[] = [
  [
    MISSING_TABLE,
    "A table is missing. Give the command that makes the tables with --prepare.",
    "tables",
  ],
  [
    /\[2002\] No such file|server through socket|on socket "\S+PGSQL/,
    "The service looks for its database at a Unix socket, which reaches no other host. Let it use 127.0.0.1.",
  ],
];

/** No option helps here, so the report must not ask for a variable. */
const NOT_INSTALLED: typeof ADVICE = [
  [
    /ModuleNotFoundError: No module named/,
    "A package of Python is missing. Install the project, and activate its virtual environment.",
  ],
  [
    /Cannot find (?:module|package) '/,
    "A module of Node is missing. Install the project's packages, and build it.",
  ],
  [
    /ended with status 127\b/,
    "A command was not found. Install it, or add its folder to your PATH.",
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

/** Whether one of the user's own servers has last complained of a missing table. */
export const lacksTable = (lives: Lives): boolean =>
  lives.ownEvidence.some((line) => MISSING_TABLE.test(line));

/** Whether waiting is of no use. */
export const needsHelp = (client: Client, lives: Lives): boolean =>
  lives.isHopeless || lacksDatabase(client, lives);

/**
 * @param exchanges - the requests that show the problem, with their replies
 * @param lacks - what the problem asks for, unless the servers show a deeper cause
 */
export function unfit(
  lives: Lives,
  problem: string,
  exchanges: readonly string[],
  hasReplied: boolean,
  lacks?: Lack,
): Unfit {
  const { vainPorts, refusal, evidence } = lives;
  const lines = [problem, ...exchanges, ...evidence];
  const known = [...ADVICE, ...NOT_INSTALLED];
  const advice = known.filter(([sign]) => lines.some((line) => sign.test(line)));
  const texts = advice.map(([, text]) => text);
  const result = {
    outcome: "unfit",
    detail: [...lines, ...texts].join("\n"),
    hasReplied,
    vainPorts,
    refusal,
  } as const;
  const [[sign, text, deeper] = []] = advice;
  // Servers that have answered the search for requests have the right ports.
  const isPastStart = lacks !== undefined && hasReplied && lacks !== "client";
  const output = isPastStart ? lives.ownEvidence : lives.evidenceOfCause;
  // If no guess has made a server fail, its output only tells of the guesses that it has denied.
  const isOnlyLocked = lacks === "login" && exchanges.length === 0 && text === undefined;
  const own = isOnlyLocked ? [] : [...exchanges, ...output];
  // The database may be the only one that has named the cause.
  const proof = own.some((line) => sign?.test(line))
    ? []
    : lines.filter((line) => sign?.test(line));
  // A service without its tables also fails its login and its writes, so those are not the cause.
  const causes = text === undefined ? [problem] : lacks === undefined ? [problem, text] : [text];
  const next = text === undefined ? (lives.hasFailingServer ? "variable" : lacks) : deeper;
  const detail = [...causes, ...own, ...proof.slice(0, 1)].join("\n");
  return { ...result, detail, ...(next && { lacks: next }) };
}

/** Gives the servers time to start. A start can cost seconds of CPU, so it returns as soon as one has shown that it lacks a database. */
export async function settle(client: Client, lives: Lives): Promise<void> {
  if (!client.workload.suppliablePorts?.length) return client.sleep(SETTLED);
  const end = client.now + SETTLED;
  while (client.now < end && !lacksDatabase(client, lives)) await client.sleep(SECOND / 4);
}
