/** Proposes the writes of an OpenAPI or Swagger document. The server has sent it, so nothing about its form is assumed. */
import { type Proposal, sampleOf } from "./proposal.js";

/** Where frameworks serve theirs. */
export const API_PATHS: readonly string[] =
  "/openapi.json /v3/api-docs /swagger.json /api/openapi.json /api/v1/openapi.json /swagger/v1/swagger.json /swagger/doc.json /api-json /static/swagger.json".split(
    " ",
  );

/** Deeper schemas are mostly cycles. */
const DEPTH_MAX = 4;
const PAGE_SIZE = /^(?:limit|size|per_?page|page_?size)$/i;

type Node = Readonly<Record<string, unknown>>;

const listOf = (value: unknown): unknown[] => (Array.isArray(value) ? value : []);

/** Follows a reference, but only within the document. */
function resolved(api: Node, node: unknown): Node {
  const { $ref } = Object(node);
  if (typeof $ref !== "string") return Object(node);
  const keys = $ref.startsWith("#/") ? $ref.split("/").slice(1) : ["#"];
  return Object(keys.reduce<unknown>((at, key) => Object(at)[key.replaceAll("~1", "/")], api));
}

/** A value with the required fields, and with all texts, because one of them must carry the client's value. */
function sampleFor(api: Node, given: unknown, name: string, depth: number): unknown {
  const schema = resolved(api, given);
  if (depth > DEPTH_MAX) return undefined;
  const [choice] = listOf(schema.enum ?? [schema.const]);
  if (choice !== undefined) return choice;
  const parts = listOf(schema.allOf).concat(listOf(schema.oneOf ?? schema.anyOf).slice(0, 1));
  const samples = parts.map((part) => sampleFor(api, part, name, depth + 1));
  if (schema.properties === undefined && schema.type !== "object") {
    if (samples.length > 0)
      return samples.length === 1 ? samples[0] : Object.assign({}, ...samples);
    if (schema.type === "array")
      return schema.minItems ? [sampleFor(api, schema.items, name, depth + 1)] : [];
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
  const fields = Object.entries(Object(schema.properties)).flatMap(([key, each]) => {
    const sample = resolved(api, each).readOnly ? undefined : sampleFor(api, each, key, depth + 1);
    const isText =
      /^"\{value\}x*"$|^\{.*\{value\}/.test(JSON.stringify(sample) ?? "") && !/^_?id$/.test(key);
    return isText || listOf(schema.required).includes(key) ? [[key, sample]] : [];
  });
  return Object.assign({}, ...samples, Object.fromEntries(fields));
}

function baseOf({ basePath, servers }: Node): string {
  const url = String(basePath ?? Object(listOf(servers)[0]).url ?? "");
  return url
    .replace(/^\w+:\/\/[^/]*/, "")
    .replace(/\/$/, "")
    .replace(/^[^/].*|.*\{.*/, "");
}

export function proposalsOfApi(document: unknown, origin: string): Proposal[] {
  // With a key of this name, a value could not be turned into a text.
  const api: Node = Object(
    JSON.parse(JSON.stringify(document), (key, value) => (key === "toString" ? undefined : value)),
  );
  const paths: [string, Node][] = Object.entries(Object(api.paths)).map(([path, item]) => [
    baseOf(api) + path,
    Object(item),
  ]);
  return paths.flatMap(([path, { post, get }]): Proposal[] => {
    if (post === undefined || !/^\/[^\s{]*$/.test(path)) return [];
    const { requestBody, parameters } = Object(post);
    const content: Node = Object(resolved(api, requestBody).content);
    const type =
      Object.keys(content).find((each) => /json/.test(each)) ??
      Object.keys(content).find((each) => /form/.test(each));
    const body = type
      ? content[type]
      : listOf(parameters).find((each) => Object(each).in === "body");
    const fields = sampleFor(api, Object(body).schema ?? { type: "object" }, "", 0);
    if (typeof fields !== "object" || fields === null || Array.isArray(fields)) return [];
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
        encoding: type?.includes("form") ? "form" : "json",
        fields: { ...fields },
        reads,
      },
    ];
  });
}
