/** The values that a request sends, whatever their encoding. */
import { isUtf8 } from "node:buffer";
import { unescape as percentDecoded } from "node:querystring";
import { parseJson } from "../../../../core/kernel/index.js";
import { inUrl } from "../../../client/index.js";
import type { Call } from "../recording/index.js";

export type Request = Omit<Call, "server">;

export interface Field {
  readonly place: "path" | "query" | "body" | "header";
  /** Empty for a part of the path. */
  readonly name: string;
  readonly value: string;
}

/** Returns the new value of a field. The fields of the URL come first, and are numbered from 0. */
export type Change = (field: Field, index: number) => string;

type ChangeOf = (name: string, value: string) => string;

/** These say the same in each run. */
const OF_BROWSER = /^(?:host|origin|referer|user-agent|content-type|accept.*|sec-.*)$/;
const PAIR = /([^&=]*)=([^&]*)/g;
const JSON_TOKEN = /("[^"\\]*(?:\\.[^"\\]*)*")(\s*:)?|-?\d[\d.eE+-]*/g;

const changePairs = (text: string, change: ChangeOf): string =>
  text.replace(PAIR, (pair, name: string, encoded: string) => {
    const value = percentDecoded(encoded.replaceAll("+", " "));
    const changed = change(percentDecoded(name), value);
    return changed === value ? pair : `${name}=${inUrl(changed)}`;
  });

function changeJson(text: string, change: ChangeOf): string {
  let name = "";
  return text.replace(JSON_TOKEN, (token, quoted?: string, colon?: string) => {
    const value: string = quoted === undefined ? token : JSON.parse(quoted);
    if (colon !== undefined) name = value;
    const changed = colon === undefined ? change(name, value) : value;
    if (changed === value) return token;
    return quoted === undefined && /^\d+$/.test(changed) ? changed : JSON.stringify(changed);
  });
}

/** Latin-1 keeps the bytes of uploaded files. A part with a `filename` is no field. */
function changeParts(body: Buffer, boundary: string, change: ChangeOf): Buffer {
  const parts = body
    .toString("latin1")
    .split(`\r\n--${boundary}`)
    .map((part) => {
      const [head, name = ""] = /^.*\r\n.*; name="([^"]*)"\r\n(?:.+\r\n)*\r\n/.exec(part) ?? [];
      const bytes = Buffer.from(part.slice(head?.length), "latin1");
      if (head === undefined || !isUtf8(bytes)) return part;
      return head + Buffer.from(change(name, bytes.toString())).toString("latin1");
    });
  return Buffer.from(parts.join(`\r\n--${boundary}`), "latin1");
}

/** The text decides, and not its content type, because `curl -d` calls everything a form. */
function changeBody({ body, headers }: Request, change: ChangeOf): Buffer {
  const boundary = /boundary="?([^";]+)/.exec(headers["content-type"] ?? "")?.[1];
  if (boundary !== undefined) return changeParts(body, boundary, change);
  if (body.length === 0 || !isUtf8(body)) return body;
  const text = body.toString();
  if (typeof parseJson(text) === "object") return Buffer.from(changeJson(text, change));
  return Buffer.from(/^[^\s=]+=/.test(text) ? changePairs(text, change) : change("body", text));
}

/** The request with each of its values passed through `change`. What stays the same keeps its bytes. */
export function withFields(request: Request, change: Change): Request {
  let index = 0;
  const at =
    (place: Field["place"]): ChangeOf =>
    (name, value) =>
      change({ place, name, value }, index++);
  const [path = "", query] = request.url.split(/\?(.*)/s);
  const url =
    path.replace(/[^/]+/g, (part) => {
      const changed = at("path")("", percentDecoded(part));
      return changed === percentDecoded(part) ? part : inUrl(changed);
    }) + (query === undefined ? "" : `?${changePairs(query, at("query"))}`);
  const body = changeBody(request, at("body"));
  const headers = Object.entries(request.headers).map(([name, value]) => [
    name,
    OF_BROWSER.test(name) ? value : at("header")(name, `${value}`),
  ]);
  return { method: request.method, url, body, headers: Object.fromEntries(headers) };
}

export function fieldsOf(request: Request): Field[] {
  const fields: Field[] = [];
  withFields(request, (field) => {
    fields.push(field);
    return field.value;
  });
  return fields;
}

export const isInUrl = ({ place }: Field): boolean => place === "path" || place === "query";

export const isPassword = ({ name, place }: Field): boolean =>
  place === "body" && /pass|pwd|^pw?$/i.test(name);
