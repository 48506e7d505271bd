const READ_BYTES = 4_096;
const GIST_MAX = 200;

const HTTP =
  /^(?:([A-Z]+ \S+) HTTP\/1\.[01]|HTTP\/1\.[01] (\d{3})[^\r]*)\r\n(?:[^\r]+\r\n)*(?:\r\n)?/;
const CHUNK_MARKS = /^[\da-f]+\r\n|\r\n(?:0\r\n\r\n)?$/g;
const RESP_LENGTHS = /[*$]\d+\r\n/g;

/** A message on one line, without the framing of HTTP and Redis. Headers are left out, because they hold tokens. */
export function gistOf(bytes: Buffer, mask: (text: string) => string): string {
  const text = mask(bytes.toString("utf8", 0, READ_BYTES));
  const [head = "", request, status] = HTTP.exec(text) ?? [];
  const body = text
    .slice(head.length)
    .replace(/^[*$]\d/.test(text) ? RESP_LENGTHS : CHUNK_MARKS, "");
  const line = `${request ?? status ?? ""} ${body}`
    .replace(/\s+/g, " ")
    .replace(/[\p{C}\ufffd]+/gu, "·")
    .trim();
  return line.length > GIST_MAX ? `${line.slice(0, GIST_MAX - 1)}…` : line;
}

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
