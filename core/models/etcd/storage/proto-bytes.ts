/**
 * Encodes and decodes protobuf as byte strings, as far as etcd's backend needs it: varints, bytes, messages.
 */

/** A varint of an unsigned number of up to 64 bits. */
export function varint(value: number | bigint): string {
  let rest = BigInt(value);
  let bytes = "";
  for (; rest >= 0x80n; rest >>= 7n) bytes += String.fromCharCode(Number(rest & 0x7fn) | 0x80);
  return bytes + String.fromCharCode(Number(rest));
}

/** A number field; empty for 0. */
export function intField(field: number, value: number | bigint): string {
  return BigInt(value) === 0n ? "" : varint(field << 3) + varint(value);
}

/** A 64-bit field from 16 hex digits; empty for "". */
export function idField(field: number, id: string): string {
  return intField(field, BigInt(`0x${id || "0"}`));
}

/** A bytes field; empty for no bytes. */
export function bytesField(field: number, bytes: string): string {
  return bytes === "" ? "" : messageOf(field, bytes);
}

/** A message or repeated item as a field, also written if it is empty. */
export function messageOf(field: number, bytes: string): string {
  return varint((field << 3) | 2) + varint(bytes.length) + bytes;
}

/** Encodes a text as UTF-8 bytes. */
export function utf8Bytes(text: string): string {
  return encodeURIComponent(text).replace(/%([0-9A-F]{2})/g, (_, hex: string) =>
    String.fromCharCode(Number.parseInt(hex, 16)),
  );
}

/** Encodes 64 bits, highest byte first. */
export function bigEndian(value: number | bigint): string {
  return hexBytes(BigInt(value).toString(16).padStart(16, "0"));
}

/** The bytes that pairs of hex digits stand for. */
export function hexBytes(hex: string): string {
  let bytes = "";
  for (let i = 0; i < hex.length; i += 2) {
    bytes += String.fromCharCode(Number.parseInt(hex.slice(i, i + 2), 16));
  }
  return bytes;
}
