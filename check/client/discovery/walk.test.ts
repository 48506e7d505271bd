import { expect, test } from "vitest";
import { A, replyOf, scriptedClient } from "../testing/scripted.js";
import { operationsOf } from "./openapi.js";
import { walkApi } from "./walk.js";

/** Walks `/docs/api.yaml` of a server with these files, which accepts all else. */
async function walked(files: Record<string, string>) {
  const sent: string[] = [];
  const { client } = scriptedClient({ workload: { write: "POST /", headers: [] } });
  async function send(_: unknown, line: string) {
    const name = /^GET \/docs\/(.*)/.exec(line)?.[1];
    if (name !== undefined) return replyOf(name in files ? `200 ${files[name]}` : "404 no");
    sent.push(line.replace(/walked\w+/g, "TEXT"));
    return replyOf("200 {}");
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
