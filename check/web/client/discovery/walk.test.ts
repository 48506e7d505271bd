import { expect, test } from "vitest";
import { A, replyOf, scriptedClient } from "../../../client/testing/scripted.js";
import { type Operation, operationsOf } from "./openapi.js";
import { inWalkingOrder, walkApi } from "./walk.js";

/** Walks `/docs/api.yaml` of a server with these files, which accepts all else but `/refused`. */
async function walked(files: Record<string, string>, headers: string[] = []) {
  const sent: string[] = [];
  const { client } = scriptedClient({ workload: { write: "POST /", headers } });
  async function send(_: unknown, line: string) {
    const name = /^GET \/docs\/(.*)/.exec(line)?.[1];
    if (name !== undefined) return replyOf(name in files ? `200 ${files[name]}` : "404 no");
    sent.push(line.replace(/walked\w+/g, "TEXT"));
    return replyOf(line.includes("/refused") ? "403 no" : "200 {}");
  }
  const sender = { process: client.process, workload: client.workload, send, target: () => null };
  return { sent, walk: await walkApi(sender as never, A, "/docs/api.yaml") };
}

const BODY = "requestBody: { content: { application/json: { schema: { $ref: 'REF' } } } }";

test("references lead through other files and back, and merge keys and variables count", async () => {
  const { sent, walk } = await walked({
    "api.yaml": `\ufeffservers: [{ url: "/{base}", variables: { base: { default: v1 } } }]
x-read: &read { get: {} }
paths: { /votes: { $ref: paths/my%20votes.yaml }, /tags: { <<: *read } }
components: { schemas: { A Vote: { properties: { name: { type: string } } } } }`,
    "paths/my%20votes.yaml": `post: { ${BODY.replace("REF", "#/own")} }
own: { $ref: "../api.yaml#/components/schemas/A%20Vote" }`,
  });
  expect(sent).toEqual(['POST /v1/votes {"name":"TEXT"}', "GET /v1/tags"]);
  expect(walk).toMatchObject({ gaps: [] });
});

test("what is not sent is named, except a logout", async () => {
  const { sent, walk } = await walked({
    "api.yaml": `paths:
  /a: { $ref: "https://example.test/a.yaml" }
  /b: { $ref: gone.yaml }
  /logout: { post: {} }
  /keys/revoke: { post: {} }
  /revoked-keys: { post: {} }
  /catalogout: { post: {} }`,
  });
  expect(sent).toEqual(["POST /revoked-keys", "POST /catalogout"]);
  expect(Object(walk).gaps).toEqual([
    expect.stringMatching(/could not be read: https:\/\/example.test\/a.yaml, gone.yaml$/),
    expect.stringMatching(/no operation: \/a, \/b$/),
    expect.stringMatching(/: POST \/keys\/revoke$/),
  ]);
});

test("the operations beyond the limit are counted", async () => {
  const paths = Array.from({ length: 205 }, (_, i) => [`/p${i}`, { get: {}, delete: {} }]);
  const { walk } = await walked({
    "api.yaml": JSON.stringify({ paths: Object.fromEntries(paths) }),
  });
  expect(Object(walk).gaps).toEqual([
    expect.stringMatching(/400 operations: DELETE .* and 7 more$/),
  ]);
});

test.each([false, true])(
  "entities that refer to each other give a small sample; required: %s",
  (isRequired) => {
    const links = Array.from({ length: 14 }, (_, j) => [`e${j}`, { $ref: `#/schemas/${j}` }]);
    const properties = { ...Object.fromEntries(links), name: { type: "string" } };
    const schemas = links.map(() => ({
      properties,
      required: isRequired ? Object.keys(properties) : [],
    }));
    const post = { requestBody: { content: { "application/json": { schema: schemas[0] } } } };
    const [body] = operationsOf({ schemas, paths: { "/e": { post } } })[0]?.bodies ?? [];
    expect(body).toMatchObject({ name: "{value}" });
    expect(JSON.stringify(body).length).toBeLessThan(10_000);
  },
);

test("a mistake in the YAML of any file is named", async () => {
  const { walk } = await walked({
    "api.yaml": "paths:\n  /a: { get: {} }\n  /b: { $ref: b.yaml }\n  /c: { post: [",
    "b.yaml": "post: [",
  });
  expect(Object(walk).gaps).toEqual([
    expect.stringMatching(/read only in part: .* line 4/),
    expect.stringMatching(/could not be read: b.yaml$/),
    expect.stringMatching(/no operation: \/b, \/c$/),
  ]);
});

test("a required header is named if it is missing and its operation is refused", async () => {
  const parameters = "parameters: [{ in: header, name: X-Tenant, required: true }]";
  const files = {
    "api.yaml": `paths: { /refused: { get: { ${parameters} } }, /a: { get: { ${parameters} } } }`,
  };
  expect(Object((await walked(files)).walk).gaps).toEqual([
    expect.stringMatching(/required X-Tenant.*: GET \/refused$/),
  ]);
  expect((await walked(files, ["x-tenant: 1"])).walk).toMatchObject({ gaps: [] });
});

test("an operation that takes only multipart is named, even if it is accepted", async () => {
  const { walk } = await walked({
    "api.yaml": `paths:
  /a: { post: { requestBody: { content: { multipart/form-data: {} } } } }
  /b: { post: { requestBody: { content: { multipart/form-data: {}, application/json: {} } } } }
  /c: { post: { consumes: [multipart/form-data], parameters: [{ in: formData, name: a }] } }
  /d: { post: { parameters: [{ in: formData, name: a, type: file, required: true }] } }
  /e: { post: { parameters: [{ in: formData, name: a }] } }`,
  });
  expect(Object(walk).gaps).toEqual([
    expect.stringMatching(/without multipart.*: POST \/a, POST \/c, POST \/d$/),
  ]);
});

test("a walk makes parents first, deletes them last, and leaves the own account to the end", () => {
  const order = [
    "POST /a",
    "POST /a/{id}/b",
    "GET /me",
    "PUT /a/{id}",
    "DELETE /a/{id}/b/{b}",
    "DELETE /a/{id}",
    "PATCH /users/me",
  ];
  const operations = ["POST /logout", ...order]
    .reverse()
    .map((line) => ({ method: line.split(" ")[0], path: line.split(" ")[1] }));
  expect(
    inWalkingOrder(operations as Operation[]).map(({ method, path }) => `${method} ${path}`),
  ).toEqual(order);
});
