/** The fields of a message: numbers and byte strings by field number, in order of appearance. */
export interface Fields {
  readonly numbers: ReadonlyMap<number, bigint>;
  readonly texts: ReadonlyMap<number, readonly string[]>;
}

/**
 * Decodes a message.
 *
 * @throws Error on a wire type that etcd's backend does not use, or if the message is cut
 */
export function readFields(bytes: string): Fields {
  const numbers = new Map<number, bigint>();
  const texts = new Map<number, string[]>();
  let at = 0;
  const next = (): bigint => {
    let value = 0n;
    for (let shift = 0n; ; shift += 7n) {
      if (at >= bytes.length) throw new Error(`protobuf: message of ${bytes.length} bytes is cut`);
      const byte = bytes.charCodeAt(at++);
      value |= BigInt(byte & 0x7f) << shift;
      if (byte < 0x80) return value;
    }
  };
  while (at < bytes.length) {
    const tag = Number(next());
    const field = tag >> 3;
    if ((tag & 7) === 0) {
      numbers.set(field, next());
    } else if ((tag & 7) === 2) {
      const length = Number(next());
      if (at + length > bytes.length) throw new Error(`protobuf: field ${field} is cut`);
      texts.set(field, [...(texts.get(field) ?? []), bytes.slice(at, at + length)]);
      at += length;
    } else {
      throw new Error(`protobuf: field ${field} is of wire type ${tag & 7}, expected 0 or 2`);
    }
  }
  return { numbers, texts };
}

/** A number field; 0 if it is absent. */
export function intOf(fields: Fields, field: number): number {
  return Number(fields.numbers.get(field) ?? 0n);
}

/** A 64-bit field as 16 hex digits; "" for 0 or absent. */
export function idOf(fields: Fields, field: number): string {
  const id = fields.numbers.get(field) ?? 0n;
  return id === 0n ? "" : id.toString(16).padStart(16, "0");
}

/** A bytes field; "" if it is absent. */
export function bytesOf(fields: Fields, field: number): string {
  return fields.texts.get(field)?.at(-1) ?? "";
}

/** Decodes UTF-8 bytes. */
export function utf8Text(bytes: string): string {
  const escaped = [...bytes].map((byte) => `%${hexByte(byte.charCodeAt(0))}`);
  return decodeURIComponent(escaped.join(""));
}

/** Decodes eight bytes, highest first. */
export function fromBigEndian(bytes: string): bigint {
  let value = 0n;
  for (let i = 0; i < 8; i++) value = (value << 8n) | BigInt(bytes.charCodeAt(i));
  return value;
}

function hexByte(byte: number): string {
  return byte.toString(16).padStart(2, "0");
}
