/** The target of an HTTP request, read as by Go's `url.ParseRequestURI`. */
export interface Target {
  /** Decoded path; `*` for the target `*`. */
  readonly path: string;
  /** The query without its question mark; bytes beyond ASCII are escaped. */
  readonly query: string;
  /** Host of a target in absolute form, `http://host/path`; it takes precedence over the header Host. */
  readonly host: string | null;
}

/**
 * Parses the target of a request line. Null for a target that Go refuses with 400: one that is neither a path nor a URL,
 * or has an invalid escape.
 *
 * @param raw - one character per byte, as Node passes it
 */
export function readTarget(raw: string): Target | null {
  if (raw === "*") return { path: "*", query: "", host: null };
  const [, host = null, rest = ""] = /^(?:[a-z][a-z0-9+.-]*:\/\/([^/?]*))?(.*)$/is.exec(raw) ?? [];
  if (host === null && !rest.startsWith("/")) return null;
  const mark = rest.indexOf("?");
  const path = mark < 0 ? rest : rest.slice(0, mark);
  if (/%(?![0-9a-f]{2})/i.test(path)) return null;
  const query = mark < 0 ? "" : rest.slice(mark + 1);
  return { path: decoded(path), query: query.replace(/[^ -~]+/g, escaped), host };
}

function decoded(path: string): string {
  const bytes = path.replace(/%([0-9a-f]{2})/gi, (_, hex: string) =>
    String.fromCharCode(Number.parseInt(hex, 16)),
  );
  return Buffer.from(bytes, "latin1").toString("utf8");
}

/** The path that Go's ServeMux redirects to, if the given one has dots or repeated slashes; null for a clean path. */
export function cleanPath(path: string): string | null {
  const parts: string[] = [];
  for (const part of path.split("/")) {
    if (part === "..") parts.pop();
    else if (part !== "" && part !== ".") parts.push(part);
  }
  const clean = `/${parts.join("/")}${path.endsWith("/") && parts.length > 0 ? "/" : ""}`;
  return clean === path ? null : clean;
}

/** Escapes a decoded path for a `Location` header, as Go's `URL.String` does. */
export function escapePath(path: string): string {
  const bytes = Buffer.from(path).toString("latin1");
  return bytes.replace(/[^A-Za-z0-9\-._~!$&'()*+,;=:@/]+/g, escaped);
}

function escaped(bytes: string): string {
  return `%${Buffer.from(bytes, "latin1").toString("hex").toUpperCase().match(/../g)?.join("%") ?? ""}`;
}
