import { existsSync, mkdirSync, readdirSync, readFileSync, statSync } from "node:fs";
import * as fc from "fast-check";
import { expect, test } from "vitest";
import { orrery, scratch } from "../testing/program.js";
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

const PLACES = [
  "env",
  "saved",
  "inline",
  "argument",
  "url",
  "prepare",
  "header",
  "cookie",
  "setup",
  "query",
] as const;

/** It prints all that it is given, takes writes only from a client with the real values, and keeps them in memory. */
const ECHO = `
import { createServer } from "node:http";
import { text } from "node:stream/consumers";
console.log(JSON.stringify([process.env, process.argv]));
const values = new Map();
createServer(async (request, reply) => {
  const { method, url, headers } = request;
  const body = await text(request);
  console.log(url, JSON.stringify(headers), body);
  if (JSON.stringify([process.env, process.argv, url, headers, body]).includes("KEPT_")) return reply.writeHead(403).end();
  if (method === "GET") return reply.writeHead(values.has(url) ? 200 : 404).end(values.get(url) ?? "a lost-write of " + process.env.STRIPE);
  values.set(url, body);
  reply.end();
}).listen(5000);`;

test.skipIf(process.platform === "win32")(
  "a marked value in any option or line is only in the private store, from which a printed command takes it",
  async () => {
    const value = fc.stringMatching(/^[a-z]{2}Zq7x[0-9]{4}[A-Za-z0-9]{4,12}$/);
    const values = fc.uniqueArray(value, { minLength: PLACES.length, maxLength: PLACES.length });
    const [drawn = []] = await fc.sample(values, { seed: 1, numRuns: 1 });
    const of = Object.fromEntries(PLACES.map((place, i) => [place, drawn[i]]));
    mkdirSync(at("given/results"), { recursive: true });
    file("given/server.mjs", ECHO);
    file("given/prepare.mjs", "console.log(process.argv[2]);");
    file(
      "given/Procfile",
      `web: INLINE=${of.inline} URL=amqp://app:${of.url}@queue node server.mjs --api-key ${of.argument} $STRIPE`,
    );
    file("given/options.yaml", `env:\n  SAVED: ${of.saved}\nheader:\n  - "Cookie: a=${of.cookie}"`);
    const run = (line: string, cache = "cache") =>
      shellIn(at("given"), `export XDG_CACHE_HOME=${at(cache)}; ${line}`);
    const { code, out, err } = await run(
      `export GITHUB_ACTIONS=true GITHUB_STEP_SUMMARY=results/summary.md
      orrery check --options options.yaml --procfile Procfile --ports 5000 --env STRIPE=${of.env} --env BUG=lost-write \
        --prepare 'node prepare.mjs ${of.prepare}' --setup 'POST /login {"user":"ann","phrase":"${of.setup}","key":"${of.header}"}' \
        --write 'PUT /{key}?sig=${of.query} {value}' --read 'GET /{key}?sig=${of.query}' \
        --seeds 1 --workers 1 --no-shrink --failures results/failures --out results/out --junit results/junit.xml`,
    );
    expect([code, out]).toEqual([
      1,
      expect.stringMatching(/a lost-write of \$\{KEPT_STRIPE_.*--env BUG=lost-write/s),
    ]);
    file("given/results/printed", out + err);

    const [line = ""] = /(?<= )run --options .*/.exec(out) ?? [];
    const again = await run(`orrery ${line} --out results/again.orlog`);
    expect([again.code, again.out]).toEqual([1, expect.stringContaining("was lost")]);
    file("given/results/again", again.out + again.err);
    const elsewhere = await run(`orrery ${line}`, "other-cache");
    expect([elsewhere.code, elsewhere.err]).toEqual([
      2,
      expect.stringMatching(/has not kept.* the variable KEPT_[A-Z]+,/),
    ]);
    const more = await run(
      `orrery report results/out/failure.orlog --html results/page.html >results/report 2>&1 &&
      orrery verify results/out/failure.orlog >results/verified 2>&1`,
    );
    expect(more.code).toBe(0);

    expect(leaksIn(at("given/results"), ["Zq7x"])).toEqual([]);
    const store = at("cache/orrery/logins/values");
    const modes = readdirSync(store).map((name) => statSync(`${store}/${name}`).mode & 0o777);
    expect(new Set(modes)).toEqual(new Set([0o600]));
  },
);

test("a password that a server prints is masked by its name, although no option has given it", async () => {
  mkdirSync(at("own"));
  file(
    "own/server.mjs",
    `console.error("cannot connect", { user: "shop", dbPassword: "planted-own" });
throw new Error("login failed for " + JSON.stringify({ token: "planted-own" }));`,
  );
  file("own/Procfile", "store: node server.mjs\n");
  const requests = ["--write", "PUT /{key} {value}", "--read", "GET /{key}"];
  const servers = ["--procfile", at("own/Procfile"), "--ports", "5000", ...requests];
  const { out, err } = await orrery("run", ...servers, "-q", "--out", at("own.orlog"));
  const log = readFileSync(at("own.orlog"), "utf8");
  expect(log).toContain("{ user: 'shop', dbPassword: '[secret]' }");
  expect(out + err + log).not.toContain("planted-own");
});
