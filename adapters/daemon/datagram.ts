/**
 * A message on the wire: `{"orrery":1,"program":"lease","from":"a","message":…}` in UTF-8. For `pacer.ts`, a datagram may have a
 * `mark` beside its message or alone, or a `receipt`.
 */
import { isUtf8 } from "node:buffer";
import { JsonCopier } from "../../core/checks/guard/index.js";
import { parseJson } from "../../core/kernel/index.js";
import type { DropReason } from "./handle.js";
import type { Receipt } from "./pacer.js";

const FORMAT = 1;

/** The daemon and the host that have sent a datagram. */
export interface Sender {
  readonly program: string;
  readonly from: string;
}

interface FlowControl {
  readonly mark?: number | undefined;
  readonly receipt?: Receipt | undefined;
}

/** @param json - the message, if the datagram has one */
export function encode(sender: Sender, control: FlowControl, json?: string): Buffer {
  const head = JSON.stringify({ orrery: FORMAT, ...sender, ...control });
  return Buffer.from(json === undefined ? head : `${head.slice(0, -1)},"message":${json}}`);
}

/** A copy of the value as a reader of the log gets it, so -0 becomes 0. @throws Error unless it is JSON */
export const plainCopy = (name: string, value: unknown): unknown =>
  JSON.parse(JSON.stringify(new JsonCopier().copy(name, value)));

export type Decoded =
  | ({ readonly kind: "datagram"; readonly message: unknown } & Sender & FlowControl)
  | { readonly kind: "dropped"; readonly reason: DropReason };

const dropped = (reason: DropReason): Decoded => ({ kind: "dropped", reason });

const isCount = (value: unknown): value is number =>
  Number.isSafeInteger(value) && Number(value) >= 0;

const isReceipt = (value: unknown): value is Receipt =>
  isCount(Object(value).mark) && isCount(Object(value).window);

/** @param senders - the hosts that have the address from which the datagram came */
export function decode(bytes: Buffer, senders: readonly string[]): Decoded {
  if (senders.length === 0) return dropped("noPeer");
  const fields = fieldsOf(bytes);
  const { orrery, program, from } = fields;
  const mark = isCount(fields.mark) ? fields.mark : undefined;
  const receipt = isReceipt(fields.receipt) ? fields.receipt : undefined;
  const hasNames = typeof program === "string" && typeof from === "string";
  const hasMessage = fields.message !== undefined;
  const isEmpty = !hasMessage && mark === undefined && receipt === undefined;
  if (orrery !== FORMAT || !hasNames || isEmpty) return dropped("noMessage");
  if (!senders.includes(from)) return dropped("noPeer");
  try {
    const message = hasMessage ? plainCopy("message", fields.message) : undefined;
    return { kind: "datagram", program, from, message, mark, receipt };
  } catch {
    return dropped("notPlain");
  }
}

function fieldsOf(bytes: Buffer): Readonly<Record<string, unknown>> {
  return isUtf8(bytes) ? Object(parseJson(bytes.toString())) : {};
}
