/** How the values in debug information are encoded. See DWARF 5, section 7.5. Only the usual 32-bit format is read. */

import type { Elf } from "./elf.js";
import type { Reader } from "./reader.js";

export const OFFSET_BYTES = 4;
export const ADDRESS_BYTES = 8;

/** `DW_FORM_*`, as far as more than their size matters. */
export const FORM = {
  addr: 0x01,
  strp: 0x0e,
  addrx: 0x1b,
  line_strp: 0x1f,
  implicit_const: 0x21,
  rnglistx: 0x23,
  addrx1: 0x29,
  addrx4: 0x2c,
} as const;

export interface Field {
  readonly form: number;
  readonly value: number | string;
}

type Read = (reader: Reader) => Field["value"];

const ENCODINGS: readonly (readonly [Read, Readonly<Record<string, number>>])[] = [
  [() => 1, { flag_present: 0x19 }],
  [(reader) => reader.u8(), { data1: 0x0b, flag: 0x0c, ref1: 0x11, strx1: 0x25, addrx1: 0x29 }],
  [(reader) => reader.u16(), { data2: 0x05, ref2: 0x12, strx2: 0x26, addrx2: 0x2a }],
  [(reader) => reader.unsigned(3), { strx3: 0x27, addrx3: 0x2b }],
  [(reader) => reader.u32(), { data4: 0x06, ref4: 0x13, strx4: 0x28, addrx4: 0x2c }],
  [(reader) => reader.u32(), { strp: 0x0e, ref_addr: 0x10, sec_offset: 0x17, line_strp: 0x1f }],
  [(reader) => reader.u32(), { ref_sup4: 0x1c, strp_sup: 0x1d, ref_alt: 0x1f20, strp_alt: 0x1f21 }],
  [(reader) => reader.u64(), { addr: 0x01, data8: 0x07, ref8: 0x14, ref_sig8: 0x20 }],
  [(reader) => reader.unsigned(16), { data16: 0x1e }],
  [(reader) => reader.sleb(), { sdata: 0x0d }],
  [(reader) => reader.uleb(), { udata: 0x0f, ref_udata: 0x15 }],
  [(reader) => reader.uleb(), { strx: 0x1a, addrx: 0x1b, loclistx: 0x22, rnglistx: 0x23 }],
  [(reader) => reader.text(), { string: 0x08 }],
  [(reader) => reader.take(reader.u8()).size, { block1: 0x0a }],
  [(reader) => reader.take(reader.u16()).size, { block2: 0x03 }],
  [(reader) => reader.take(reader.u32()).size, { block4: 0x04 }],
  [(reader) => reader.take(reader.uleb()).size, { block: 0x09, exprloc: 0x18 }],
];
const READS = new Map(
  ENCODINGS.flatMap(([read, forms]) => Object.values(forms).map((form) => [form, read])),
);

export function readField(reader: Reader, form: number): Field {
  const read = READS.get(form);
  if (read === undefined) throw new RangeError(`the form ${form} is unknown`);
  return { form, value: read(reader) };
}

/** "" for a text that is elsewhere, such as in the file that `dwz` shares among programs. */
export function textOf(elf: Elf, { form, value }: Field): string {
  if (typeof value === "string") return value;
  if (form === FORM.strp) return elf.section(".debug_str").at(value).text();
  return form === FORM.line_strp ? elf.section(".debug_line_str").at(value).text() : "";
}
