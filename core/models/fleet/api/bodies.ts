import {
  type ByteText,
  GoDecoder,
  type GoJson,
  namesField,
  readGoJson,
  toBytes,
} from "../../../text/go/index.js";
import type { UnitOption } from "../unit/index.js";

/** The body of a unit PUT as fleet's server decodes it. */
export interface UnitBody {
  readonly name: string;
  readonly desiredState: string;
  /** Null where the client sent `null`, which makes the server panic. */
  readonly options: readonly (UnitOption | null)[];
}

/** One operation of a PATCH request for machines. */
export interface MetadataOperation {
  readonly op: string;
  readonly path: string;
  readonly value: string;
}

/** A decoded body, or an error in Go's words. */
export type BodyRead<Body> =
  { readonly ok: true; readonly body: Body } | { readonly ok: false; readonly error: string };

/** Decodes a unit as Go does. Errors use Go's wording. */
export function readUnitBody(bytes: ByteText): BodyRead<UnitBody> {
  return decode(bytes, (json, decoder) => {
    const unit = { name: "", desiredState: "", currentState: "", machineID: "" };
    let options: (OptionFields | null)[] = [];
    decoder.struct(json, "schema.Unit", [], (key, value) => {
      const field = TEXT_FIELDS.find((name) => namesField(key, name));
      if (field !== undefined) {
        unit[field] = decoder.text(value, unit[field], `Unit.${field}`);
      } else if (namesField(key, "options")) options = readOptions(decoder, value, options);
    });
    return {
      name: unit.name,
      desiredState: unit.desiredState,
      options: options.map((option) => (option === null ? null : unitOption(option))),
    };
  });
}

const TEXT_FIELDS = ["name", "desiredState", "currentState", "machineID"] as const;

interface OptionFields {
  name: string;
  section: string;
  value: string;
}

const OPTION_FIELDS = ["name", "section", "value"] as const;

/**
 * Decodes options. If the key is repeated, fields missing in the later one keep their value, as in
 * Go.
 */
function readOptions(
  decoder: GoDecoder,
  json: GoJson,
  before: (OptionFields | null)[],
): (OptionFields | null)[] {
  if (json.type === "null") return [];
  if (json.type !== "array") {
    decoder.mismatch(json, "[]*schema.UnitOption", "Unit.options");
    return before;
  }
  return json.items.map((item, index) => {
    if (item.type === "null") return null;
    const option = before[index] ?? { name: "", section: "", value: "" };
    decoder.struct(item, "schema.UnitOption", ["Unit.options"], (key, value) => {
      const field = OPTION_FIELDS.find((name) => namesField(key, name));
      if (field === undefined) return;
      option[field] = decoder.text(value, option[field], `UnitOption.options.${field}`);
    });
    return option;
  });
}

function unitOption({ name, section, value }: OptionFields): UnitOption {
  return { section: toBytes(section), name: toBytes(name), value: toBytes(value) };
}

/** Decodes the operations of a PATCH as Go does. Errors use Go's wording. */
export function readMetadataOperations(bytes: ByteText): BodyRead<readonly MetadataOperation[]> {
  return decode(bytes, (json, decoder) => {
    if (json.type === "null") return [];
    if (json.type !== "array") {
      decoder.mismatch(json, "[]api.machineMetadataOp", null);
      return [];
    }
    return json.items.map((item) => readOperation(decoder, item));
  });
}

function readOperation(decoder: GoDecoder, json: GoJson): MetadataOperation {
  const operation = { op: "", path: "", value: "" };
  decoder.struct(json, "api.machineMetadataOp", [], (key, value) => {
    if (namesField(key, "op")) {
      operation.op = decoder.text(value, operation.op, "machineMetadataOp.op");
    } else if (namesField(key, "path")) {
      operation.path = decoder.text(value, operation.path, "machineMetadataOp.path");
    } else if (namesField(key, "value")) {
      decoder.struct(value, VALUE_TYPE, ["machineMetadataOp.Value"], (inner, text) => {
        if (!namesField(inner, "value")) return;
        operation.value = decoder.text(text, operation.value, ".Value.value");
      });
    }
  });
  return operation;
}

/** Go's name for the anonymous type of an operation's value. */
const VALUE_TYPE = 'struct { Value string "json:\\"value\\"" }';

function decode<Body>(
  bytes: ByteText,
  read: (json: GoJson, decoder: GoDecoder) => Body,
): BodyRead<Body> {
  const json = readGoJson(bytes);
  if (!json.ok) return json;
  const decoder = new GoDecoder();
  const body = read(json.value, decoder);
  return decoder.error === null ? { ok: true, body } : { ok: false, error: decoder.error };
}
