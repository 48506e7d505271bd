/** The start of `pcHeader` in Go's runtime/symtab.go, since Go 1.20: its magic number, and the sizes of WebAssembly. */
const HEADER = Buffer.from([0xf1, 0xff, 0xff, 0xff, 0, 0, 1, 8]);

/** Offsets in `pcHeader`, and in `_func` of runtime/runtime2.go. */
const TABLE = { count: 8, names: 32, units: 40, files: 48, values: 56, functions: 64 } as const;
const FUNCTION = { name: 4, file: 20, unit: 32, line: 36 } as const;

/**
 * Where each function of a program begins, by its name in WebAssembly. A profile has only these names, and a program that spins
 * cannot be asked for its stack.
 *
 * @param image - the program's first memory
 */
export function functionLines(image: Buffer): Map<string, string> {
  const lines = new Map<string, string>();
  const header = image.indexOf(HEADER);
  if (header < 0) return lines;
  const word = (at: number): number => image.readUInt32LE(at);
  const part = (name: keyof typeof TABLE): number => header + word(header + TABLE[name]);
  const text = (at: number): string => image.toString("utf8", at, image.indexOf(0, at));
  const varint = (at: number): number =>
    (word(at) & 0x7f) + (word(at) & 0x80 ? 128 * varint(at + 1) : 0);
  for (let i = 0; i < word(header + TABLE.count); i++) {
    const entry = part("functions") + word(part("functions") + 8 * i + 4);
    if (word(entry + FUNCTION.file) === 0) continue;
    // The first value of such a table is a zigzag difference from -1.
    const number = (varint(part("values") + word(entry + FUNCTION.file)) >> 1) - 1;
    const file = text(
      part("files") + word(part("units") + 4 * (word(entry + FUNCTION.unit) + number)),
    );
    const name = text(part("names") + word(entry + FUNCTION.name)).replace(/[^\w.]/g, "_");
    lines.set(name, `${file}:${word(entry + FUNCTION.line)}`);
  }
  return lines;
}
