/** CRC-32C of concatenated byte strings. */
export function crc32c(texts: Iterable<string>): number {
  const crc: Crc = { value: 0xffff_ffff };
  for (const text of texts) addText(crc, text);
  return (crc.value ^ 0xffff_ffff) >>> 0;
}

export function addText(crc: Crc, text: string): void {
  for (let i = 0; i < text.length; i++) addByte(crc, text.charCodeAt(i));
}

export function addByte(crc: Crc, byte: number): void {
  crc.value = (crc.value >>> 8) ^ (TABLE[(crc.value ^ byte) & 0xff] ?? 0);
}

/** A checksum in progress. */
export interface Crc {
  value: number;
}

/** Castagnoli polynomial, reflected. */
export const POLYNOMIAL = 0x82f6_3b78;

export const TABLE = Uint32Array.from({ length: 256 }, (_, byte) => {
  let value = byte;
  for (let bit = 0; bit < 8; bit++) value = value & 1 ? (value >>> 1) ^ POLYNOMIAL : value >>> 1;
  return value;
});
