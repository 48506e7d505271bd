import { readdirSync, readFileSync } from "node:fs";
import { expect, test } from "vitest";
import { parse } from "yaml";
import { SMALL } from "../testing.js";
import { scenarioJsonSchema } from "./json-schema.js";

const FOLDER = new URL("../../../scenarios/", import.meta.url);
const schema = scenarioJsonSchema();

interface Node {
  readonly [keyword: string]: unknown;
}

const isNode = (value: unknown): value is Node =>
  value !== null && typeof value === "object" && !Array.isArray(value);

const TYPES: Readonly<Record<string, (value: unknown) => boolean>> = {
  object: isNode,
  array: Array.isArray,
  string: (value) => typeof value === "string",
  number: (value) => typeof value === "number",
  integer: Number.isInteger,
  boolean: (value) => typeof value === "boolean",
};

/** Where a value breaks the schema. Knows the keywords that the schema uses, and refuses others. */
function breaches(value: unknown, node: Node, path = "$"): string[] {
  const list = Array.isArray(value) ? value : [];
  const map = isNode(value) ? value : {};
  const fail = (holds: boolean, keyword: string) => (holds ? [] : [`${path}: ${keyword}`]);
  const each = (schemas: unknown): string[][] =>
    (schemas as Node[]).map((other) => breaches(value, other, path));
  return Object.entries(node).flatMap(([keyword, wanted]): string[] => {
    switch (keyword) {
      case "$ref": {
        const name = String(wanted).replace("#/definitions/", "");
        return breaches(value, (schema.definitions as Record<string, Node>)[name] ?? {}, path);
      }
      case "type":
        return fail(TYPES[String(wanted)]?.(value) === true, `type ${wanted}`);
      case "const":
        return fail(value === wanted, `const ${wanted}`);
      case "enum":
        return fail((wanted as unknown[]).includes(value), "enum");
      case "pattern":
        return fail(
          typeof value !== "string" || new RegExp(String(wanted), "u").test(value),
          `pattern ${wanted}`,
        );
      case "minLength":
        return fail(typeof value !== "string" || value.length >= Number(wanted), keyword);
      case "maxLength":
        return fail(typeof value !== "string" || value.length <= Number(wanted), keyword);
      case "minimum":
        return fail(typeof value !== "number" || value >= Number(wanted), keyword);
      case "maximum":
        return fail(typeof value !== "number" || value <= Number(wanted), keyword);
      case "minItems":
        return fail(!Array.isArray(value) || list.length >= Number(wanted), keyword);
      case "maxItems":
        return fail(!Array.isArray(value) || list.length <= Number(wanted), keyword);
      case "items":
        return list.flatMap((item, i) => {
          const other = Array.isArray(wanted) ? wanted[i] : wanted;
          return isNode(other) ? breaches(item, other, `${path}[${i}]`) : [];
        });
      case "additionalItems":
        return fail(wanted !== false || list.length <= (node.items as Node[]).length, keyword);
      case "required":
        return (wanted as string[]).flatMap((key) => fail(key in map, `no ${key}`));
      case "properties":
        return Object.entries(wanted as Record<string, Node>).flatMap(([key, other]) =>
          key in map ? breaches(map[key], other, `${path}.${key}`) : [],
        );
      case "additionalProperties": {
        const known = Object.keys((node.properties ?? {}) as Node);
        return Object.keys(map).flatMap((key) => {
          if (known.includes(key)) return [];
          if (isNode(wanted)) return breaches(map[key], wanted, `${path}.${key}`);
          return fail(wanted !== false, `unknown key ${key}`);
        });
      }
      case "propertyNames":
        return Object.keys(map).flatMap((key) => breaches(key, wanted as Node, `${path}.${key}`));
      case "allOf":
        return each(wanted).flat();
      case "anyOf":
      case "oneOf": {
        const branches = each(wanted);
        return branches.some((branch) => branch.length === 0)
          ? []
          : [branches.map((branch) => branch[0]).join(" | ")];
      }
      case "$schema":
      case "definitions":
      case "id":
      case "$id":
      case "title":
      case "description":
      case "default":
      case "format":
      case "patternErrorMessage":
        return [];
      default:
        throw new Error(`the schema uses ${keyword}, which this test does not know`);
    }
  });
}

test("every scenario that ships matches the schema and names it for editors", () => {
  const files = readdirSync(FOLDER, { recursive: true, encoding: "utf8" });
  for (const file of files.filter((name) => name.endsWith(".yaml"))) {
    const text = readFileSync(new URL(file, FOLDER), "utf8");
    expect(breaches(parse(text), schema), file).toEqual([]);
    const named = /^# yaml-language-server: \$schema=(.*)$/m.exec(text)?.[1] ?? "";
    expect(new URL(named, new URL(file, FOLDER)).href, file).toBe(
      new URL("schema.json", FOLDER).href,
    );
  }
});

test("every scenario that ships begins with one sentence that a list can show", () => {
  const files = readdirSync(FOLDER, { recursive: true, encoding: "utf8" });
  for (const file of files.filter((name) => name.endsWith(".yaml"))) {
    const [first = ""] = readFileSync(new URL(file, FOLDER), "utf8").split("\n");
    expect(first, file).toMatch(/^# \S.{10,97}\.$/);
  }
});

test("every key of the schema has a description", () => {
  const bare: string[] = [];
  const visit = (node: unknown, path: string): void => {
    if (!isNode(node)) {
      if (Array.isArray(node)) for (const item of node) visit(item, path);
      return;
    }
    for (const [key, value] of Object.entries(node)) {
      if (key === "properties" && isNode(value)) {
        for (const [name, property] of Object.entries(value)) {
          if (!isNode(property) || typeof property.description !== "string") {
            bare.push(`${path}.${name}`);
          }
          visit(property, `${path}.${name}`);
        }
      } else visit(value, path);
    }
  };
  visit(schema, "$");
  expect(bare).toEqual([]);
});

test.each([
  ["a misspelt key", "duration:", "duraton:", "unknown key duraton"],
  ["a duration without a unit", "duration: 10m", "duration: 600", "const 0"],
  ["an unknown action", "do: publish", "do: publsh", "const"],
  ["a count in words", "count: 3", "count: three", "pattern"],
])("an editor reports %s", (_, from, to, problem) => {
  const problems = breaches(parse(SMALL.replace(from, to)), schema);
  expect(problems.join("\n")).toContain(problem);
  expect(breaches(parse(SMALL), schema)).toEqual([]);
});
