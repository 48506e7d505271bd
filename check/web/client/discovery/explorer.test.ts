import { expect, test } from "vitest";
import type { Lives } from "../../../client/lives.js";
import { A, replyOf, scriptedClient } from "../../../client/testing/scripted.js";
import { Attempts } from "./attempts.js";
import { Explorer } from "./explorer.js";
import { walkApi } from "./walk.js";

const schema = { required: ["name"], properties: { name: { type: "string" } } };
const post = { requestBody: { content: { "application/json": { schema } } } };
const apiWith = (paths: string[]) => ({
  paths: Object.fromEntries(paths.map((path) => [path, { post }])),
});

/** A client whose server answers at once. */
function clientOf(serve: (line: string, headers: string[]) => object, workload = {}) {
  let entries = 0;
  const { client } = scriptedClient({
    workload: { write: "POST /", headers: [], ...workload },
  });
  return Object.assign(client, {
    send: async (_: unknown, line: string, headers: string[]) => serve(line, headers),
    target: () => null,
    newEntry: () => ({ key: `kq${++entries}`, value: `vq${String(entries).padStart(6, "0")}` }),
  });
}

test("the search goes on after many routes that hang up, and reads an entry by its name", async () => {
  const names = new Set<string>();
  const client = clientOf((line) => {
    if (line.startsWith("POST /panic")) return { outcome: "silent", body: "socket hang up" };
    const [, name] = /^POST \/stuff .*"(vq\d+)"/.exec(line) ?? [];
    if (name) return replyOf(`200 ${names.add(name).size}`);
    const wanted = line.replace("GET /stuff/", "");
    return replyOf(names.has(wanted) ? `200 {"name":"${wanted}"}` : "404 no");
  });
  const panics = Array.from({ length: 20 }, (_, i) => `/panic${i}`);
  const hints = {
    apis: [apiWith([...panics, "/stuff"])],
    paths: [],
    fields: [],
    fieldsNear: {},
    accounts: [],
  };
  const lives = { refusal: "", vainPorts: [] } as unknown as Lives;
  const explorer = new Explorer(new Attempts(client, lives, A), { hints } as never);
  expect(await explorer.run()).toMatchObject({ read: "GET /stuff/{value}" });
});

test("a walk repeats the cookie against CSRF in its header", async () => {
  const sent: string[][] = [];
  const client = clientOf(
    (line, headers) => {
      if (line.startsWith("POST /notes")) sent.push(headers);
      const reply = replyOf(`200 ${JSON.stringify(apiWith(["/notes"]))}`);
      return { ...reply, headers: { "set-cookie": ["csrftoken=abc; Path=/"] } };
    },
    { setup: ["GET /login"] },
  );
  const { process, workload, send, target } = client;
  await walkApi({ process, workload, send, target } as never, A, "/api.json");
  expect(sent).toEqual([["X-CSRFToken: abc", "cookie: csrftoken=abc"]]);
});
