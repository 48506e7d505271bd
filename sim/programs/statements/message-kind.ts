/** Names a message of a protocol that has no decoder, by the word that such messages usually begin with or are tagged by. */

/** A tag is near the start, and a search through a large message would cost more than sending it. */
const READ_BYTES = 256;

const WORD = String.raw`([A-Za-z][\w.:/-]{0,31})`;

/** In the order in which they are tried. */
const NAMES: readonly RegExp[] = [
  new RegExp(`"(?:kind|type|tag|t|op|cmd|command|method|event|action)" ?: ?"${WORD}"`),
  // A list that begins with its tag, also after the digits of Socket.IO.
  new RegExp(String.raw`^\d*\[ ?"${WORD}"`),
  // The first field, also after a length.
  new RegExp(String.raw`^.{0,4}\{ ?"${WORD}"`, "s"),
  // A word in lower case that is alone on its line may be a password.
  /^([A-Z]{2,16}(?=\s|$)|[a-z]{2,16}(?= ))/,
];

/** The start of the payload of a frame of WebSocket (RFC 6455, section 5.2), which a client masks. */
export function payloadOfFrame(frame: Buffer): Buffer {
  const second = frame[1] ?? 0;
  const keyAt = 2 + ({ 126: 2, 127: 8 }[second & 127] ?? 0);
  if (second < 128) return frame.subarray(keyAt);
  const masked = frame.subarray(keyAt + 4, keyAt + 4 + READ_BYTES);
  return Buffer.from(masked.map((byte, i) => byte ^ (frame[keyAt + (i % 4)] ?? 0)));
}

/** Such as `append` for `{"type":"append",…}`, or `PUB` for a line that begins so. `data` if it has no such word. */
export function kindOfMessage(bytes: Buffer): string {
  const text = bytes.toString("latin1", 0, READ_BYTES);
  for (const pattern of NAMES) {
    const word = pattern.exec(text)?.[1];
    if (word !== undefined) return word;
  }
  return "data";
}
