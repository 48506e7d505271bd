import type { IncomingHttpHeaders } from "node:http";
import { replyFromText, splitRequest } from "../../../../client/protocols.js";
import { Visit } from "../visit.js";

/** A request as `--write` takes it, its reply such as `200 text`, and the headers of both. */
export type Row = readonly [
  line: string,
  reply: string,
  sent?: IncomingHttpHeaders,
  got?: IncomingHttpHeaders,
];

export function visitOf(...rows: readonly Row[]): Visit {
  const visit = new Visit();
  for (const [line, text, headers = {}, got = {}] of rows) {
    const { method = "", path: url = "", body = "" } = splitRequest(line) ?? {};
    const reply = { ...replyFromText("ok", text), headers: got };
    visit.add({ method, url, headers, body: Buffer.from(body), reply });
  }
  return visit;
}
