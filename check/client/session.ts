import { unescape as percentDecoded } from "node:querystring";
import { fillHeader, type Names, namesIn, valueIn } from "./names.js";
import type { Reply } from "./protocols.js";

/** What one round of the setup has got from one server. */
export class Session {
  /** The next request needs a new round. */
  hasEnded = false;
  readonly #cookies: Map<string, string>;
  /** The reply to each step so far. */
  readonly #replies: (Reply | undefined)[] = [];
  readonly #earlier: readonly (Reply | undefined)[];

  constructor(previous?: Session) {
    this.#cookies = new Map(previous ? previous.#cookies : []);
    this.#earlier = previous
      ? [...previous.#replies, ...previous.#earlier.slice(previous.#replies.length)]
      : [];
  }

  /** The latest step wins. Cookies come last, for servers that want one repeated in a header. */
  readonly names: Names = (name) => {
    for (const reply of this.#replies.toReversed()) {
      const value = reply && valueIn(reply, name);
      if (value !== undefined) return value;
    }
    const cookie = this.#cookies.get(name);
    return cookie && percentDecoded(cookie);
  };

  acceptStep(reply: Reply): void {
    this.#replies.push(reply);
  }

  /** A second sign-up is refused, but the key that the first one gave still holds. */
  skipStep(reply: Reply): void {
    const fallback = reply.outcome === "ok" ? reply : undefined;
    this.#replies.push(this.#earlier[this.#replies.length] ?? fallback);
  }

  /** Unlike in RFC 6265, a cookie has no scope and no age: there is one server and no TLS, and a run is short. */
  keepCookies({ headers }: Reply): void {
    for (const line of headers?.["set-cookie"] ?? []) {
      const [, name, value = ""] = /^\s*([^=;\s]+)\s*=([^;]*)/.exec(line) ?? [];
      if (name === undefined) continue;
      if (/;\s*(?:max-age=(?:0+\b|-)|expires=[^;]*\b19\d\d\b)/i.test(line))
        this.#cookies.delete(name);
      else this.#cookies.set(name, value.trim());
    }
  }

  /** Leaves out a header whose name has no value yet, because servers refuse a bad token even at their login. */
  headers(templates: readonly string[]): string[] {
    return this.withCookies(
      templates
        .filter((header) => namesIn(header).every((name) => this.names(name) !== undefined))
        .map((header) => fillHeader(header, this.names)),
    );
  }

  /** Adds a last header with all cookies, those of the given headers too. */
  withCookies(headers: string[]): string[] {
    if (this.#cookies.size === 0) return headers;
    const cookies = [...this.#cookies].map(([name, value]) => `${name}=${value}`).join("; ");
    const given = headers.findLast((header) => /^cookie:/i.test(header));
    return [...headers, given === undefined ? `cookie: ${cookies}` : `${given}; ${cookies}`];
  }
}
