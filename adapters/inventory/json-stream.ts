import { type JsonPiece, type JsonSink, JsonSplitter } from "../files/input/index.js";
import { Field, isObject, type Path } from "./field.js";
import { offsetOf } from "./json.js";
import { findJsonMistake } from "./json-mistake.js";
import { type Place, type Problems, placeOf } from "./problems.js";

/** Whether a file that begins with these bytes is JSON of Kubernetes in UTF-8, which `streamObjects` reads. */
export function isStreamed(start: Uint8Array): boolean {
  const text = new TextDecoder().decode(start.subarray(0, 1_000));
  return /^\s*\{\s*"(?:apiVersion|items|kind)"\s*:\s*(?:"[\w./]+"|\[\s*\{)/.test(text);
}

/**
 * Reads JSON documents of any size, and has only a few of their `items` in memory at a time. Stops at the first mistake.
 *
 * @param visit - gets each item with the `kind` of its list, and then each document, less its items, with ""
 */
export function streamObjects(
  parts: Iterable<Uint8Array>,
  problems: Problems,
  visit: (object: Field, list: string) => void,
): void {
  const objects = new Objects(problems, visit);
  const splitter = new JsonSplitter(objects);
  for (const part of parts) {
    splitter.read(part);
    if (objects.isDone || problems.isFull) return;
  }
  splitter.end();
}

/** The place of a character in a text that begins at `start`. */
function placeIn(text: string, start: Place, offset: number): Place {
  const { column, line } = placeOf(text, offset)();
  return { line: start.line + line - 1, column: column + (line > 1 ? 0 : start.column - 1) };
}

class Objects implements JsonSink {
  isDone = false;
  #items = 0;
  /** Items without a kind, of a list that names its own only at the end. */
  readonly #unnamed: Field[] = [];

  constructor(
    private readonly problems: Problems,
    private readonly visit: (object: Field, list: string) => void,
  ) {}

  item(piece: JsonPiece, kind: string): void {
    const object = this.#fieldOf(piece, ["items", this.#items++]);
    if (object === null) return;
    if (kind !== "" || (isObject(object.value) && "kind" in object.value))
      this.visit(object, kind || "List");
    else this.#unnamed.push(object);
  }

  document(piece: JsonPiece): void {
    const object = this.#fieldOf(piece, []);
    if (object === null) return;
    for (const item of this.#unnamed.splice(0))
      this.visit(item, object.get("kind").text() || "List");
    this.visit(object, "");
    this.#items = 0;
  }

  mistake(place: Place, found: string, expected: string): void {
    const advice = "Save the output of the command again, without changes.";
    this.problems.refuse(() => place, "E_INVENTORY_FORMAT", found, expected, advice);
    this.isDone = true;
  }

  #fieldOf(piece: JsonPiece, path: Path): Field | null {
    const { text, value } = piece;
    const find = (within: Path): Place => placeIn(text, piece, offsetOf(text, 0, within));
    if (value !== undefined) return new Field({ problems: this.problems, find, path }, value);
    const { expected, found, offset } = findJsonMistake(text);
    this.mistake(placeIn(text, piece, path.length === 0 ? 0 : offset), found, expected);
    return null;
  }
}
