/** The parts of a token's URL. */
export interface TokenUrl {
  /** `scheme://host[:port]`. */
  readonly endpoint: string;
  /** The path without a trailing slash. */
  readonly path: string;
}

/** Parses the URL of a token; null if it is invalid or has no token. */
export function parseTokenUrl(url: string): TokenUrl | null {
  const match = /^(https?:\/\/[^/?#\s]+)(\/[^?#\s]*)$/i.exec(url);
  const path = match?.[2]?.replace(/\/+$/, "") ?? "";
  return match === null || path === "" ? null : { endpoint: match[1] ?? "", path };
}

/**
 * Checks a peer URL like etcd (pkg/types/urls.go): http, https or unix, with host and port, and without a
 * path. Null if it is invalid.
 */
export function checkPeerUrl(url: string): string | null {
  const trimmed = url.trim();
  if (/^unixs?:\/\/[^/]+$/.test(trimmed)) return trimmed;
  return /^https?:\/\/(\[[0-9A-Fa-f:.%]+\]|[^/:?#\s@]+):[0-9]+$/.test(trimmed) ? trimmed : null;
}
