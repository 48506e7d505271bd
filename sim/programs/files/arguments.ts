/** Reads the arguments of `node:fs`, and rejects bad ones with Node's codes. */
import fs from "node:fs";
import { fileURLToPath } from "node:url";
import { argumentError } from "./errors.js";

type Options = Readonly<Record<string, unknown>>;

const { O_APPEND, O_CREAT, O_EXCL, O_RDWR, O_SYNC, O_TRUNC, O_WRONLY } = fs.constants;

const FLAGS: Readonly<Record<string, number>> = {
  w: O_CREAT | O_TRUNC | O_WRONLY,
  a: O_CREAT | O_APPEND | O_WRONLY,
  x: O_EXCL,
  s: O_SYNC,
};

/** The text of a path. It is not normalized, because `..` and a last slash depend on the files. */
export function pathOf(given: unknown): string {
  if (given instanceof URL) return fileURLToPath(given);
  const path = given instanceof Uint8Array ? Buffer.from(given).toString() : given;
  if (typeof path !== "string")
    throw argumentError(
      "ERR_INVALID_ARG_TYPE",
      "path",
      "of type string or an instance of Buffer or URL",
      given,
    );
  if (path.includes("\0"))
    throw argumentError("ERR_INVALID_ARG_VALUE", "path", "without null bytes", given);
  return path;
}

/** Options may also be only an encoding. */
export const optionsOf = (given: unknown): Options =>
  typeof given === "string" ? { encoding: given } : Object(given);

/** The bits of flags such as `a+`. */
export function flagsOf(given: unknown): number {
  if (typeof given === "number") return given;
  const letters = String(given ?? "r");
  if (!/^(?:[rwa]|[ra]s|s[ra]|[wa]x|x[wa])\+?$/.test(letters))
    throw argumentError("ERR_INVALID_ARG_VALUE", "flags", "such as r, wx or a+", given);
  const bits = [...letters].reduce((all, letter) => all | (FLAGS[letter] ?? 0), 0);
  return letters.endsWith("+") ? (bits & ~O_WRONLY) | O_RDWR : bits;
}

/** Whether an opening with these flags may change a file. */
export const writes = (flags: unknown): boolean =>
  typeof flags === "number"
    ? (flags & (O_WRONLY | O_RDWR | O_CREAT | O_TRUNC)) !== 0
    : /[wa+]/.test(String(flags ?? "r"));

export function integerOf(
  name: string,
  given: unknown,
  low = 0,
  high: number = Number.MAX_SAFE_INTEGER,
): number {
  if (typeof given !== "number")
    throw argumentError("ERR_INVALID_ARG_TYPE", name, "of type number", given);
  if (Number.isInteger(given) && given >= low && given <= high) return given;
  throw argumentError("ERR_OUT_OF_RANGE", name, `an integer from ${low} to ${high}`, given);
}

export function modeOf(given: unknown): number {
  if (typeof given !== "string") return integerOf("mode", given) & 0o7777;
  if (/^[0-7]+$/.test(given)) return modeOf(Number.parseInt(given, 8));
  throw argumentError("ERR_INVALID_ARG_VALUE", "mode", "an integer or an octal string", given);
}

/** A date, or seconds since 1970, in ms. */
export function timeOf(given: unknown): number {
  const seconds: number = Reflect.get(fs, "_toUnixTimestamp")(given);
  return Math.round(seconds * 1e6) / 1000;
}

/** The same memory, as a buffer. */
export function bytesOf(given: unknown, name = "buffer"): Buffer {
  if (ArrayBuffer.isView(given))
    return Buffer.from(given.buffer, given.byteOffset, given.byteLength);
  throw argumentError(
    "ERR_INVALID_ARG_TYPE",
    name,
    "a string, a Buffer, a TypedArray or a DataView",
    given,
  );
}

/** Null stands for the position of the descriptor. */
export const positionOf = (given: unknown): number | null =>
  (typeof given === "bigint" || Number.isInteger(given)) && Number(given) >= 0
    ? Number(given)
    : null;

/** Reads `offset, length, position`, or an object with these. */
export function rangeOf(
  buffer: unknown,
  [first, second, third]: readonly unknown[],
): [part: Buffer, position: number | null] {
  const bytes = bytesOf(buffer);
  const range: Options =
    typeof first === "object" && first !== null
      ? Object(first)
      : { offset: first, length: second, position: third };
  const offset = integerOf("offset", range.offset ?? 0, 0, bytes.length);
  const rest = bytes.length - offset;
  const length =
    typeof range.length === "number" ? integerOf("length", range.length, 0, rest) : rest;
  return [bytes.subarray(offset, offset + length), positionOf(range.position)];
}

/** A name in the encoding that the options ask for. */
export function encoded(name: string, options: unknown): string | Buffer {
  const { encoding } = optionsOf(options);
  if (!encoding) return name;
  return encoding === "buffer"
    ? Buffer.from(name)
    : Buffer.from(name).toString(encoding as BufferEncoding);
}
