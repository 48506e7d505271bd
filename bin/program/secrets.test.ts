import { existsSync, mkdirSync, readFileSync } from "node:fs";
import { expect, test } from "vitest";
import { scratch } from "../testing/program.js";
import { leaksIn } from "../testing/secrets.js";
import { shellIn } from "../testing/shell.js";

const { folder, at, file } = scratch();

/** Each has `planted`, which no escape but base64 changes. */
const DOTENV = `
PRINTED=planted-printed
REPLIED=planted-replied
DATABASE_URL=postgres://app:planted%40url@db/app
ESCAPED='planted "a/b" & c'
API_KEY=planted-header
PASSWORD=planted-setup
CONFIGURED=planted-config`;
const BASIC = Buffer.from("me:planted-setup").toString("base64");

/** It wants the header and the login, and keeps its values only in memory. */
const SERVER = `
import { fsyncSync, openSync, readFileSync, writeFileSync } from "node:fs";
import { createServer } from "node:http";
import { text } from "node:stream/consumers";
const { PRINTED, REPLIED, DATABASE_URL, ESCAPED, API_KEY, PASSWORD } = process.env;
const { password } = new URL(DATABASE_URL);
for (const name of ["settings.json", "plain.json", "secrets/token"]) readFileSync(name);
writeFileSync("started", "yes");
for (const name of ["started", "."]) fsyncSync(openSync(name, "r"));
console.log(PRINTED, password, decodeURIComponent(password), encodeURIComponent(ESCAPED), JSON.stringify(ESCAPED));
console.log(PRINTED.padStart(2007, "."));
const values = new Map();
createServer(async (request, reply) => {
  const { method, url, headers } = request;
  const body = await text(request);
  console.log(headers.authorization);
  if (headers["x-key"] !== API_KEY || atob(headers.authorization.slice(6)) !== "me:" + PASSWORD) return reply.writeHead(403).end();
  if (url === "/login") return reply.writeHead(200, body === "password=" + PASSWORD ? { "set-cookie": "in=1" } : {}).end();
  if (headers.cookie !== "in=1") return reply.writeHead(401).end();
  if (method === "GET") return reply.writeHead(values.has(url) ? 200 : 404).end(values.get(url) ?? REPLIED.padStart(163, "."));
  values.set(url, body);
  reply.end("see ?key=" + REPLIED);
}).listen(5000);`;

const CHECK = `orrery check --procfile Procfile --ports 5000 --write 'PUT /{key}?key=planted-header {value}' --read 'GET /{key}?key=planted-header' \
  --header 'X-Key: planted-header' --header 'Authorization: Basic ${BASIC}' --setup 'POST /login password=planted-setup' --workers 1 --no-shrink`;

test.skipIf(process.platform === "win32")(
  "no output of a check has a secret, and its printed command repeats the failure",
  async () => {
    for (const name of ["secrets", "results"]) mkdirSync(at(name));
    file(".env", DOTENV);
    file("Procfile", "web: node server.mjs");
    file("server.mjs", SERVER);
    file("settings.json", '{"key":"planted-config"}');
    file("plain.json", "{}");
    file("secrets/token", "planted-in-folder");
    const outputs = "--failures results/failures --out results/out --junit results/junit.xml";
    const { code, out, err } = await shellIn(folder, `${CHECK} ${outputs}`);
    expect([code, out]).toEqual([1, expect.stringContaining(`see ?key=$\{DOTENV_REPLIED}`)]);
    file("results/printed", out + err);
    const more = await shellIn(
      folder,
      `${CHECK} --failures results/failures --json >results/json; orrery report results/out/failure.orlog --html results/page.html`,
    );
    expect(existsSync(at("results/page.html")), more.err).toBe(true);

    const [line = ""] = /(?<= )run --procfile (?:.*\\\n)*.*/.exec(out) ?? [];
    const again = await shellIn(folder, `orrery ${line} --out results/again.orlog`);
    expect([again.code, again.out]).toEqual([1, expect.stringContaining("was lost")]);
    file("results/again", again.out + again.err);
    expect((await shellIn(folder, "orrery verify results/out/failure.orlog")).code).toBe(0);

    expect(leaksIn(at("results"), ["planted", BASIC.slice(4, 14)])).toEqual([]);
    expect(readFileSync(at("results/out/disks/web/plain.json"), "utf8")).toBe("{}");
    expect(out).toMatch(/cp -f \S+settings\.json \.\/settings\.json/);
  },
);
