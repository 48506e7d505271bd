/** Decides by its name whether a field has a secret. */

/**
 * How much a name says:
 *
 * - `password`: any value is a secret.
 * - `token`: prose has the word too, as in `cannot refresh token: connection refused`.
 * - `related`: mostly a setting, as in `auth=basic`. Only a value that looks generated is a secret.
 */
export type NameKind = "password" | "token" | "related";

/** Each name of a secret has one of these. */
export const NAME_HINT = /pass|pw|secret|token|key|credential|auth|cookie|sig|psk|jwt/i;

const KEY =
  "(?:api|access|secret|private|signing|encryption|master|license|account|auth|app|session|client|shared) ?keys?(?: base| data)?";

/** Words that may follow, as in `password_confirmation`. */
const SUFFIX = "(?: (?:confirm(?:ation)?|repeat|again|hash|digest|value|plain|text|new|old))?";

/** The patterns are for the words of a name, in small letters and without digits. The first one that matches counts. */
const KINDS: readonly (readonly [NameKind | null, RegExp])[] = [
  // These say where a secret is, or what it is like.
  [null, / (?:file|path|dir|name|ref|id|url|uri|type|method|mode|policy|at|time|class)$/],
  [null, /(?:page|continu[a-z]*|next|cancellation) token$/],
  ["password", new RegExp(`(?:pass ?(?:words?|phrase)|passwd|passcode|(?:^| )pwd?)${SUFFIX}$`)],
  ["password", /(?:require|ssh|store|key|db)pass$|(?:master|cli )auth$/],
  [
    "token",
    new RegExp(
      `(?:secret|token|${KEY}|credentials?|authorization|cookie|(?:^| )(?:pass|psk|jwt)|^(?:x .* signature|sig))${SUFFIX}$`,
    ),
  ],
  ["related", /password|(?:^| )(?:secrets?|tokens?|auth)(?: |$)/],
];

/** @param name - in any case style, such as `dbPassword`, `X-Api-Key` or `spring.datasource.password` */
export function classifyName(name: string): NameKind | null {
  const words = name
    .replace(/(?<=[a-z\d])(?=[A-Z])|(?<=[A-Z])(?=[A-Z][a-z])/g, " ")
    .replace(/[^A-Za-z]+/g, " ")
    .trim()
    .toLowerCase();
  return KINDS.find(([, pattern]) => pattern.test(words))?.[0] ?? null;
}
