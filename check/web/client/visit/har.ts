/** Reads a HAR file, as `orrery record`, Playwright and the developer tools of browsers write it. */

import { existsSync, readFileSync, statSync } from "node:fs";
import type { IncomingHttpHeaders } from "node:http";
import { resolve } from "node:path";
import { z } from "zod";
import { textOfBytes } from "../../../../core/text/words/index.js";
import { counted } from "../../../../core/view/index.js";
import { outcomeOf } from "../../../client/index.js";
import { DROPPED } from "../recording/index.js";
import { type Answered, isRead } from "./visit.js";

export interface Har {
  readonly requests: readonly (Answered & { readonly port: number })[];
  /** The writes that are left out, in sentences. */
  readonly gaps: readonly string[];
}

/** Each worker parses the whole file. */
const MEGABYTES_MAX = 100;
/** Each value is looked for in all earlier replies. */
const REQUESTS_MAX = 1000;
const LOOPBACK = /^(?:(?:.*\.)?localhost|127\.[\d.]+|0\.0\.0\.0|\[::1\])$/;
const ASSET = /^(?:image|font|audio|video)\/|css|(?:java|ecma)script|font|wasm|manifest/;
/** These keep a reply open until something happens. */
const STREAM = /^\/(?:socket\.io|sockjs|__webpack_hmr)/;

const headers = z.array(z.object({ name: z.string(), value: z.string() })).default([]);
const content = z.object({
  mimeType: z.string().default(""),
  text: z.string().optional(),
  encoding: z.string().optional(),
});
const posted = content.extend({
  params: z.array(z.object({ name: z.string(), value: z.string().optional() })).optional(),
});
const entry = z.object({
  request: z.object({ method: z.string(), url: z.string(), headers, postData: posted.optional() }),
  response: z.object({ status: z.number(), headers, content: content.optional() }).optional(),
  /** Of `orrery record`: the application's port, if that was taken on the real machine. */
  _port: z.number().optional(),
});
const har = z.object({ log: z.object({ entries: z.array(entry) }) });

export type HarEntry = z.input<typeof entry>;

/** Whether a reply is a picture, a style or the like. A script that answers a form or an XHR, as in Rails, is none. */
export const isAsset = (method: string, url: string, type: string, status: number): boolean =>
  method === "GET" &&
  ((status === 404 && /\.(?!php|html)\w+$/.test(url)) ||
    (ASSET.test(type) && (!/script/.test(type) || /\.\w+(?:\?|$)|\/@/.test(url))));

/** The file that `--tests` names; undefined if it is a command. */
export function visitFileOf(tests: string | undefined, folder: string): string | undefined {
  if (tests === undefined || !/\.har$/i.test(tests)) return undefined;
  const path = resolve(folder, tests);
  return !/\s/.test(tests) || existsSync(path) ? path : undefined;
}

const bytesOf = (given?: z.infer<typeof content>): Buffer =>
  Buffer.from(given?.text ?? "", given?.encoding === "base64" ? "base64" : "utf8");

/** Returns null if the file lacks the body that was sent, as it does for uploads in some browsers. */
function bodyOf({ postData, headers: pairs }: z.infer<typeof entry>["request"]): Buffer | null {
  const bytes = bytesOf(postData);
  if (bytes.length > 0) return bytes;
  const { mimeType = "", params = [] } = postData ?? {};
  const fields = params.map(({ name, value = "" }): [string, string] => [name, value]);
  // The format lets a form have its fields in place of its text.
  if (fields.length > 0 && /x-www-form-urlencoded/i.test(mimeType))
    return Buffer.from(new URLSearchParams(fields).toString());
  const length = pairs.find(({ name }) => name.toLowerCase() === "content-length")?.value;
  return params.length > 0 || Number(length) > 0 ? null : bytes;
}

function headersOf(pairs: z.infer<typeof headers>): IncomingHttpHeaders {
  const all = pairs.map(({ name, value }) => [name.toLowerCase(), value] as const);
  const kept = all.filter(([name]) => !DROPPED.test(name) && !/^:|^content-length$/.test(name));
  const cookies = all.flatMap(([name, value]) => (name === "set-cookie" ? value.split("\n") : []));
  return { ...Object.fromEntries(kept), ...(cookies.length > 0 && { "set-cookie": cookies }) };
}

function parsed(path: string): z.infer<typeof entry>[] | string {
  const status = statSync(path, { throwIfNoEntry: false });
  if (!status?.isFile()) return "does not exist";
  if (status.size > MEGABYTES_MAX * 1e6)
    return `has ${Math.ceil(status.size / 1e6)} MB, and the limit is ${MEGABYTES_MAX} MB`;
  try {
    const { data, error } = har.safeParse(JSON.parse(textOfBytes(readFileSync(path))));
    return data?.log.entries ?? `lacks the field ${error?.issues[0]?.path.join(".") || "log"}`;
  } catch (error) {
    // The parser's message would quote the file, which has passwords.
    return error instanceof SyntaxError ? "is no complete JSON" : `cannot be read (${error})`;
  }
}

/** Returns the requests to the application, or the end of a sentence about the file. */
export function readHar(path: string): Har | string {
  const entries = parsed(path);
  if (typeof entries === "string") return entries;
  const gaps = new Set<string>();
  const sites = new Set<string>();
  let hasBodies = false;
  const requests = entries.flatMap(({ request: sent, response, _port }) => {
    if (/^wss?:/.test(sent.url))
      gaps.add(
        `the messages of the WebSocket ${sent.url.replace(/^\w+:..[^/]*|\?.*/g, "")} were not replayed`,
      );
    if (!/^https?:/.test(sent.url) || !URL.canParse(sent.url)) return [];
    const { host, hostname, port, pathname, search } = new URL(sent.url);
    const { status = 0, content: received } = response ?? {};
    const { method } = sent;
    const sentBody = bodyOf(sent);
    const request = { method, url: pathname + search, body: sentBody ?? Buffer.alloc(0) };
    const own = { ...request, headers: { ...headersOf(sent.headers), host } };
    const type = received?.mimeType ?? "";
    const isStream = STREAM.test(pathname) || type.includes("event-stream");
    const why = !LOOPBACK.test(hostname)
      ? `went to ${host}`
      : isStream || status < 200
        ? "has no reply of its own"
        : sentBody === null
          ? "has no body in the file"
          : undefined;
    if (!LOOPBACK.test(hostname)) sites.add(host);
    if (why !== undefined && !isRead(own))
      gaps.add(`${method} ${pathname} ${why}, so it was not replayed`);
    if (why !== undefined || status === 304 || isAsset(method, own.url, type, status)) return [];
    hasBodies ||= received?.text !== undefined;
    const body = bytesOf(received).toString();
    const reply = {
      outcome: outcomeOf(status),
      status,
      body,
      headers: headersOf(response?.headers ?? []),
    };
    return { ...own, reply, port: _port ?? Number(port || 80) };
  });
  if (requests.length === 0)
    return sites.size === 0
      ? "has no request"
      : `is a visit to ${[...sites][0]}, and not to localhost. A check sends nothing there, and its application begins without that site's data`;
  if (!hasBodies) return "lacks the bodies of the replies, which have the tokens and the ids";
  if (requests.length > REQUESTS_MAX)
    return `has ${counted(requests.length, "request")} besides its assets, and the limit is ${REQUESTS_MAX}`;
  return { requests, gaps: [...gaps] };
}
