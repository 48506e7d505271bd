/**
 * Notes on hosts and logs store the reason for a failure only as a sentence, and the guard unit of a release writes one too.
 * This is the only place that reads such sentences. The patterns must keep matching what earlier releases wrote.
 */

/** The first match wins. */
const REASONS = [
  ["unjudged", /the release has not been judged/],
  // The real or the simulated guard unit has written it, and no driver has added to it.
  ["guard", /^no driver confirmed [^;]*$/],
  ["guard-explained", /^no driver confirmed/],
  ["not-returned", /^it did not return from its reboot: /],
  ["reboot-doubt", /^it is unknown whether/],
  ["lost-baseline", /up before the update, but not now/],
] as const;

export type StoredReason = (typeof REASONS)[number][0] | "no-login";

/** The reason in the `detail` of a failure; null if nothing depends on it. */
export function parseReason(detail: string): StoredReason | null {
  const [reason = null] = REASONS.find(([, pattern]) => pattern.test(detail)) ?? [];
  return reason === "not-returned" && isStoredLoginError(detail) ? "no-login" : reason;
}

/** Whether a stored error of SSH shows a host that runs, but allows no login. */
export const isStoredLoginError = (error: string): boolean =>
  /host key|known_hosts|accepted none of the keys|sudo asks for|has no sudo/.test(error);
