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
