import * as z from "zod";
import { NAMES } from "../yaml/changes.js";
import { scenarioSchema } from "./schema.js";

/**
 * The JSON Schema (draft 7) of scenario files, for completion and errors in editors. It checks the
 * form of a file; names, which `parseScenario` resolves, remain free text.
 */
export function scenarioJsonSchema(): Record<string, unknown> {
  return {
    ...withVariants(convert(scenarioSchema)),
    title: "Orrery scenario",
    description: "A simulated cluster, what happens to it, and what it must show",
  };
}

type Json = Record<string, unknown>;

/** Describes the keys of variants like those of a scenario, of which a variant has the parts that it changes. */
function withVariants(schema: Json): Json {
  const properties = schema.properties as Record<string, Json>;
  const { counterfactual, variants } = properties;
  const variant = variants?.additionalProperties as Json;
  const keys = Object.keys(variant.properties as Json);
  const shared: Json = {};
  const changes = keys.map((key) => {
    if (key === "about" || key === "expect") return [key, (variant.properties as Json)[key]];
    const change = optional(properties[key], key in NAMES);
    if (change !== properties[key] || !("type" in change)) return [key, change];
    shared[key] = change;
    const { description } = change;
    return [key, { description, allOf: [{ $ref: `#/definitions/${key}` }] }];
  });
  const definitions = {
    ...(schema.definitions as Json),
    ...shared,
    variant: { ...variant, properties: Object.fromEntries(changes) },
  };
  const references = Object.entries(shared).map(([key, each]) => {
    const { description } = each as Json;
    return [key, { description, allOf: [{ $ref: `#/definitions/${key}` }] }];
  });
  const $ref = "#/definitions/variant";
  return {
    ...schema,
    properties: {
      ...properties,
      ...Object.fromEntries(references),
      counterfactual: { description: counterfactual?.description, allOf: [{ $ref }] },
      variants: { ...variants, additionalProperties: { $ref } },
    },
    definitions,
  };
}

/** Returns the schema of a part that a variant changes: maps, and lists of things with names, need not be complete. */
function optional(schema: Json | undefined, isNamed: boolean): Json {
  if (schema === undefined) return {};
  const { required: _, default: __, properties, items, ...rest } = schema;
  if (schema.type === "array") {
    return isNamed ? { ...rest, items: optional(items as Json, false) } : schema;
  }
  if (properties === undefined) return schema;
  const fields = Object.entries(properties as Record<string, Json>).map(([key, each]) => [
    key,
    optional(each, false),
  ]);
  return { ...rest, properties: Object.fromEntries(fields) };
}

function convert(schema: z.core.$ZodType): Record<string, unknown> {
  return z.toJSONSchema(schema, {
    target: "draft-7",
    io: "input",
    unrepresentable: "any",
    override: ({ zodSchema, jsonSchema }) => {
      if (isEmpty(jsonSchema.default)) delete jsonSchema.default;
      if (!isOneOrMore(zodSchema)) return;
      const { type, items, minItems, maxItems, ...rest } = jsonSchema;
      if (items === undefined || Array.isArray(items) || typeof items === "boolean") return;
      for (const key of Object.keys(jsonSchema)) Reflect.deleteProperty(jsonSchema, key);
      const list = { type, items, minItems, maxItems } as z.core.JSONSchema.JSONSchema;
      Object.assign(jsonSchema, { ...rest, anyOf: [items, list] });
    },
  });
}

/** Editors insert defaults; an empty one is no help. */
function isEmpty(value: unknown): boolean {
  return value === "" || (typeof value === "object" && Object.keys(value ?? {}).length === 0);
}

/** Whether the schema is one of `oneOrMore`, which takes a single item without brackets. */
function isOneOrMore(schema: z.core.$ZodTypes): boolean {
  const { def } = schema._zod;
  return def.type === "pipe" && def.out._zod.def.type === "array";
}
