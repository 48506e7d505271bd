/** Proposes the writes of an OpenAPI or Swagger document. The server has sent it, so nothing about its form is assumed. */

import { decodedPart } from "../../../../core/text/words/index.js";
import { isFields } from "../../../../core/view/index.js";
import { type Proposal, sampleOf } from "./proposal.js";

/** Where frameworks serve theirs. */
export const API_PATHS: readonly string[] =
  "/openapi.json /v3/api-docs /swagger.json /api/openapi.json /api/v1/openapi.json /swagger/v1/swagger.json /swagger/doc.json /api-json /static/swagger.json".split(
    " ",
  );

/** Deeper schemas are mostly cycles. */
const DEPTH_MAX = 4;
/** Entities that refer to each other would give a sample with millions of objects. So many may be optional, and so many in all. */
const [OPTIONAL_OBJECTS_MAX, OBJECTS_MAX] = [20, 200];
const PAGE_SIZE = /^(?:limit|size|per_?page|page_?size)$/i;

type Node = Readonly<Record<string, unknown>>;

const listOf = (value: unknown): unknown[] => (Array.isArray(value) ? value : []);

/** Follows references, but only within the document. A cycle gives an empty node. */
function resolved(api: Node, given: unknown): Node {
  const seen = new Set<string>();
  let node: Node = Object(given);
  while (typeof node.$ref === "string") {
    if (seen.has(node.$ref) || !node.$ref.startsWith("#/")) return {};
    seen.add(node.$ref);
    const { $ref, ...siblings } = node;
    const keys = $ref
      .split("/")
      .slice(1)
      .map((key) => decodedPart(key).replaceAll("~1", "/").replaceAll("~0", "~"));
    const target: Node = Object(keys.reduce<unknown>((at, key) => Object(at)[key], api));
    node = Object.keys(siblings).length === 0 ? target : { ...target, ...siblings };
  }
  return node;
}

/** A schema with its `allOf` merged into it, because one part may require or restrict what another part defines. */
function merged(api: Node, given: unknown, depth: number): Node {
  const { allOf, ...own } = resolved(api, given);
  if (allOf === undefined || depth > DEPTH_MAX) return own;
  const parts = [...listOf(allOf).map((part) => merged(api, part, depth + 1)), own];
  const properties = parts.map((part) => part.properties).filter(isFields);
  return {
    ...Object.assign({}, ...parts),
    ...(properties.length > 0 && { properties: Object.assign({}, ...properties) }),
    required: parts.flatMap((part) => listOf(part.required)),
  };
}

/** The example of a text with a pattern, which would probably refuse the client's value. */
function exampleOf({ pattern, example, examples }: Node): string | undefined {
  const text = example ?? listOf(examples)[0];
  return typeof pattern === "string" && typeof text === "string" ? text : undefined;
}

/** Swagger has a parameter for each field of a form. */
const schemaOfForm = (fields: readonly Node[]): Node => ({
  properties: Object.fromEntries(fields.map((field) => [field.name, field])),
  required: fields.filter(({ required }) => required).map(({ name }) => name),
});

interface Sampling {
  readonly usesExamples: boolean;
  /** Whether a list that may be empty gets an item. */
  readonly fillsLists?: boolean;
}

interface Progress extends Sampling {
  /** How many objects the sample has so far. */
  objects: number;
}

/** A value with the required fields, and with all texts, because one of them must carry the client's value. */
const sampleFor = (api: Node, given: unknown, name: string, sampling: Sampling): unknown =>
  partFor(api, given, name, [], { ...sampling, objects: 0 });

/** @param outer - the schemas around it */
function partFor(
  api: Node,
  given: unknown,
  name: string,
  outer: readonly unknown[],
  sampling: Progress,
): unknown {
  if (outer.length > DEPTH_MAX) return undefined;
  const schema = merged(api, given, outer.length);
  const path = [...outer, resolved(api, given)];
  const [choice] = listOf(schema.enum ?? [schema.const]);
  if (choice !== undefined) return choice;
  const example = sampling.usesExamples ? exampleOf(schema) : undefined;
  if (example !== undefined) return example;
  const parts = listOf(schema.oneOf ?? schema.anyOf).slice(0, 1);
  const samples = parts.map((part) => partFor(api, part, name, path, sampling));
  if (schema.properties === undefined && schema.type !== "object") {
    if (samples.length > 0) return samples[0];
    if (schema.type === "array")
      return schema.minItems || sampling.fillsLists
        ? [partFor(api, schema.items, name, path, sampling)]
        : [];
    const sample = sampleOf(name, `${schema.type} ${schema.format}`);
    if (/integer|number/.test(`${schema.type}`)) return Math.max(1, Number(schema.minimum) || 0);
    if (schema.type === "boolean") return true;
    return typeof sample === "string"
      ? sample.padEnd(
          Math.min(Number(schema.minLength) || 0, 500) + (sample === "{value}" ? -1 : 0),
          "x",
        )
      : sample;
  }
  if (++sampling.objects > OBJECTS_MAX) return undefined;
  const fields = Object.entries(Object(schema.properties)).flatMap(([key, each]) => {
    const field = resolved(api, each);
    const isRequired = listOf(schema.required).includes(key);
    const isSurplus =
      field.type === "array" ||
      path.includes(field) ||
      (sampling.objects > OPTIONAL_OBJECTS_MAX && field.type !== "string");
    if (isSurplus && !isRequired) return [];
    const sample = field.readOnly ? undefined : partFor(api, each, key, path, sampling);
    const isText =
      /^"\{value\}x*"$|^\{.*\{value\}/.test(JSON.stringify(sample) ?? "") && !/^_?id$/.test(key);
    return isText || isRequired ? [[key, sample]] : [];
  });
  return Object.assign({}, ...samples.filter(isFields), Object.fromEntries(fields));
}

function baseOf({ basePath, servers }: Node): string {
  const { url = "", variables } = Object(listOf(servers)[0]);
  return String(basePath ?? url)
    .replace(/\{(\w+)\}/g, (all, name) => Object(Object(variables)[name]).default ?? all)
    .replace(/^\w+:\/\/[^/]*/, "")
    .replace(/\/$/, "")
    .replace(/^[^/].*|.*\{.*/, "");
}

function pathsOf(document: unknown): { api: Node; paths: [path: string, item: Node][] } {
  // With a key of this name, a value could not be turned into a text.
  const api: Node = Object(
    JSON.parse(JSON.stringify(document) ?? "{}", (key, value) =>
      key === "toString" ? undefined : value,
    ),
  );
  const paths = Object.entries(Object(api.paths));
  return {
    api,
    paths: paths.map(([path, item]) => [
      baseOf(api) + path.replace(/ /g, "%20"),
      resolved(api, item),
    ]),
  };
}

/** What an operation takes. @param shared - the parameters of its path */
function inputOf(api: Node, operation: unknown, shared: unknown) {
  const { requestBody, parameters: own, consumes = api.consumes } = Object(operation);
  const parameters = [...listOf(shared), ...listOf(own)].map((each) => resolved(api, each));
  const form = parameters.filter((each) => each.in === "formData" && each.type !== "file");
  const content: Node = Object(resolved(api, requestBody).content);
  const type =
    Object.keys(content).find((each) => /json/.test(each)) ??
    Object.keys(content).find((each) => /form/.test(each));
  const body = type ? content[type] : parameters.findLast((each) => each.in === "body");
  const fields = parameters.filter((each) => each.in === "formData");
  const types = (fields.length > 0 ? listOf(consumes) : Object.keys(content)).map(String);
  const sendable = fields.length > 0 ? /urlencoded/i : /json|urlencoded/i;
  const needsMultipart =
    fields.some((each) => each.type === "file" && each.required) ||
    (types.some((each) => /^multipart\//i.test(each)) &&
      !types.some((each) => sendable.test(each)));
  return {
    parameters,
    needsMultipart,
    hasBody: body !== undefined || form.length > 0,
    schema: Object(body).schema ?? schemaOfForm(form),
    encoding: type?.includes("form") || form.length > 0 ? "form" : "json",
  } as const;
}

export interface Operation {
  readonly method: string;
  /** With names in braces. */
  readonly path: string;
  /** The required parameters, with `?`, or else empty. */
  readonly query: string;
  readonly encoding: "form" | "json";
  /** Samples, the fullest first. Empty if it takes no body. */
  readonly bodies: readonly unknown[];
  /** Whether it takes its fields only in a form that the client cannot send. */
  readonly needsMultipart: boolean;
  /** The names of its required headers. */
  readonly headers: readonly string[];
}

export function operationsOf(document: unknown): Operation[] {
  const { api, paths } = pathsOf(document);
  return paths.flatMap(([path, { parameters: shared, ...item }]) =>
    Object.entries(item).flatMap(([method, operation]) => {
      if (!isFields(operation) || !/^\/\S*$/.test(path)) return [];
      const { parameters, hasBody, schema, encoding, needsMultipart } = inputOf(
        api,
        operation,
        shared,
      );
      const pairs = parameters
        .filter((each) => each.in === "query" && each.required)
        .map(
          (each) =>
            `${each.name}=${sampleFor(api, each.schema ?? each, `${each.name}`, { usesExamples: true })}`,
        );
      const samples = (hasBody ? [true, false] : []).map((fillsLists) =>
        sampleFor(api, schema, "", { usesExamples: true, fillsLists }),
      );
      const bodies = [...new Map(samples.map((each) => [JSON.stringify(each), each])).values()];
      const query = pairs.length === 0 ? "" : `?${pairs.join("&")}`;
      const headers = parameters
        .filter((each) => each.in === "header" && each.required)
        .map(({ name }) => `${name}`);
      return {
        method: method.toUpperCase(),
        path,
        query,
        encoding,
        bodies,
        needsMultipart,
        headers,
      };
    }),
  );
}

/** The paths that have no operation, as when their reference leads nowhere. */
export const emptyPathsOf = (document: unknown): string[] =>
  pathsOf(document).paths.flatMap(([path, item]) =>
    path.startsWith("/") && !Object.values(item).some(isFields) ? path : [],
  );

export function proposalsOfApi(document: unknown, origin: string): Proposal[] {
  const { api, paths } = pathsOf(document);
  return paths.flatMap(([path, { post, get, parameters: shared }]): Proposal[] => {
    if (post === undefined || !/^\/[^\s{]*$/.test(path)) return [];
    const { schema, encoding } = inputOf(api, post, shared);
    const withExamples = sampleFor(api, schema, "", { usesExamples: true });
    // One text must carry the client's value, even if all have patterns.
    const fields = JSON.stringify(withExamples)?.includes("{value}")
      ? withExamples
      : sampleFor(api, schema, "", { usesExamples: false });
    if (!isFields(fields)) return [];
    const size = listOf(Object(get).parameters)
      .map((each) => resolved(api, each))
      .find(({ name }) => PAGE_SIZE.test(`${name}`));
    const reads = size
      ? [`${path}?${size.name}=${Number(Object(size.schema).maximum) || 1000}`]
      : [];
    return [
      {
        origin,
        method: "POST",
        path,
        encoding,
        fields: { ...fields },
        reads,
      },
    ];
  });
}

/** Whether HTTP Basic is among the ways to log in that a document names. */
export function takesBasic(document: unknown): boolean {
  const { securityDefinitions, components } = Object(document);
  const schemes: Node[] = Object.values(
    Object(securityDefinitions ?? Object(components).securitySchemes),
  );
  return schemes.some((each) => /^basic$/i.test(`${Object(each).scheme ?? Object(each).type}`));
}
