/** HTTP/1.0 and 1.1, with the framing of RFC 9112, section 6.3. */
import { withoutSecrets } from "../../secrets/index.js";
import { type Decoder, enqueue, type Findings, type Protocol, type Statement } from "./protocol.js";
import { KEPT_BYTES, type Reading, type Stream } from "./stream.js";
import { isText, READ_BYTES, withoutIds } from "./text.js";

const REQUEST_LINE = /^([A-Z-]{3,20}) (\S+) HTTP\/1\.[01]$/;
const START_OF_REQUEST_LINE = /^(?:[A-Z-]{1,20}|[A-Z-]{3,20} (?:\S*|\S+ [HTP/1.0]{0,8}\r?))$/;
const STATUS_LINE = /^HTTP\/1\.[01] (\d{3})/;
const SAFE_METHODS = new Set(["GET", "HEAD", "OPTIONS"]);

/** A count of bytes; undefined if no header gives the length. */
type Framing = number | "chunked" | undefined;

function* readHeaders(stream: Stream): Reading<Framing> {
  let framing: Framing;
  for (let line = yield* stream.line(); line !== ""; line = yield* stream.line()) {
    if (/^transfer-encoding:.*chunked/i.test(line)) framing = "chunked";
    else if (/^content-length:/i.test(line)) framing ??= Number.parseInt(line.slice(15), 10);
  }
  return framing;
}

function* skipBody(stream: Stream, framing: number | "chunked"): Reading<void> {
  if (framing !== "chunked") {
    yield* stream.take(framing, 0);
    return;
  }
  for (;;) {
    const size = Number.parseInt(yield* stream.line(), 16);
    if (size === 0) break;
    yield* stream.take(size, 0);
    yield* stream.line();
  }
  yield* readHeaders(stream);
}

/** The start of a body, if it is text. */
function bodyIn(unread: Buffer, framing: number | "chunked"): string {
  const from = framing === "chunked" ? unread.indexOf("\n") + 1 : 0;
  const size =
    framing === "chunked"
      ? Number.parseInt(unread.toString("latin1", 0, Math.min(from, 16)), 16)
      : framing;
  const body = unread.subarray(from, from + Math.min(size || 0, READ_BYTES));
  // The fields of a multipart form may be passwords.
  return isText(body) && !body.toString("latin1", 0, 2).startsWith("--") ? body.toString() : "";
}

class HttpDecoder implements Decoder {
  readonly #awaited: { readonly method: string; readonly statement: Statement }[] = [];

  constructor(private readonly findings: Findings) {}

  *readRequests(stream: Stream): Reading<never> {
    const shown = (text: string): string => withoutSecrets(this.findings.mask(text));
    for (;;) {
      const line = yield* stream.line();
      if (line === "") continue;
      const [, method, target] = REQUEST_LINE.exec(line) ?? [];
      if (method === undefined || target === undefined) throw new Error("no request line");
      const framing = (yield* readHeaders(stream)) ?? 0;
      const path = shown(target.slice(0, READ_BYTES));
      const statement = this.findings.ask({
        text: `${method} ${path} ${shown(bodyIn(stream.unread, framing))}`,
        shape: `${method} ${withoutIds(path.replace(/\?.*/s, ""))}`,
        mayWrite: !SAFE_METHODS.has(method),
      });
      enqueue(this.#awaited, { method, statement });
      yield* skipBody(stream, framing);
    }
  }

  *readReplies(stream: Stream): Reading<never> {
    for (;;) {
      const status = STATUS_LINE.exec(yield* stream.line())?.[1];
      if (status === undefined) throw new Error("no status line");
      const isInterim = status.startsWith("1") && status !== "101";
      const request = isInterim ? undefined : this.#awaited.shift();
      this.findings.answer(request?.statement, status);
      const framing = yield* readHeaders(stream);
      if (status === "101" || (request?.method === "CONNECT" && status.startsWith("2")))
        throw new Error("another protocol begins");
      const hasBody =
        !isInterim && request?.method !== "HEAD" && status !== "204" && status !== "304";
      if (hasBody) yield* skipBody(stream, framing ?? Number.POSITIVE_INFINITY);
    }
  }
}

export const http: Protocol = {
  speaksFirst: "client",
  recognizes: (start) => {
    const end = start.indexOf("\n");
    const line = start.toString("latin1", 0, Math.min(end < 0 ? start.length : end, KEPT_BYTES));
    if (end >= 0) return REQUEST_LINE.test(line.trimEnd());
    return START_OF_REQUEST_LINE.test(line) ? undefined : false;
  },
  decoder: (findings) => new HttpDecoder(findings),
};
