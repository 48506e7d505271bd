/** A database that cannot be used, with what was found, what was expected, and what the user can do. */
export class DatabaseError extends Error {
  /** Code of the diagnostic that reports it. */
  readonly code = "E_CONNECT";

  constructor(
    readonly found: string,
    readonly expected: string,
    readonly advice: string,
  ) {
    super(`found ${found}; expected ${expected}. ${advice}`);
  }
}

/** Errors of sockets and of PostgreSQL (https://www.postgresql.org/docs/current/errcodes-appendix.html) that pass. */
const PASSING = new Set([
  "ECONNREFUSED",
  "ECONNRESET",
  "EPIPE",
  "ETIMEDOUT",
  "EHOSTUNREACH",
  "ENETUNREACH",
  "ENOTFOUND",
  "EAI_AGAIN",
  "ECONNABORTED",
  "EADDRNOTAVAIL",
  // Shut down, crashed, starting up, out of connections, and a standby that is not yet promoted.
  "57P01",
  "57P02",
  "57P03",
  "53300",
  "25006",
]);

/** `pg` reports these without a code. */
const PASSING_MESSAGE =
  /connection terminated|timeout exceeded when trying to connect|timeout expired|is not queryable|socket disconnected/i;

/** PgBouncer reports everything as a violation of the protocol. These are PostgreSQL's codes for what doesn't pass. */
const POOLER_CODES: readonly (readonly [message: RegExp, code: string])[] = [
  [/authentication failed|no such user|not allowed|login rejected/i, "28000"],
  [/no such database/, "3D000"],
  [/unsupported startup parameter/, "42704"],
];

/** Where `pg` and libpq differ in TLS. A weaker mode is never chosen for the user. */
const TLS_ADVICE: readonly (readonly [message: RegExp, advice: string])[] = [
  [
    /self.signed cert|unable to (?:verify|get) .*cert|certificate's altnames|certificate has expired/i,
    "Unlike psql, Orrery verifies the certificate and its name with each sslmode that encrypts. Add sslrootcert=FILE, or add uselibpqcompat=true for psql's weaker checks.",
  ],
  [
    /does not support SSL/,
    "Unlike psql, Orrery never falls back to plain text. Write sslmode=disable if that is meant.",
  ],
  [
    /no encryption$|SSL off$|SSL required/,
    "Unlike psql, Orrery encrypts only on request. Add sslmode=verify-full, or check pg_hba.conf.",
  ],
  [/open 'system'/, "Leave out sslrootcert=system, and Node's own authorities apply."],
];

/** Whether an error means that the server is out of reach, so that the same request may succeed later. */
export function isPassing(error: unknown): boolean {
  const code = codeOf(error);
  return PASSING.has(code) || code.startsWith("08") || PASSING_MESSAGE.test(messageOf(error));
}

/** The message of an error. A name with several addresses fails with one error for each, and none of its own. */
export function messageOf(error: unknown): string {
  if (error instanceof AggregateError && error.message === "") return messageOf(error.errors[0]);
  return error instanceof Error ? error.message : String(error);
}

/**
 * Explains why a database cannot be used.
 *
 * @param server - the server's URL, without a password
 * @param schema - the one that has the caller's tables
 */
export function explain(error: unknown, server: string, schema = "orrery"): DatabaseError {
  if (error instanceof DatabaseError) return error;
  const found = messageOf(error);
  const code = codeOf(error);
  const [, advice] = TLS_ADVICE.find(([form]) => form.test(found)) ?? [];
  if (advice) return new DatabaseError(found, `settings of TLS that fit ${server}`, advice);
  if (code.startsWith("28") || /password must be a string/.test(found)) {
    return new DatabaseError(
      code.startsWith("28") ? found : "no password",
      `a login that ${server} accepts`,
      "Check user and password. The password can also be in PGPASSWORD.",
    );
  }
  if (code === "3D000") {
    return new DatabaseError(found, `a database at ${server}`, "Create it with createdb.");
  }
  if (code === "42501") {
    return new DatabaseError(
      found,
      `the right to create and change tables in the schema ${schema}`,
      "Let the database's owner run: GRANT CREATE ON DATABASE name TO user",
    );
  }
  if (["3F000", "42P01", "42883"].includes(code)) {
    return new DatabaseError(
      found,
      `the schema ${schema} at ${server}`,
      "If it was dropped, start the command again, which creates it. A pooler must keep sessions.",
    );
  }
  if (isPassing(error)) {
    return new DatabaseError(
      found,
      `PostgreSQL at ${server}`,
      "Check the URL, and that the server runs and is reachable from here.",
    );
  }
  return new DatabaseError(
    found,
    `a usable database at ${server}`,
    "Check the URL and the server's log.",
  );
}

function codeOf(error: unknown): string {
  const code = error instanceof Error && "code" in error ? error.code : "";
  if (code === "08P01")
    return POOLER_CODES.find(([form]) => form.test(messageOf(error)))?.[1] ?? code;
  return typeof code === "string" ? code : "";
}
