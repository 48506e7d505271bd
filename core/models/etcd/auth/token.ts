import { type Generator, type Micros, pick, SECOND } from "../../../kernel/index.js";

/** How long a token lasts after its last use, unless --auth-token-ttl is set. */
const TOKEN_TTL: Micros = 300 * SECOND;

/** How often a member removes expired tokens. */
const TOKEN_SWEEP: Micros = SECOND;

const TOKEN_LETTERS = [..."abcdefghijklmnopqrstuvwxyzABCDEFGHIJKLMNOPQRSTUVWXYZ"];

const TOKEN_LETTER_COUNT = 16;

/** The user of a token, and when it expires on this member. */
interface Login {
  readonly user: string;
  until: Micros;
}

/**
 * The tokens that a member knows (etcd's simple tokens). Every member learns of new tokens from the log, but
 * each lets them expire by itself, and a restart loses them all.
 */
export interface Tokens {
  /** When auth was enabled on this member, which sets the times of the sweeps; null while it is disabled. */
  since: Micros | null;
  logins: Map<string, Login>;
  /** Absent: 300 s. */
  readonly ttl?: Micros;
}

/** An empty set of tokens. `ttl` is --auth-token-ttl. */
export function createTokens(ttl?: Micros): Tokens {
  return { since: null, logins: new Map(), ...(ttl !== undefined && { ttl }) };
}

/** Starts accepting tokens when auth is enabled. */
export function enableTokens(tokens: Tokens, now: Micros): void {
  tokens.since ??= now;
}

/** Removes all tokens when auth is disabled. */
export function disableTokens(tokens: Tokens): void {
  tokens.since = null;
  tokens.logins = new Map();
}

/** Draws the letters of a new token. */
export function drawToken(generator: Generator): string {
  let token = "";
  for (let i = 0; i < TOKEN_LETTER_COUNT; i++) token += pick(generator, TOKEN_LETTERS);
  return token;
}

/** Records the token of a login. */
export function assignToken(tokens: Tokens, token: string, user: string, now: Micros): void {
  if (tokens.since === null) return;
  tokens.logins.set(token, { user, until: now + (tokens.ttl ?? TOKEN_TTL) });
}

/** Removes the tokens of a user who was deleted or has a new password. */
export function voidTokensOf(tokens: Tokens, user: string): void {
  for (const [token, login] of tokens.logins) {
    if (login.user === user) tokens.logins.delete(token);
  }
}

/** The user of a token, whose time then starts again; null if the token is invalid. */
export function userOfToken(tokens: Tokens, token: string, now: Micros): string | null {
  const login = tokens.logins.get(token);
  if (login === undefined || tokens.since === null) return null;
  // An expired token is valid until the next sweep.
  const sweeps = Math.floor((login.until - tokens.since) / TOKEN_SWEEP) + 1;
  if (now >= tokens.since + sweeps * TOKEN_SWEEP) {
    tokens.logins.delete(token);
    return null;
  }
  login.until = now + (tokens.ttl ?? TOKEN_TTL);
  return login.user;
}

/** The log index that must be applied before a token can be checked; null if the text is not a token. */
export function indexOfToken(token: string): number | null {
  const parts = token.split(".");
  const [, index = ""] = parts;
  if (parts.length !== 2 || !/^[0-9]{1,20}$/.test(index)) return null;
  return Number(index);
}
