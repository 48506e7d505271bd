/** Tells which databases a Procfile lacks, from its settings or from a run that has failed. */

import { type ProcfileOptions, readCheckouts } from "./checkouts.js";
import { type Address, addressOf, urlOf } from "./database-url.js";
import { textAt } from "./folders.js";
import { runsDatabase } from "./release.js";
import { DATABASE_KINDS, type DatabaseKind, KINDS, kindOf, schemeOf, urlsIn } from "./supplied.js";
import { readVariables } from "./variables.js";
import type { Variables } from "./words.js";

/** What a run without faults has shown. */
export interface Symptoms {
  readonly vainPorts: readonly number[];
  /** The line in which a supplied database has refused an account. */
  readonly refusal: string;
  /** The requests, the replies, the last words of the servers, and the names that they could not resolve. */
  readonly detail: string;
}

const NEEDS_URL = /DATABASE_URL|\.s\.PGSQL\./;
const NEEDS_TLS = /SSL is not enabled on the server|server does not support SSL/;
const NEEDS_LONG_SCHEME = /sqlalchemy\.dialects:postgres\b/;
const UNKNOWN_NAME = /the (?:host name|address) ([\w.-]+)(?::(\d+))?/g;
/** The drivers of each kind, as their errors name them. */
const DRIVERS: Readonly<Record<DatabaseKind, RegExp>> = {
  postgres: /psycopg|postgres|\bpq:|PG::/i,
  mysql: /mysql|mariadb/i,
  mongodb: /mongo/i,
  redis: /redis/i,
};

function ownLines(path: string, options: ProcfileOptions): string[] {
  // A line may use the URL that a supplied database will give it.
  const environment = { DATABASE_URL: "", ...options.environment };
  const read = readCheckouts(path, { ...options, environment, databases: [], prepare: undefined });
  return (read.ok ? read.value : [])
    .filter(runsDatabase)
    .map(({ file, args }) => `${file} ${args}`);
}

/** The kinds that neither a line runs, nor `databases` names. */
export function absentKinds(path: string, options: ProcfileOptions): DatabaseKind[] {
  const commands = ownLines(path, options).join("\n");
  return DATABASE_KINDS.filter(
    (kind) =>
      ![kind, ...KINDS[kind].servers].some((name) => commands.includes(name)) &&
      !options.databases?.some((each) => kindOf(each) === kind),
  );
}

export const portOfKind = (kind: DatabaseKind): number => KINDS[kind].port;

/** Those of `.env` and of the options. */
export function variablesOf(path: string, { environment, dotenv }: ProcfileOptions): Variables {
  const read = readVariables(path, dotenv);
  return { ...(read.ok && read.value), ...environment };
}

/**
 * The databases that the variables or the settings name, as values of `databases`. None if a line such as `db` may be the one that they mean.
 *
 * @param settings - URLs in the project's settings
 */
export function namedDatabases(
  path: string,
  options: ProcfileOptions,
  settings: readonly string[] = [],
): string[] {
  if (ownLines(path, options).length > 0) return [];
  const variables = variablesOf(path, options);
  const named = urlsIn(variables).map(kindOf);
  if (
    variables.DATABASE_URL === undefined &&
    /\$\{?DATABASE_URL|\bpsql\b/.test(`${options.prepare} ${textAt(path)}`)
  )
    named.push("postgres");
  return absentKinds(path, options).flatMap((kind) => {
    const address = settings.flatMap((url) => (kindOf(url) === kind && addressOf(url)) || []).at(0);
    return named.includes(kind) ? kind : address ? urlOf(kind, address) : [];
  });
}

/** Returns the option `databases` for the next try. It is the same as before if no database could help. @param urls - in the project's files */
export function neededDatabases(
  path: string,
  options: ProcfileOptions,
  symptoms: Symptoms,
  urls: readonly string[],
): string[] {
  const { vainPorts, detail } = symptoms;
  const named = namedDatabases(path, options);
  const wantsUrl =
    variablesOf(path, options).DATABASE_URL === undefined &&
    NEEDS_URL.test(detail) &&
    ownLines(path, options).length === 0;
  const unknown = [...detail.matchAll(UNKNOWN_NAME)].map(([, host = "", port]) => ({
    host,
    port: Number(port) || undefined,
  }));
  const added = absentKinds(path, options).flatMap((kind) => {
    if (named.includes(kind)) return kind;
    const known = urls
      .flatMap((url) => (kindOf(url) === kind && addressOf(url)) || [])
      .find(({ host }) => unknown.some((each) => each.host === host));
    const remote =
      known ??
      unknown.find(({ port }) => (port ? port === portOfKind(kind) : DRIVERS[kind].test(detail)));
    if (remote !== undefined) return urlOf(kind, remote);
    return vainPorts.includes(portOfKind(kind)) || (kind === "postgres" && wantsUrl) ? kind : [];
  });
  return [...(options.databases ?? []).map((each) => mended(each, symptoms)), ...added];
}

/** Many projects have their user and database in the source code. The server says which it was asked for. */
function mended(database: string, { refusal, detail }: Symptoms): string {
  const [kind, address] = [kindOf(database), addressOf(database) ?? { host: "localhost" }];
  const asked =
    kind === "postgres"
      ? /^(\S+)@(\S+) FATAL/.exec(refusal)
      : kind === "mysql" && /()Unknown database \\?'([^'\\]+)/.exec(refusal + detail);
  const [, user, name] = asked || [];
  const learned: Partial<Address> = {
    ...(user && { user }),
    ...(name && { name }),
    ...(kind === "postgres" && NEEDS_TLS.test(detail) && { needsTls: true }),
  };
  if (kind === "postgres" && NEEDS_LONG_SCHEME.test(detail))
    return urlOf("postgresql", { ...address, ...learned });
  return kind === undefined || Object.keys(learned).length === 0
    ? database
    : urlOf(schemeOf(database, kind), { ...address, ...learned });
}
