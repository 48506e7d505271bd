import { ContinuedSecrets, MASK, replaceSpans } from "../../../sim/secrets/index.js";
import { readPrefix } from "./containers/index.js";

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

/** Returns a function that masks a value whose name is on an earlier line. Give it the lines of one file in order, with their prefixes. */
export function continuationMask(): (line: string) => string {
  const continued = new ContinuedSecrets();
  return (line) => {
    const { text = line, pid = "", program = "" } = readPrefix(line) ?? {};
    const spans = continued.find(text, pid || program);
    if (spans.length === 0) return line;
    const masked = replaceSpans(text, spans, () => MASK);
    // A collector that writes JSON has escaped the message.
    const escaped = (message: string): string => JSON.stringify(message).slice(1, -1);
    const write = line.includes(text) ? String : escaped;
    return line.includes(write(text)) ? line.replace(write(text), () => write(masked)) : masked;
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
