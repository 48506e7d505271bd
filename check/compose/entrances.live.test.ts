/** The check of a folder finds the port, and an account that only the Compose file has. */

import { afterAll, beforeAll, describe, expect, test, vi } from "vitest";
import { scratch } from "../../bin/testing/program.js";
import { shellIn } from "../../bin/testing/shell.js";
import { IS_FULL } from "../../core/kernel/testing/sample.js";
import { whyNot } from "../../property-tests/live/needs.js";
import { buildImage, layerOfMachine } from "../../sim/images/testing.js";

const { folder, at, file } = scratch();

/** It keeps its notes in memory, so a check ends soon. With the argument `page` it stores nothing. */
const SERVER = `
const notes = [];
require("node:http").createServer(async (request, reply) => {
  let body = "";
  for await (const part of request) body += part;
  const route = request.method + " " + request.url;
  if (process.argv[2] === "page") return reply.end("a page");
  if (!["/login", "/notes"].includes(request.url)) return reply.writeHead(404).end();
  if (route === "POST /login" && body.includes(process.env.ADMIN_PASSWORD))
    return reply.setHeader("set-cookie", "user=admin").end("welcome");
  if (request.headers.cookie !== "user=admin") return reply.writeHead(401).end();
  if (route === "POST /notes") notes.push(body);
  reply.end(notes.slice(-500).join());
}).listen(8000);`;

const PROJECT = `
services:
  web: { build: ., image: app, restart: always, env_file: web.env }
  page: { build: ., image: app, restart: always, command: page, ports: ["80:8000"], depends_on: [web] }`;

const CHECK = "orrery check . --image app=app.tar --seeds 1 --workers 1 --no-shrink";

describe.skipIf(whyNot("cc"))("behind a page with the same inner port", () => {
  beforeAll(async () => {
    vi.stubEnv("XDG_CACHE_HOME", at(".cache"));
    await buildImage(at("app.tar"), {
      layers: [layerOfMachine(process.execPath), { "/server.cjs": SERVER }],
      settings: { Entrypoint: [process.execPath, "/server.cjs"] },
    });
    file("compose.yaml", PROJECT);
    file("web.env", "ADMIN_PASSWORD=planted-password");
    file("routes.js", 'app.post("/login"); app.post("/notes"); body.text');
  });
  afterAll(() => void vi.unstubAllEnvs());

  test("the check finds the service and logs in, and does not print the password", async () => {
    const { out, err } = await shellIn(folder, CHECK);
    expect(err).toContain("no write was read back at port 80, so the requests go to web:8000");
    expect(err).toMatch(/POST \/notes.*after a login.*\n.*a write to web was read back/);
    expect(out).toMatch(/was lost.*--publish web:8000/s);
    expect(out + err).not.toContain("planted-password");
  });

  test.runIf(IS_FULL)(
    "given requests go there too, and keep their own error if they work nowhere",
    async () => {
      const requests = `${CHECK} --write 'POST /notes {value}' --read 'GET /notes'`;
      const right = await shellIn(folder, `${requests} --header 'Cookie: user=admin'`);
      expect(right.err).toMatch(/the requests go to web:8000\n.*a write to web was read back/);
      const wrong = await shellIn(folder, requests);
      expect(wrong.out).toMatch(/no write could be read back.*at page:80/s);
    },
  );
});
