import { replacePasswords } from "../../../core/view/index.js";

const MASK = "[secret]";

/** Replaces passwords, tokens and keys in a text. */
export const withoutSecrets = (text: string): string => replacePasswords(text, () => MASK);

const ENV_KEY = /^[\s-]*(?="?[eE]nv"?: ?\[?\s*$)/;
const VALUE_KEY = /^([\s-]*)"?[vV]alue"?: ?/;

/** A variable in JSON on one line, and in such JSON inside a string, as in the annotation of `kubectl apply`. */
const INLINE_VALUES: readonly RegExp[] = [
  /("name": ?"[^"]{1,256}", ?"value": ?").*?(?=(?<!\\)"\s?\}|$)/g,
  /(\\"name\\":\\"[^"]{1,256}",\\"value\\":\\").*?(?=(?<!\\)\\"\}|$)/g,
];

/**
 * Returns a function that masks each `value` in the `env` of a container, in JSON or YAML. A variable's name does not tell whether it is secret.
 * Give it all lines of one file in order, because only the indentation shows what a line belongs to.
 */
export function environmentMask(): (line: string) => string {
  let envColumn: number | undefined;
  let valueColumn: number | undefined;
  return (line) => {
    const column = line.search(/\S/);
    if (column < 0) return line;
    if (valueColumn !== undefined && column > valueColumn) return line.slice(0, column) + MASK;
    // YAML may put the dashes of a list directly below its key.
    const isInside = envColumn !== undefined && column + Number(line[column] === "-") > envColumn;
    if (!isInside) envColumn = ENV_KEY.exec(line)?.[0].length;
    const value = isInside ? VALUE_KEY.exec(line) : null;
    valueColumn = value?.[1]?.length;
    if (value !== null) return value[0] + MASK;
    if (!isInside && !line.includes('"env')) return line;
    return INLINE_VALUES.reduce((text, inline) => text.replace(inline, `$1${MASK}`), line);
  };
}

/** Returns plain data with each of its texts changed. What is nested more deeply than any fact becomes null. */
export function mapTexts<Value>(
  value: Value,
  change: (text: string, key: string) => string,
  key = "",
  depth = 0,
): Value {
  if (typeof value === "string") return change(value, key) as Value;
  if (typeof value !== "object" || value === null) return value;
  if (depth > 8) return null as Value;
  if (Array.isArray(value))
    return value.map((item: unknown) => mapTexts(item, change, key, depth + 1)) as Value;
  const entries = Object.entries(value).map(([name, item]) => [
    name,
    mapTexts(item, change, name, depth + 1),
  ]);
  return Object.fromEntries(entries) as Value;
}
