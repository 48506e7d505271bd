/** A message on the wire: `{"orrery":1,"program":"lease","from":"a","message":…}` in UTF-8. */
import { isUtf8 } from "node:buffer";
import { JsonCopier } from "../../core/checks/guard/index.js";
import type { DropReason } from "./handle.js";

const FORMAT = 1;

export const encode = (program: string, from: string, message: unknown): Buffer =>
  Buffer.from(JSON.stringify({ orrery: FORMAT, program, from, message }));

/** A copy of the value as a reader of the log gets it, so -0 becomes 0. @throws Error unless it is JSON */
export const plainCopy = (name: string, value: unknown): unknown =>
  JSON.parse(JSON.stringify(new JsonCopier().copy(name, value)));

export type Decoded =
  | { readonly kind: "message"; readonly from: string; readonly message: unknown }
  | { readonly kind: "dropped"; readonly reason: DropReason };

const dropped = (reason: DropReason): Decoded => ({ kind: "dropped", reason });

/** @param senders - the peers that have the address from which the datagram came */
export function decode(bytes: Buffer, program: string, senders: readonly string[]): Decoded {
  if (senders.length === 0) return dropped("noPeer");
  const { orrery, program: theirs, from, message } = fieldsOf(bytes);
  const hasNames = typeof theirs === "string" && typeof from === "string";
  if (orrery !== FORMAT || !hasNames || message === undefined) return dropped("noMessage");
  if (theirs !== program) return dropped("otherProgram");
  if (!senders.includes(from)) return dropped("noPeer");
  try {
    return { kind: "message", from, message: plainCopy("message", message) };
  } catch {
    return dropped("notPlain");
  }
}

function fieldsOf(bytes: Buffer): Readonly<Record<string, unknown>> {
  try {
    return isUtf8(bytes) ? Object(JSON.parse(bytes.toString())) : {};
  } catch {
    return {};
  }
}
