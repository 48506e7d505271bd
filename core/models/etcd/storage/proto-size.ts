import type { Bytes } from "../../../kernel/index.js";
import type { KeyValue } from "../api/index.js";
import type { Row } from "../mvcc/index.js";

/** Length of the protobuf message in a row; a deletion has only the key. */
export function keyValueBytes({ key, kv }: Row): Bytes {
  return kv === null ? textField(key.length) : kvBytes(kv);
}

/** Length of a KeyValue. */
export function kvBytes(kv: KeyValue): Bytes {
  return (
    textField(kv.key.length) +
    numberField(kv.createRevision) +
    numberField(kv.modRevision) +
    numberField(kv.version) +
    textField(kv.value.length) +
    idField(kv.lease)
  );
}

/** Length of a bytes field: tag, length and bytes. 0 if there are no bytes. */
export function textField(length: number): Bytes {
  return length === 0 ? 0 : 1 + varintBytes(length) + length;
}

/** Length of a number field: tag and varint. 0 if the number is 0. */
export function numberField(value: number): Bytes {
  return value === 0 ? 0 : 1 + varintBytes(value);
}

/** Length of an embedded message, which is written even if it is empty. */
export function messageField(length: number): Bytes {
  return 1 + varintBytes(length) + length;
}

/** Length of a 64-bit field from hex digits. 0 if there are none. */
export function idField(id: string): Bytes {
  if (id === "") return 0;
  const bits = BigInt(`0x${id}`).toString(2).length;
  return 1 + Math.ceil(bits / 7);
}

/** Length of a varint: seven bits a byte, and 10 bytes for a negative number. */
export function varintBytes(value: number): Bytes {
  if (value < 0) return 10;
  let bytes = 1;
  for (let rest = Math.floor(value / 128); rest > 0; rest = Math.floor(rest / 128)) bytes++;
  return bytes;
}
