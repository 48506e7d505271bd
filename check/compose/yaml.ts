/** YAML as Compose reads it. Its library is go-yaml, whose numbers and dates are those of YAML 1.1: see `resolve.go` there. */
import { isScalar, type Node } from "yaml";
import type { SourceDocument } from "../../sim/scenario/index.js";

/** Stands for a value with the tag `!reset`, which removes its key. */
const RESET = Symbol("reset");

/** In these maps a key is a name, even if it begins with `x-`. */
const OF_NAMES: readonly unknown[] = [
  "services",
  "environment",
  "depends_on",
  "volumes",
  "secrets",
  "configs",
];

const INTEGER = /^([-+]?)(0x[\da-f]+|0o[0-7]+|0b[01]+|0[0-7]*|[1-9]\d*)$/i;
const FLOAT = /^[-+]?(?:\.\d+|\d+(?:\.\d*)?)(?:e[-+]?\d+)?$/i;
const TIME =
  /^(\d{4})-(\d\d?)-(\d\d?)(?:([Tt ])(\d\d?):(\d\d?):(\d\d?)(\.\d{1,9})?(Z|[-+]\d\d:\d\d)?)?$/;

/** Null beyond 64 bits. */
function integerText(digits: string): string | null {
  const [, sign, whole] = INTEGER.exec(digits) ?? [];
  if (whole === undefined || digits === "-0") return null;
  const size = BigInt(whole.replace(/^0(?=\d)/, "0o"));
  if (sign === "-") return size <= 2n ** 63n ? String(-size) : null;
  return size < 2n ** 64n ? String(size) : null;
}

/** As Go prints a float64. */
function floatText(digits: string): string | null {
  const value = Number(digits);
  if (!FLOAT.test(digits) || !Number.isFinite(value)) return null;
  if (Object.is(value, -0)) return "-0";
  const exponent = Number(value.toExponential().split("e")[1]);
  return exponent < -4 || exponent >= 6
    ? value.toExponential().replace(/(?<=e[-+])\d$/, "0$&")
    : String(value);
}

/** As Go prints a time. So the unquoted version 2023-05-15 reaches a container as `2023-05-15 00:00:00 +0000 UTC`. */
function timeText(source: string): string | null {
  const [, year, month, day, separator, hour, minute, second, fraction = "", zone] =
    TIME.exec(source) ?? [];
  if (year === undefined || /t/i.test(separator ?? "") !== (zone !== undefined)) return null;
  const two = (part = "0"): string => part.padStart(2, "0");
  const date = [year, two(month), two(day)].join("-");
  const time = [hour, minute, second].map(two).join(":");
  if (new Date(`${date}T${time}Z`).toJSON() !== `${date}T${time}.000Z`) return null;
  const offset = zone === undefined || zone === "Z" ? "+0000" : zone.replace(":", "");
  const name = offset === "+0000" ? "UTC" : offset;
  return `${date} ${time}${fraction.replace(/\.?0*$/, "")} ${offset} ${name}`;
}

function dialect(node: Node): unknown {
  if (node.tag === "!reset") return RESET;
  if (!isScalar(node) || node.type !== "PLAIN" || node.tag !== undefined) return undefined;
  const { source = "" } = node;
  if (!/^[-+]?\.?\d/.test(source)) return undefined;
  const digits = source.replaceAll("_", "");
  return timeText(source) ?? integerText(digits) ?? floatText(digits) ?? source;
}

/** Applies YAML's merge key, drops extensions, and turns scalars into texts. */
function plain(value: unknown, parent?: string): unknown {
  if (value === null || value === RESET) return null;
  if (typeof value !== "object") return String(value);
  if (Array.isArray(value))
    return value.filter((item) => item !== RESET).map((item) => plain(item));
  const { "<<": bases = [], ...own } = value as Record<string, unknown>;
  return Object.fromEntries([
    ...[bases]
      .flat()
      .reverse()
      .flatMap((base) => Object.entries(plain(base, parent) ?? {})),
    ...Object.entries(own)
      .filter(
        ([key, item]) => item !== RESET && (!key.startsWith("x-") || OF_NAMES.includes(parent)),
      )
      .map(([key, item]) => [key, plain(item, key)]),
  ]);
}

/** The maps, lists and texts of a file, before interpolation. Undefined if it is no YAML, which the document then reports. */
export function contentOf(source: SourceDocument): unknown {
  const values = source.values(dialect);
  return values === undefined ? undefined : plain(values);
}
