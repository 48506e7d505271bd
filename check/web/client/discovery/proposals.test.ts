import * as fc from "fast-check";
import { expect, test } from "vitest";
import { readPage } from "./html.js";
import { proposalsOfApi, takesBasic } from "./openapi.js";
import { fieldsOf, mended, type Proposal, requestOf } from "./proposal.js";

const loose = (...names: string[]): Proposal => ({
  origin: "",
  method: "POST",
  path: "/a",
  encoding: "json",
  fields: fieldsOf(names),
  isLoose: true,
  spare: ["level"],
});

test.each([
  ["a type", '{"error":"size must be a number"}', { title: "{value}", size: 1 }],
  ["a field that it does not want", '"\\"size\\" is not allowed"', { title: "{value}" }],
  [
    "a missing field, as FastAPI does",
    '{"detail":[{"loc":["body","genre"],"input":{"title":"x"}}]}',
    { title: "{value}", size: "{value}", genre: "{value}" },
  ],
  [
    "a field of another file, as Rails does",
    '{"errors":["Level is not a number"]}',
    { title: "{value}", size: "{value}", level: "{value}" },
  ],
  ["nothing", '{"name":"TypeError"}', null],
])("a refusal that names %s changes the next guess", (_, refusal, fields) => {
  expect(JSON.parse(JSON.stringify(mended(loose("title", "size"), refusal)))).toEqual(fields);
});

test("a name that takes no digits gets letters, also if the refusal spells the field differently", () => {
  const refusal = '{"field":"full_name","description":"must contain only letters"}';
  const first = loose("fullName");
  const second = { ...first, fields: mended(first, refusal) ?? {} };
  expect(mended(second, refusal)).toEqual({ fullName: "Tester" });
});

test.each([
  [{ securityDefinitions: { a: { type: "basic" } } }, true],
  [{ components: { securitySchemes: { a: { type: "http", scheme: "Basic" } } } }, true],
  [{ components: { securitySchemes: { a: { type: "http", scheme: "bearer" }, b: null } } }, false],
])("the document %j takes HTTP Basic: %s", (document, expected) => {
  expect(takesBasic(document)).toBe(expected);
});

test("OpenAPI gives the required fields and the texts, and follows only its own references", () => {
  const parcel = {
    required: ["size", "grams", "sender"],
    properties: {
      id: { type: "string", readOnly: true },
      size: { enum: ["S"] },
      label: { type: "string" },
      grams: { type: "number", minimum: 5 },
      next: { $ref: "#/components/schemas/Parcel" },
      sender: { $ref: "http://example.com/a.json" },
    },
  };
  const post = {
    requestBody: {
      content: { "application/json": { schema: { $ref: "#/components/schemas/Parcel" } } },
    },
  };
  const get = { parameters: [{ name: "limit", schema: { maximum: 500 } }] };
  const api = {
    servers: [{ url: "https://example.com/v2/" }],
    paths: { "/parcels": { post, get } },
    components: { schemas: { Parcel: parcel } },
  };
  expect(proposalsOfApi(api, "")).toMatchObject([
    {
      path: "/v2/parcels",
      fields: { size: "S", label: "{value}", grams: 5 },
      reads: ["/v2/parcels?limit=500"],
    },
  ]);
});

test("a form is filled in as a browser would send it, and other sites are left alone", () => {
  const html = `<a href="//example.com/x"></a><a href="new?a=1&amp;b=2"></a><form action="https://example.com/" method=post></form>
    <form method="POST"><input name="note[due]" type=date><input type=checkbox name=c><input type=hidden name=csrf_token value=x>
    <select name=s><option value="">none<option>red</select><textarea name=text></textarea></form><form><input name=q></form>`;
  const { links, forms } = readPage(html, "/notes/");
  expect(links).toEqual(["/notes/new?a=1&b=2"]);
  expect(forms.map(requestOf)).toEqual([
    "POST /notes/ _=&note%5Bdue%5D=2030-01-01&csrf_token={csrf_token}&s=red&text={value}",
  ]);
});

// An exception here would end the search, and be blamed on Orrery.
test("nothing that a server sends makes a source throw", async () => {
  const keys =
    "paths /a post get requestBody content application/json schema $ref properties required allOf oneOf items type enum parameters servers minLength".split(
      " ",
    );
  const { node } = fc.letrec((tie) => ({
    node: fc.oneof(
      { maxDepth: 9 },
      fc.constantFrom(null, -1, 1e9, "#/paths", "#", "array", "string", { toString: 1 }),
      fc.array(tie("node"), { maxLength: 2 }),
      fc.dictionary(fc.constantFrom(...keys), tie("node"), { maxKeys: 4, noNullPrototype: true }),
    ),
  }));
  const html = fc.array(
    fc.oneof(
      fc.string({ unit: "binary" }),
      fc.constantFrom(
        "<form method=post",
        "<input name=",
        "<select name=a>",
        "<option",
        "<a href=",
        ">",
        "\ud800",
      ),
    ),
  );
  await fc.assert(
    fc.property(node, node, html, (api, schema, parts) => {
      const post = { requestBody: { content: { "application/json": { schema } } } };
      const proposals = [
        ...proposalsOfApi(api, ""),
        ...proposalsOfApi({ paths: { "/a": { post, get: api } } }, ""),
        ...readPage(parts.join(""), "/").forms,
      ];
      for (const proposal of proposals)
        expect(
          requestOf({ ...proposal, fields: mended(proposal, parts.join("")) ?? proposal.fields }),
        ).toMatch(/^POST \//);
    }),
    { numRuns: 2000 },
  );
});

test("a field of a form may have half a character", () => {
  const [form] = readPage("<form method=post><input name=\ud800>", "/").forms;
  expect(form && requestOf(form)).toContain("%EF%BF%BD={value}");
});

const text = { type: "string" };
const code = { ...text, pattern: "^[A-Z]+$", example: "AB" };
const body = (schema: object) => ({ in: "body", schema });

test.each([
  [
    "a part that only requires",
    body({ allOf: [{ $ref: "#/note" }, { required: ["size"] }] }),
    '{"text":"{value}","size":1}',
  ],
  ["a reference to a reference", body({ $ref: "#/alias" }), '{"text":"{value}"}'],
  [
    "a cycle of references",
    body({ properties: { text: { $ref: "#/cycle" } } }),
    '{"text":"{value}"}',
  ],
  ["a referenced field of a form", { $ref: "#/field" }, "text={value}"],
  [
    "an example for a pattern",
    body({ properties: { text, code }, required: ["code"] }),
    '{"text":"{value}","code":"AB"}',
  ],
  ["a pattern for its only text", body({ properties: { code } }), '{"code":"{value}"}'],
])("an API with %s gives a write", (_, parameter, sent) => {
  const api = {
    paths: { "/a": { post: { parameters: [parameter] } } },
    note: { properties: { text, size: { type: "integer" } } },
    alias: { $ref: "#/note" },
    cycle: { $ref: "#/cycle" },
    field: { in: "formData", name: "text", ...text },
  };
  expect(proposalsOfApi(api, "").map(requestOf)).toEqual([`POST /a ${sent}`]);
});
