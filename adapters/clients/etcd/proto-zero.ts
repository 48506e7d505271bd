import { isWire, type Wire } from "../etcd-wire/index.js";
import { typeNamed } from "./proto.js";

/** A field of a message, with what is needed to encode it. */
interface Field {
  readonly name: string;
  readonly type: string;
  readonly home: string;
  readonly isRepeated: boolean;
  /** True for the zero value of the field; never for a member of a oneof, which is sent even if it is zero. */
  readonly isZero: (value: unknown) => boolean;
}

const fieldsOf = new Map<string, readonly Field[]>();

/**
 * Removes zero values from a message, because proto3 does not send them; protobufjs encodes every field that is set.
 * Messages within the message are kept, also empty ones.
 *
 * @param type - full name of the message, such as `etcdserverpb.RangeResponse`
 */
export function withoutZeros(message: Wire, type: string): Wire {
  const kept: Record<string, unknown> = {};
  for (const field of fields(type)) {
    const value = message[field.name];
    if (value === undefined || value === null) continue;
    if (field.isRepeated && Array.isArray(value)) {
      if (value.length > 0) kept[field.name] = value.map((item) => inner(item, field));
    } else if (!field.isZero(value)) {
      kept[field.name] = inner(value, field);
    }
  }
  return kept;
}

/** True if a value is the zero value of its type. A message is never zero. */
export function isZero(value: unknown, type: string, home: string): boolean {
  return zeroTest(type, home)(value);
}

function zeroTest(type: string, home: string): (value: unknown) => boolean {
  if (type === "string") return (value) => value === "";
  if (type === "bytes") return (value) => value instanceof Uint8Array && value.length === 0;
  const shape = typeNamed(type, home);
  if (shape === null) return (value) => value === "0" || value === 0 || value === false;
  if (!("values" in shape)) return () => false;
  return (value) => value === 0 || (typeof value === "string" && shape.values[value] === 0);
}

function inner(value: unknown, { type, home }: Field): unknown {
  if (!isWire(value)) return value;
  return withoutZeros(value, type.includes(".") ? type : `${home}.${type}`);
}

function fields(type: string): readonly Field[] {
  const known = fieldsOf.get(type);
  if (known !== undefined) return known;
  const shape = typeNamed(type, "");
  if (shape === null || !("fields" in shape)) throw new Error(`no message ${type}`);
  const choices = new Set(Object.values(shape.oneofs ?? {}).flatMap(({ oneof }) => oneof));
  const found = Object.entries(shape.fields).map(([name, field]) => ({
    name,
    type: field.type,
    home: shape.home,
    isRepeated: field.rule === "repeated",
    isZero: choices.has(name) ? () => false : zeroTest(field.type, shape.home),
  }));
  fieldsOf.set(type, found);
  return found;
}
