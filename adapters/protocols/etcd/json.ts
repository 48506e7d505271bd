import { type GoJson, readGoJson, toBytes } from "../../../core/text/go/index.js";
import { isZero, type TypeJson, typeNamed } from "../../clients/etcd/index.js";
import { isWire, type Wire } from "../../clients/etcd-wire/index.js";
import type { EtcdLine } from "./port.js";

/**
 * Converts a message to JSON as etcd's gateway does: names as in the proto, 64-bit integers as strings, bytes in
 * base64, enumerations by name, zero values omitted.
 *
 * @param type - full name of the message, such as `etcdserverpb.RangeResponse`
 */
export function toJson(message: Wire, type: string): Record<string, unknown> {
  const out: Record<string, unknown> = {};
  const shape = shapeOf(type);
  const choices = new Set(Object.values(shape.oneofs ?? {}).flatMap(({ oneof }) => oneof));
  for (const [name, field] of Object.entries(shape.fields)) {
    const value = message[name];
    if (value === undefined || value === null) continue;
    if (field.rule === "repeated") {
      if (!Array.isArray(value) || value.length === 0) continue;
      out[name] = value.map((one) => valueToJson(one, field.type, shape.home));
    } else if (choices.has(name) || !isZero(value, field.type, shape.home)) {
      out[name] = valueToJson(value, field.type, shape.home);
    }
  }
  return out;
}

/** An invalid request body, with the error text of etcd's gateway. */
export class JsonProblem extends Error {}

/**
 * Converts JSON to a message as the gateway of a release does: with the rules of jsonpb in etcd 3.4, and of protojson in
 * 3.6. Unknown fields are ignored. Throws a `JsonProblem`.
 */
export function fromJson(
  json: GoJson,
  type: string,
  line: EtcdLine = "3.4",
): Record<string, unknown> {
  const isOld = line === "3.4";
  if (json.type === "null" && isOld) return {};
  if (json.type !== "object") {
    throw new JsonProblem(
      isOld
        ? `json: cannot unmarshal ${json.type} into Go value of type map[string]json.RawMessage`
        : `proto: syntax error: unexpected token ${shown(json)}`,
    );
  }
  const given = new Map<string, GoJson>();
  const shape = shapeOf(type);
  for (const [key, value] of json.entries) {
    if (!isOld && given.has(key)) throw new JsonProblem(`proto: duplicate field "${key}"`);
    given.set(key, value);
  }
  const out: Record<string, unknown> = {};
  for (const [name, field] of Object.entries(shape.fields)) {
    const value = given.get(name) ?? given.get(camelCase(name));
    if (value === undefined || value.type === "null") continue;
    const reader = new ValueReader(camelCase(name), field.type, shape.home, line);
    if (field.rule !== "repeated") {
      const read = reader.read(value);
      if (read !== undefined) out[name] = read;
    } else if (value.type === "array") {
      out[name] = value.items.map((item) => reader.read(item)).filter((item) => item !== undefined);
    } else if (isOld) {
      throw new JsonProblem(
        `json: cannot unmarshal ${value.type} into Go value of type []json.RawMessage`,
      );
    } else throw new JsonProblem(`proto: syntax error: unexpected token ${shown(value)}`);
  }
  return out;
}

/**
 * Parses the first JSON value of a text, as Go's decoder does. Throws a `JsonProblem` with its error text.
 *
 * @param bytes - one character per byte
 */
export function parseJson(bytes: string): GoJson {
  const read = readGoJson(bytes);
  if (read.ok) return read.value;
  throw new JsonProblem(read.error);
}

type MessageShape = Extract<TypeJson, { readonly fields: unknown }> & { readonly home: string };

function shapeOf(type: string): MessageShape {
  const shape = typeNamed(type, "");
  if (shape === null || !("fields" in shape)) throw new Error(`no message ${type}`);
  return shape;
}

/** Names and numbers of an enumeration; null for another type. */
function enumNames(type: string, home: string): Readonly<Record<string, number>> | null {
  const shape = typeNamed(type, home);
  return shape !== null && "values" in shape ? shape.values : null;
}

function valueToJson(value: unknown, type: string, home: string): unknown {
  if (value instanceof Uint8Array) return Buffer.from(value).toString("base64");
  if (isWire(value)) return toJson(value, full(type, home));
  return value;
}

/** Full name of a type; one without a package belongs to `home`. */
function full(type: string, home: string): string {
  return type.includes(".") ? type : `${home}.${type}`;
}

const INTEGERS = new Set(["int64", "uint64", "int32", "uint32"]);

/** Reads values of one field. */
class ValueReader {
  constructor(
    readonly name: string,
    readonly type: string,
    readonly home: string,
    readonly line: EtcdLine,
  ) {}

  /** Undefined for an unknown name of an enumeration, which protojson ignores. */
  read(json: GoJson): unknown {
    const isOld = this.line === "3.4";
    if (INTEGERS.has(this.type)) return isOld ? this.#oldInteger(json) : this.#integer(json);
    if (this.type === "bool") return json.type === "bool" ? json.value : this.#refuse(json);
    if (this.type === "string") return json.type === "string" ? json.value : this.#refuse(json);
    if (this.type === "bytes") return this.#bytes(json);
    const names = enumNames(this.type, this.home);
    if (names === null) return fromJson(json, full(this.type, this.home), this.line);
    const known = Object.keys(names).find((name) =>
      json.type === "string" ? name === json.value : String(names[name]) === textOf(json),
    );
    if (known !== undefined) return known;
    // Decoded messages hold an enumeration's name, or its number if it has no name.
    if (json.type === "number" && /^-?\d{1,9}$/.test(json.text)) return Number(json.text);
    if (json.type === "string" && !isOld) return undefined;
    if (!isOld) return this.#refuse(json);
    throw new JsonProblem(`unknown value ${shown(json)} for enum ${full(this.type, this.home)}`);
  }

  /** jsonpb: the text of a string is parsed as JSON. */
  #oldInteger(json: GoJson): string {
    const value = json.type === "string" ? parseJson(toBytes(json.value)) : json;
    const text = textOf(value);
    if (/^-?\d{1,20}$/.test(text) && fits(BigInt(text), this.type)) return String(BigInt(text));
    const kind = value.type === "number" ? `number ${text}` : value.type;
    throw new JsonProblem(`json: cannot unmarshal ${kind} into Go value of type ${this.type}`);
  }

  /** protojson: a whole number, also as `1e2` or `1.0`. */
  #integer(json: GoJson): string {
    const text = textOf(json);
    const [, sign = "", whole = "", fraction = "", exponent = "0"] =
      /^(-?)(\d+)(?:\.(\d+))?(?:[eE]([+-]?\d{1,2}))?$/.exec(text) ?? [];
    const digits = `${whole}${fraction}`;
    const shift = Number(exponent) - fraction.length;
    const kept = shift >= 0 ? `${digits}${"0".repeat(shift)}` : digits.slice(0, shift) || "0";
    const isWhole = shift >= 0 || /^0*$/.test(digits.slice(shift));
    if (whole === "" || !isWhole || kept.length > 120) return this.#refuse(json);
    const value = BigInt(`${sign}${kept}`);
    return fits(value, this.type) ? String(value) : this.#refuse(json);
  }

  #bytes(json: GoJson): Buffer {
    if (json.type !== "string") {
      return this.line === "3.4" ? this.#refuse(json, "[]uint8") : this.#refuse(json);
    }
    const text = json.value.replace(/[\r\n]/g, "");
    if (this.line !== "3.4") {
      // With or without padding, and in either alphabet.
      if (/^[\w+/-]*={0,2}$/.test(text) && text.replace(/=+$/, "").length % 4 !== 1) {
        return Buffer.from(text, "base64");
      }
      return this.#refuse(json);
    }
    const wrong = /[^A-Za-z0-9+/=]|=[^=]/.exec(text)?.index;
    if (wrong === undefined && text.length % 4 === 0) return Buffer.from(text, "base64");
    const at = wrong ?? text.length - (text.length % 4);
    throw new JsonProblem(`illegal base64 data at input byte ${at}`);
  }

  #refuse(json: GoJson, goType = this.type): never {
    throw new JsonProblem(
      this.line === "3.4"
        ? `json: cannot unmarshal ${json.type} into Go value of type ${goType}`
        : `proto: invalid value for ${this.type} field ${this.name}: ${shown(json)}`,
    );
  }
}

/** The text of a number or string; "" for any other value. */
function textOf(json: GoJson): string {
  if (json.type === "number") return json.text;
  return json.type === "string" ? json.value : "";
}

/** A value as Go's error messages quote it. */
function shown(json: GoJson): string {
  switch (json.type) {
    case "string":
      return JSON.stringify(json.value);
    case "number":
      return json.text;
    case "bool":
      return String(json.value);
    case "null":
      return "null";
    default:
      return json.type === "array" ? "[" : "{";
  }
}

function fits(value: bigint, type: string): boolean {
  const bits = type.endsWith("64") ? 64 : 32;
  const kept = type.startsWith("u") ? BigInt.asUintN(bits, value) : BigInt.asIntN(bits, value);
  return kept === value;
}

function camelCase(name: string): string {
  return name.replace(/_([a-z])/g, (_, letter: string) => letter.toUpperCase());
}
