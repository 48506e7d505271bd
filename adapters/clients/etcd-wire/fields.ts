import type { ResponseHeader } from "../../../core/models/etcd/index.js";

/**
 * A protobuf message as proto.ts decodes and encodes it: field names as in the proto, bytes as Buffers, 64-bit
 * integers as decimal strings, enumerations by name. Fields that were not sent are missing.
 * The readers below return the zero value for a missing field or one of another type, so they never throw.
 */
export type Wire = Readonly<Record<string, unknown>>;

/** Converts a byte string of `core` (one character from 0 to 255 per byte) to bytes. */
export function bytes(text: string): Buffer {
  return Buffer.from(text, "latin1");
}

/** Reads a bytes field as a byte string. */
export function bytesAt(message: Wire, field: string): string {
  return bytesOf(message[field]);
}

/** Converts bytes to a byte string; "" for any other value. */
export function bytesOf(value: unknown): string {
  return value instanceof Uint8Array ? Buffer.from(value).toString("latin1") : "";
}

/** Reads a string field. */
export function textAt(message: Wire, field: string): string {
  const value = message[field];
  return typeof value === "string" ? value : "";
}

/** Reads a bool field. */
export function flagAt(message: Wire, field: string): boolean {
  return message[field] === true;
}

/**
 * Reads an integer field as a number. A value beyond 2^53 becomes the nearest safe integer. That is harmless,
 * because such revisions, limits, versions and times are only compared with smaller values.
 */
export function intAt(message: Wire, field: string): number {
  const value = message[field];
  if (typeof value !== "string" && typeof value !== "number") return 0;
  const number = Number(value);
  if (Number.isNaN(number)) return 0;
  const whole = Math.trunc(number);
  return Math.max(Number.MIN_SAFE_INTEGER, Math.min(Number.MAX_SAFE_INTEGER, whole));
}

/** Reads a 64-bit ID, signed or unsigned, as 16 hex digits; "" for 0. */
export function idAt(message: Wire, field: string): string {
  const value = message[field];
  if (typeof value !== "string" && typeof value !== "number") return "";
  if (!/^-?\d+$/.test(String(value))) return "";
  const bits = BigInt.asUintN(64, BigInt(value));
  return bits === 0n ? "" : bits.toString(16).padStart(16, "0");
}

/** Converts a member or cluster ID (uint64) from hex to decimal; "0" for "". */
export function unsignedId(hex: string): string {
  return hex === "" ? "0" : BigInt(`0x${hex}`).toString();
}

/** Converts a lease ID (int64) from hex to decimal; "0" for "". */
export function signedId(hex: string): string {
  return hex === "" ? "0" : BigInt.asIntN(64, BigInt(`0x${hex}`)).toString();
}

/** Reads a message field; null if it is missing. */
export function messageAt(message: Wire, field: string): Wire | null {
  const value = message[field];
  return isWire(value) ? value : null;
}

/** Reads a list of messages. */
export function messagesAt(message: Wire, field: string): readonly Wire[] {
  return listAt(message, field).filter(isWire);
}

/** Reads a list of strings. */
export function textsAt(message: Wire, field: string): readonly string[] {
  return listAt(message, field).filter((value) => typeof value === "string");
}

/** Reads a repeated field. */
export function listAt(message: Wire, field: string): readonly unknown[] {
  const value = message[field];
  return Array.isArray(value) ? value : [];
}

/** True for a message, false for bytes and scalars. */
export function isWire(value: unknown): value is Wire {
  return value !== null && typeof value === "object" && !(value instanceof Uint8Array);
}

/** Maps the name in an enumeration field to a value; `unknown` for a missing field or a number without a name. */
export function choiceAt<Choice>(
  message: Wire,
  field: string,
  choices: Readonly<Record<string, Choice>>,
  unknown: Choice,
): Choice {
  const value = message[field];
  if (typeof value !== "string" || !Object.hasOwn(choices, value)) return unknown;
  return choices[value] ?? unknown;
}

/** Drops fields with a zero value, so that a decoded request equals one written by hand. */
export function present<Fields extends object>(fields: Fields): Partial<Fields> {
  const kept: Partial<Fields> = {};
  for (const name in fields) {
    const value: unknown = fields[name];
    if (value !== 0 && value !== "" && value !== false) kept[name] = fields[name];
  }
  return kept;
}

/** Converts a response header to its message. */
export function headerMessage(header: ResponseHeader): Wire {
  return {
    cluster_id: unsignedId(header.clusterId),
    member_id: unsignedId(header.memberId),
    revision: String(header.revision),
    raft_term: String(header.raftTerm),
  };
}

/** Reads the header of a response; all zeros if it has none. */
export function readHeader(response: Wire): ResponseHeader {
  const header = messageAt(response, "header") ?? {};
  return {
    clusterId: idAt(header, "cluster_id"),
    memberId: idAt(header, "member_id"),
    revision: intAt(header, "revision"),
    raftTerm: intAt(header, "raft_term"),
  };
}
