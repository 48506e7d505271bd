import { StringDecoder } from "node:string_decoder";
import { readDocuments, YAML_MAX, yamlFinder } from "./documents.js";
import { Field, isObject, type Path } from "./field.js";
import { type Place, Problems, type Spot } from "./problems.js";

/** How far the items are indented, if a file that begins with these bytes is a list of Kubernetes as YAML in UTF-8; otherwise null. */
export function indentOfYamlList(start: Uint8Array): number | null {
  const text = new TextDecoder().decode(start.subarray(0, 1_000));
  const [, indent] =
    /^(?:---\s*\n)?(?:(?:apiVersion|kind): .*\r?\n)+items:\r?\n( *)- /.exec(text) ?? [];
  return indent?.length ?? null;
}

/** A piece of a file, and the number of its first line. */
interface Block {
  readonly text: string;
  readonly line: number;
}

const within = ({ line }: Block, place: Place): Place => ({
  ...place,
  line: place.line + line - 1,
});

type Details = Parameters<Problems["refuse"]> extends [Spot, ...infer Rest] ? Rest : never;

/** The problems of a block, with the lines of the whole file. */
class BlockProblems extends Problems {
  readonly #block: Block;

  constructor(block: Block, all: Problems) {
    super(all.file, all);
    this.#block = block;
  }

  override refuse(spot: Spot, ...rest: Details): void {
    super.refuse(() => within(this.#block, spot()), ...rest);
  }

  override warn(spot: Spot, ...rest: Details): void {
    super.warn(() => within(this.#block, spot()), ...rest);
  }
}

/**
 * Reads YAML lists of any size, and has only one of their `items` in memory at a time. So an alias must be in the item of its anchor.
 * Stops at the first mistake.
 *
 * @param visit - as for `streamObjects`
 */
export function streamYaml(
  parts: Iterable<Uint8Array>,
  indent: number,
  problems: Problems,
  visit: (object: Field, list: string) => void,
): void {
  const read = (block: Block): Field[] =>
    readDocuments(block.text, new BlockProblems(block, problems)) ?? [];
  /** The document without its items. */
  const rest: Block[] = [];
  /** The number of the next item; null outside of a list. */
  let next: number | null = null;
  /** Items without a kind, whose list may name it only at its end. */
  const unnamed: Field[] = [];
  const endDocument = (): void => {
    const line = rest[0]?.line ?? 1;
    const texts = rest.splice(0).map(({ text }) => text);
    for (const document of read({ line, text: texts.join("") })) {
      for (const item of unnamed.splice(0)) visit(item, document.get("kind").text() || "List");
      visit(document, "");
    }
  };
  for (const block of blocksOf(parts, indent)) {
    const { text } = block;
    if (next !== null && /^ *-\s/.test(text)) {
      // Its strings are slices, and any that is kept would keep its whole part of the file in memory.
      const value = structuredClone(read(block)[0]?.items()[0]?.value);
      const find = (path: Path): Place => within(block, yamlFinder(text)(0)([0, ...path]));
      const item = new Field({ problems, find, path: ["items", next++] }, value);
      if (isObject(value) && "kind" in value) visit(item, "List");
      else unnamed.push(item);
    } else {
      next = /^items:\s*$/m.test(text) ? 0 : null;
      if (text.startsWith("---")) endDocument();
      rest.push(block);
    }
    if (problems.errors.length > 0) return;
  }
  endDocument();
}

/** Cuts the text before each line that begins no further right than the items. No line within an item can begin there. */
function* blocksOf(parts: Iterable<Uint8Array>, indent: number): Generator<Block> {
  const decoder = new StringDecoder();
  const cut = new RegExp(`\\n(?= {0,${indent}}[^\\s#])`, "g");
  let [text, line] = ["", 1];
  for (const part of parts) {
    cut.lastIndex = Math.max(0, text.length - indent - 1);
    text += decoder.write(part);
    let start = 0;
    while (cut.test(text)) {
      const block = text.slice(start, cut.lastIndex);
      yield { text: line === 1 ? block.replace(/^\ufeff/, "") : block, line };
      for (let at = block.indexOf("\n"); at >= 0; at = block.indexOf("\n", at + 1)) line++;
      start += block.length;
    }
    text = text.slice(start);
    // Its reader refuses it.
    if (text.length > YAML_MAX) break;
  }
  yield { text: text + decoder.end(), line };
}
