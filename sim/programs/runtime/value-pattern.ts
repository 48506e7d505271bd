/** Matches a word in bytes that are read as Latin-1: as it is, in hex or UTF-16, decoded as base64, or encoded so at any alignment. */
export function patternOf(word: string): RegExp {
  const bytes = Buffer.from(word);
  // The last character of base64 also has bits of the next byte. Without it, words would match that differ in their last letter.
  const encoded = [0, 2, 3].flatMap((skipped, before) =>
    Array.from({ length: 16 }, (_, next) =>
      Buffer.concat([Buffer.alloc(before), bytes, Buffer.of(next << 4)])
        .toString("base64")
        .slice(skipped, Math.ceil(((before + bytes.length) * 4) / 3)),
    ),
  );
  const decoded = /^(?:[A-Za-z\d]{4}){2,}$/.test(word) ? [Buffer.from(word, "base64")] : [];
  const forms = [
    bytes,
    Buffer.from(word, "utf16le"),
    ...decoded,
    ...[bytes.toString("hex"), ...new Set(encoded)].map((form) => Buffer.from(form)),
  ];
  return new RegExp(forms.map((form) => form.toString("hex").replace(/../g, "\\x$&")).join("|"));
}
