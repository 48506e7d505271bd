import { createHash } from "node:crypto";
import { createReadStream } from "node:fs";
import { Readable } from "node:stream";
import type { OmahaManifest, OmahaResponse } from "../../../../core/models/update/index.js";
import type { Exchange } from "../http.js";

/** The file that hosts install, with what an offer states of it. */
export interface Payload {
  readonly sizeBytes: number;
  /** In base64. */
  readonly sha1: string;
  /** In base64. */
  readonly sha256: string;
  /** Reads the bytes from `first` to `last`, both included. */
  readonly read: (first: number, last: number) => Readable;
}

/** Every payload has this name, in a folder of its own. */
const FILE = "update.gz";

const PATH = /^\/packages\/([^/]+)\/update\.gz$/;

/** Reads a file once to compute its hashes. Rejects if it cannot be read. */
export function payloadFrom(path: string): Promise<Payload> {
  return describe((first, last) =>
    createReadStream(path, { start: first, ...(last === Infinity ? {} : { end: last }) }),
  );
}

/** Returns a small payload for a release without a file. No OS can be installed from it. */
function simulatedPayload(version: string): Promise<Payload> {
  const bytes = Buffer.from(`Payload of the simulated release ${version}\n`);
  return describe((first, last) => Readable.from([bytes.subarray(first, last + 1)]));
}

async function describe(read: Payload["read"]): Promise<Payload> {
  return { ...(await measureStream(read(0, Number.POSITIVE_INFINITY))), read };
}

/** Reads a stream to its end, and returns its size and its hashes. */
export async function measureStream(parts: AsyncIterable<Buffer>): Promise<Omit<Payload, "read">> {
  const [sha1, sha256] = [createHash("sha1"), createHash("sha256")];
  let sizeBytes = 0;
  for await (const part of parts) {
    sha1.update(part);
    sha256.update(part);
    sizeBytes += part.length;
  }
  return { sizeBytes, sha1: sha1.digest("base64"), sha256: sha256.digest("base64") };
}

/** The payloads of an update service's releases. */
export class Payloads {
  readonly #payloads: Map<string, Promise<Payload>>;

  /** @param files - by version; other releases get a small simulated payload */
  constructor(files: ReadonlyMap<string, Payload> = new Map()) {
    this.#payloads = new Map([...files].map(([key, payload]) => [key, Promise.resolve(payload)]));
  }

  #of(version: string): Promise<Payload> {
    return this.#payloads.getOrInsertComputed(version, () => simulatedPayload(version));
  }

  /** Returns a response whose offers lead to the payloads, at the server with this `host`. */
  async complete(response: OmahaResponse, host: string): Promise<OmahaResponse> {
    const { updateCheck } = response;
    if (updateCheck?.status === "ok") {
      const manifest = await this.#offer(updateCheck.manifest, host);
      return { ...response, updateCheck: { status: "ok", manifest } };
    }
    if (updateCheck?.status !== "releases") return response;
    const releases = await Promise.all(updateCheck.releases.map((one) => this.#offer(one, host)));
    return { ...response, updateCheck: { status: "releases", releases } };
  }

  async #offer<Offer extends OmahaManifest>(offer: Offer, host: string): Promise<Offer> {
    const { version } = offer;
    const { sizeBytes, sha1, sha256 } = await this.#of(version);
    const urls = [`http://${host}/packages/${encodeURIComponent(version)}/`];
    return { ...offer, urls, packageName: FILE, sizeBytes, sha1, sha256 };
  }

  /** Sends the payload at the request's path, or the range of it that a client asks for to resume a download. */
  async send(exchange: Exchange, isRelease: (version: string) => boolean): Promise<void> {
    const version = PATH.exec(exchange.path ?? "")?.[1];
    if (version === undefined || !isRelease(version)) return exchange.notFound();
    const { sizeBytes, read } = await this.#of(version);
    const range = readRange(exchange.request.headers.range, sizeBytes);
    exchange.header("Accept-Ranges", "bytes").header("Content-Type", "application/octet-stream");
    if (range === null) return exchange.endWith(200, sizeBytes, read(0, sizeBytes - 1));
    const { first, last } = range;
    if (first > last) {
      return exchange.header("Content-Range", `bytes */${sizeBytes}`).end(416, "");
    }
    exchange.header("Content-Range", `bytes ${first}-${last}/${sizeBytes}`);
    return exchange.endWith(206, last - first + 1, read(first, last));
  }
}

/** Reads the header `Range`. Null for the whole file, also if a client asks for several ranges; empty if it begins after the end. */
function readRange(
  header: string | undefined,
  sizeBytes: number,
): { readonly first: number; readonly last: number } | null {
  const [, from = "", to = ""] = /^bytes=(\d*)-(\d*)$/.exec(header ?? "") ?? [];
  const end = sizeBytes - 1;
  if (from === "") {
    return to === "" ? null : { first: Math.max(0, sizeBytes - Number(to)), last: end };
  }
  const last = to === "" ? end : Math.min(Number(to), end);
  return to !== "" && Number(to) < Number(from) ? null : { first: Number(from), last };
}
