import { Writable } from "node:stream";
import { StringDecoder } from "node:string_decoder";
import { printable } from "../../core/view/index.js";

/** Makes a text from a server or a client safe to print. Lines and tabs stay, other control characters become `·`. */
export function printableLines(text: string): string {
  return text.replace(/[^\n\t]+/g, printable);
}

/** Makes JSON safe to print without changing its value. `JSON.stringify` escapes only the control characters below 32. */
export function printableJson(json: string): string {
  return json.replace(/[\u007f-\u{10ffff}]/gu, (character) =>
    printable(character) === character ? character : character.split("").map(escaped).join(""),
  );
}

const escaped = (unit: string): string => `\\u${unit.charCodeAt(0).toString(16).padStart(4, "0")}`;

/** Colours and the line ends of a remote terminal. */
// biome-ignore lint/suspicious/noControlCharactersInRegex: a colour begins with ESC
const DECORATION = /\x1b\[[\d;:]*m|\r(?=\n)/g;

/** A stream for the output of a remote program, which passes it on as {@link printableLines} does. */
export function printableStream(to: NodeJS.WritableStream): Writable {
  const decoder = new StringDecoder("utf8");
  return new Writable({
    write(chunk: Buffer, _encoding, done) {
      to.write(printableLines(decoder.write(chunk).replace(DECORATION, "")));
      done();
    },
  });
}
