import { errorIn } from "../../../../../core/view/index.js";

/** The error in a message of etcd says more than the message. Its facts have words of their own for some errors. */
const WORDS: Readonly<Record<string, string>> = {
  "not-connected": "no-route",
  "bad-certificate": "refused",
  "read-only": "disk-error",
  "bootstrap-failed": "",
};

const wordOf = (error: { readonly name: string } | null): string | null =>
  error && (WORDS[error.name] ?? error.name);

/** How a connection to a peer failed. `core/view/facts/etcd-health.ts` says what each word means. */
export const linkErrorOf = (error: string): string | null => wordOf(errorIn(error, "link"));

/** Why a TLS handshake failed. */
export const certificateErrorOf = (error: string): string | null =>
  wordOf(errorIn(error, "certificate")) ?? (linkErrorOf(error) === "not-tls" ? "not-tls" : null);

/**
 * Why a member cannot go on.
 *
 * @param hasData - whether the member found data as it started. If so, it once had the address at which it cannot listen; if not, that
 *   address is a mistake in its settings.
 */
export function failureOf(error: string, hasData: unknown): string {
  const word = wordOf(errorIn(error, "host", "data", "settings")) ?? "";
  if (word !== "address-missing") return word;
  return hasData === true ? "address-changed" : hasData === false ? "settings" : "";
}
