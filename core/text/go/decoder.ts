import type { GoJson } from "./json.js";

const UINT64_MAX = (1n << 64n) - 1n;

/**
 * Decodes parsed JSON into the fields of Go structs. As in Go, decoding continues after a value of
 * the wrong type, and the first one is the error.
 */
export class GoDecoder {
  /** In Go's words. */
  error: string | null = null;

  /** @param field - path of the value, such as `Unit.name`; null at the top level */
  mismatch(json: GoJson, type: string, field: string | null): void {
    const into = field === null ? "value" : `struct field ${field}`;
    const found = json.type === "number" && type === "uint64" ? `number ${json.text}` : json.type;
    this.error ??= `json: cannot unmarshal ${found} into Go ${into} of type ${type}`;
  }

  text(json: GoJson, before: string, field: string): string {
    if (json.type === "string") return json.value;
    if (json.type !== "null") this.mismatch(json, "string", field);
    return before;
  }

  uint64(json: GoJson, before: bigint, field: string): bigint {
    if (json.type === "number" && /^[0-9]+$/.test(json.text) && BigInt(json.text) <= UINT64_MAX) {
      return BigInt(json.text);
    }
    if (json.type !== "null") this.mismatch(json, "uint64", field);
    return before;
  }

  /** In a repeated list, null keeps the text that the earlier list has in its place. */
  texts(json: GoJson, before: readonly string[] | null, field: string): readonly string[] | null {
    if (json.type === "null") return null;
    if (json.type === "array") {
      return json.items.map((item, i) => this.text(item, before?.[i] ?? "", field));
    }
    this.mismatch(json, "[]string", field);
    return before;
  }

  struct(
    json: GoJson,
    type: string,
    [field]: readonly string[],
    entry: (key: string, value: GoJson) => void,
  ): void {
    if (json.type === "object") for (const [key, value] of json.entries) entry(key, value);
    else if (json.type !== "null") this.mismatch(json, type, field ?? null);
  }
}
