/** The URLs of databases. Drivers take more than the standard allows, such as `jdbc:` before one, so `URL` cannot read them. */
import { unescape as percentDecoded } from "node:querystring";

/** It has no password, because a supplied database takes any, and an option is printed. */
export interface Address {
  readonly host: string;
  readonly port?: number | undefined;
  readonly user?: string | undefined;
  readonly name?: string | undefined;
  readonly needsTls?: boolean;
}

const PARTS =
  /^[\w:+]+?:\/\/(?:([^:@/]*)(?::[^/]*)?@)?([^:/?,]*)(?::(\d+))?[^/?]*(?:\/([^?;]*))?(.*)/s;

export function addressOf(url: string): Address | undefined {
  const [, user, host, port, name, query = ""] = PARTS.exec(url) ?? [];
  if (host === undefined) return undefined;
  const decoded = (text?: string): string | undefined => (text ? percentDecoded(text) : undefined);
  return {
    host: host.toLowerCase() || "localhost",
    port: Number(port) || undefined,
    user: decoded(user),
    name: decoded(name),
    needsTls: /sslmode=require/.test(query),
  };
}

export function urlOf(scheme: string, { host, port, user, name, needsTls }: Address): string {
  // A reference to a secret stays readable, because the reader of the Procfile replaces it.
  const encoded = (text: string): string =>
    encodeURIComponent(text).replace(/%24%7B([\w.]+)%7D/g, "$${$1}");
  return `${scheme}://${user ? `${encoded(user)}@` : ""}${host}${port ? `:${port}` : ""}${name ? `/${encoded(name)}` : ""}${needsTls ? "?sslmode=require" : ""}`;
}

const HOST = String.raw`(?:\[[^\]@]*\]|[^:@/?;,]*)(?::(?:\d*|\$\{\w+\}))?`;
/** Hosts, a name and parameters. Only the value of a parameter may have an `@`. */
const AFTER_LOGIN = new RegExp(
  String.raw`^${HOST}(?:,${HOST})*(?:/[^@?;]*)?(?:[?;](?:[^@]*|[\w.-]{3,}=.*))?$`,
  "s",
);

/**
 * Drops the password of a URL, even if it has an unescaped `/`, `?` or `@`. It also drops the parameters that a supplied database
 * ignores, because drivers take secrets under many names.
 */
export function withoutPassword(url: string): string {
  const [, scheme, rest = ""] = /^(.*?):\/\/(.*)/s.exec(url) ?? [];
  if (scheme === undefined) return url;
  const starts = [0, ...[...rest.matchAll(/@/g)].map(({ index }) => index + 1)];
  const start = starts.find((at) => AFTER_LOGIN.test(rest.slice(at)));
  const hostAt = start ?? rest.lastIndexOf("@") + 1;
  // redis-cli takes a lone word before the @ for the password, and a supplied Redis has no users.
  const user = scheme === "redis" ? "" : rest.slice(0, hostAt).replace(/:.*|@$/s, "");
  // If the host is missing, the password stands in the place of the port.
  const place = rest
    .slice(hostAt)
    .replace(start === undefined ? /[:?;].*/s : /[?;].*|&\w+=.*/s, "");
  const query = rest.includes("sslmode=require", hostAt) ? "?sslmode=require" : "";
  return `${scheme}://${user && `${user}@`}${place || "localhost"}${query}`;
}

/** What a refusal may quote of a text that names no known database. Its syntax is unknown, so any later part may be a password. */
export const quotableOf = (text: string): string =>
  text.replace(/^((?:jdbc:)?[\w+-]*(?::\/\/)?)(.*)/s, (_, start, rest) => start + (rest && "…"));
