import { decodeContent, utf8 } from "../cloudconfig/index.js";

/** Returns the scheme of a URL, "" if it has none, or null if Go's `url.Parse` refuses the text. */
export function schemeOf(url: string): string | null {
  // biome-ignore lint/suspicious/noControlCharactersInRegex: Go refuses exactly these
  if (/[\x00-\x1f\x7f]/.test(url)) return null;
  const [, scheme = "", rest = "", fragment = ""] =
    /^(?:([a-z][a-z\d+.-]*):)?([^?#]*)[^#]*(.*)$/is.exec(url) ?? [];
  if (BAD_ESCAPE.test(fragment)) return null;
  if (scheme !== "" && !rest.startsWith("/")) return scheme.toLowerCase();
  if (BAD_ESCAPE.test(rest) || (scheme === "" && /^[^/]*:/.test(rest))) return null;
  const host = /^\/\/(?:[^/]*@)?([^/]*)/.exec(rest)?.[1] ?? "";
  const isHost =
    /^(?:\[.*\]|[^ \\^`{|}[]*?)(?::\d*)?$/.test(host) && !/:[^:\]]*[^\d:\]][^:\]]*$/.test(host);
  return isHost ? scheme.toLowerCase() : null;
}

const BAD_ESCAPE = /%(?![\da-f]{2})/i;

/** The first minor version of the specification that has each scheme. */
const SCHEMES: ReadonlyMap<string, number> = new Map(
  Object.entries({ http: 0, https: 0, tftp: 0, s3: 0, data: 0, gs: 2, arn: 4 }),
);

/** Returns why Ignition refuses the URL of a source, or null. */
export function sourceProblem(url: string, minor: number): string | null {
  const scheme = schemeOf(url);
  if (scheme === null) return "unable to parse url";
  if ((SCHEMES.get(scheme) ?? Number.POSITIVE_INFINITY) > minor) return "invalid url scheme";
  if (scheme === "data") {
    const bytes = decodeDataUrl(url);
    return typeof bytes === "string" ? bytes : null;
  }
  const object = /^arn:[^:]*:s3:[^:]*:[^:]*:(?:accesspoint\/[^/]*\/|(?!accesspoint\/)[^/]*\/)/;
  if (scheme === "arn" && !object.test(url)) return "invalid S3 ARN format";
  const lacksVersion = (scheme === "s3" || scheme === "arn") && /[?&]versionId=?(?:&|$)/.test(url);
  return lacksVersion ? "invalid S3 object VersionId" : null;
}

const TOKEN = "[!#-'*+.\\w^`{|}~-]";

const DATA_HEAD = new RegExp(
  `^data:(?:(?:text|image|audio|video|application|message|multipart|[xX]-)${TOKEN}*/${TOKEN}*)?` +
    `(?:;${TOKEN}+=(?:${TOKEN}+|"[^"]*"))*(;base64)?,`,
);

/** Returns the bytes of a `data:` URL (RFC 2397), or why it is invalid. */
export function decodeDataUrl(url: string): readonly number[] | string {
  const head = DATA_HEAD.exec(url);
  if (head === null) return url.includes(",") ? "invalid media type" : "missing comma before data";
  const data = url.slice(head[0].length);
  if (head[1] !== undefined) {
    if (/[^\dA-Za-z+/=]/.test(data)) return "invalid data character";
    return decodeContent(data, "base64") ?? "illegal base64 data";
  }
  if (/[^!-~]|[<>#"{}|\\^[\]`]/.test(data)) return "invalid data character";
  if (BAD_ESCAPE.test(data)) return "invalid escape sequence";
  const bytes: number[] = [];
  for (let at = 0; at < data.length; at++) {
    if (data[at] !== "%") bytes.push(data.charCodeAt(at));
    else {
      bytes.push(Number.parseInt(data.slice(at + 1, at + 3), 16));
      at += 2;
    }
  }
  return bytes;
}

/** Returns a `data:` URL with a text. */
export function dataUrl(text: string): string {
  const parts = utf8(text).map((byte) => {
    const character = String.fromCharCode(byte);
    if (/[\w.~-]/.test(character)) return character;
    return `%${byte.toString(16).toUpperCase().padStart(2, "0")}`;
  });
  return `data:,${parts.join("")}`;
}

/** Simplifies a path as Go's `path.Clean` does. */
export function cleanPath(path: string): string {
  const isAbsolute = path.startsWith("/");
  const parts: string[] = [];
  for (const part of path.split("/")) {
    if (part === "" || part === ".") continue;
    if (part === ".." && parts.length > 0 && parts.at(-1) !== "..") parts.pop();
    else if (part !== ".." || !isAbsolute) parts.push(part);
  }
  return (isAbsolute ? "/" : "") + parts.join("/") || ".";
}
