/** The keys of a scenario file as a tree, read from its JSON Schema. */
import type { z } from "zod";
import { scenarioJsonSchema } from "../../../sim/scenario/index.js";

type Schema = z.core.JSONSchema.JSONSchema;

/** A key, or one kind in a list whose entries differ by `kind` or `do`, such as a fault. */
export interface Key {
  readonly name: string;
  /** Its meaning, with its values and its default. */
  readonly text: string;
  /** A function, because a variant has the keys of a whole scenario again. */
  children(): Key[];
}

/** The keys that say which kind an entry of a list is. */
const TAGS: readonly string[] = ["do", "kind"];

/** More values than these are a catalogue of their own, such as the kinds of facts. */
const VALUES_MAX = 12;

/** The top-level keys. */
export function scenarioKeys(): Key[] {
  const root = scenarioJsonSchema() as Schema & { readonly definitions: Record<string, Schema> };

  /** A schema and all that it stands for: its alternatives, its definition, and the items of a list or a map. */
  function formsOf(schema: Schema): Schema[] {
    const { $ref, items, additionalProperties, anyOf = [], oneOf = [], allOf = [] } = schema;
    const defined = root.definitions[$ref?.split("/").at(-1) ?? ""];
    const inner = [defined, items, additionalProperties, anyOf, oneOf, allOf].flat();
    return [schema, ...inner.flatMap((each) => (typeof each === "object" ? formsOf(each) : []))];
  }

  function textOf(schema: Schema): string {
    const parts = [schema.description ?? ""];
    const values = [...new Set(formsOf(schema).flatMap((form) => form.enum ?? []))].map(String);
    if (values.length <= VALUES_MAX && values.some((value) => !parts[0]?.includes(value)))
      parts.push(`Values: ${values.join(", ")}`);
    const usual = schema.default;
    if (usual !== undefined && !parts[0]?.includes("Default: "))
      parts.push(`Default: ${typeof usual === "string" ? usual : JSON.stringify(usual)}`);
    return parts.filter(Boolean).join(". ");
  }

  function plainKeys(form: Schema): Key[] {
    return fieldsOf(form).map(([name, schema]) => ({
      name,
      text: textOf(schema),
      children: () => keysIn(schema),
    }));
  }

  function kindsIn(form: Schema, tag: string): Key[] {
    const {
      const: only,
      enum: names = [only],
      description = "",
    } = new Map(fieldsOf(form)).get(tag) ?? {};
    const children = (): Key[] => plainKeys(form).filter(({ name }) => name !== tag);
    return names.map((name) => ({ name: String(name), text: description, children }));
  }

  function keysIn(schema: Schema): Key[] {
    const forms = formsOf(schema).filter((form) => fieldsOf(form).length > 0);
    const tag = TAGS.find((name) => forms.every((form) => form.required?.includes(name)));
    const keys = forms.flatMap((form) =>
      tag === undefined || forms.length === 1 ? plainKeys(form) : kindsIn(form, tag),
    );
    return keys.filter(({ name }, i) => keys.findIndex((key) => key.name === name) === i);
  }

  return keysIn(root);
}

function fieldsOf({ properties = {} }: Schema): [string, Schema][] {
  return Object.entries(properties).filter(
    (field): field is [string, Schema] => typeof field[1] === "object",
  );
}

/** The key at a path such as `hosts.os`, or undefined. */
export function keyAt(path: string): Key | undefined {
  let key: Key | undefined = { name: "", text: "", children: scenarioKeys };
  for (const name of path.split(".")) key = key?.children().find((child) => child.name === name);
  return key;
}
