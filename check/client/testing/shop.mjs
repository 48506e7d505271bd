// An ordinary service for checks of a folder. STYLE chooses its routes. With DB it keeps its entries on the line `db`, which is this file too.
import fs from "node:fs";
import http from "node:http";
import { text } from "node:stream/consumers";

const { STYLE = "json", DB, LAZY, PAGE, LIMIT, BUG, PS = "" } = process.env;
const isDatabase = PS.startsWith("db");

function openLog() {
  const file = fs.openSync("entries.log", "a");
  fs.fsyncSync(file);
  fs.fsyncSync(fs.openSync(".", "r"));
  const lines = fs.readFileSync("entries.log", "utf8").split("\n");
  const entries = lines.filter((line) => /^\{.*\}$/.test(line)).map((line) => JSON.parse(line));
  if (BUG === "db-stays-down" && entries.length > 0) throw new Error("a stale lock file");
  return (entry) => {
    if (entry === undefined) return entries;
    try {
      fs.writeFileSync(file, `\n${JSON.stringify(entry)}\n`);
      if (!LAZY) fs.fsyncSync(file);
    } catch {
      process.exit(1);
    }
    return entries.push(entry);
  };
}

let [wasConnected, isClosed] = [false, false];
async function askDatabase(entry) {
  if (isClosed) throw new Error("the connection is closed");
  const request = entry ? { method: "POST", body: JSON.stringify(entry) } : {};
  try {
    const reply = await fetch("http://localhost:5100/", {
      ...request,
      signal: AbortSignal.timeout(2000),
    });
    wasConnected = true;
    return await reply.json();
  } catch (error) {
    if (wasConnected && BUG === "dies") setImmediate(() => JSON.parse("no connection"));
    isClosed = wasConnected && BUG === "never-reconnects" && error.cause?.code === "ECONNREFUSED";
    throw error;
  }
}

const store = DB && !isDatabase ? askDatabase : openLog();
const list = async () => (await store()).slice(-Number(PAGE ?? 1e9));
const page = (body) => [200, `<html><body>${body}</body></html>`];
const form = (action, controls) =>
  `<form method=POST action='${action}'><input type=hidden name=_csrf value="a&amp;b">${controls}<button>Save</button></form>`;
const users = new Map();
const [ADMIN, SIGN_IN] = ["/admin/", "/auth/signin"];
let [writes, minute] = [0, 0];

const STYLES = {
  database: async ({ method, body }) => [200, await store(method === "POST" ? body : undefined)],
  async json({ route, body }) {
    if (route === "POST /api/echo") return [200, body];
    if (route === "GET /api/plants") return [200, await list()];
    if (route !== "POST /api/plants") return [404];
    const { species, height } = body;
    if (typeof species !== "string") return [400, { error: "species is required" }];
    if (typeof height !== "number") return [400, { error: "height must be a number" }];
    if (minute !== Math.floor(performance.now() / 60_000))
      [writes, minute] = [0, Math.floor(performance.now() / 60_000)];
    if (++writes > Number(LIMIT)) return [429];
    await store({ species, height });
    return [201, { species, height }];
  },
  async token({ route, body, headers }) {
    if (route === "POST /api/users") {
      users.set(body.user.email, body.user.password);
      return [201, { user: { token: "t0k3n" } }];
    }
    if (!route.includes("/api/articles")) return [404];
    if (headers.authorization !== "Token t0k3n") return [401];
    if (route === "POST /api/articles")
      return [201, { slug: await store({ species: body.article.species }) }];
    const entry = (await store())[Number(route.split("/").at(-1)) - 1];
    return entry ? [200, entry] : [404];
  },
  async form({ route, body, headers }) {
    const account = "<input name=mail type=email><input name=secret type=password>";
    const isForged = route.startsWith("POST") && body._csrf !== "a&b";
    if (isForged) return [403];
    if (route === "GET /join") return page(form("", account));
    if (route === "GET /enter")
      return page(
        `${form("/enter", account)}<a href=join>Sign up</a><a href="https://example.com/">Ad</a>`,
      );
    if (route === "POST /join")
      return [302, "", { location: `/enter?${users.set(body.mail, body.secret).size}` }];
    if (route === "POST /enter" && users.get(body.mail) === body.secret)
      return [302, "", { location: "/", "set-cookie": "sid=1" }];
    if (!headers.cookie?.includes("sid=1")) return [302, "", { location: "/enter" }];
    if (route === "POST /wishes")
      return [302, "", { location: `/?${await store({ wish: body["wish[text]"] })}` }];
    return page(
      `${JSON.stringify(await list())}${form("/wishes", "<textarea name='wish[text]'></textarea>")}`,
    );
  },
  /** It has no sign-up. Each session has a token, and a refused login leads back to its page. */
  async members({ route, body, headers }) {
    const [, sid = `s${++writes}`] = /sid=(\w+)/.exec(headers.cookie ?? "") ?? [];
    const cookie = { "set-cookie": `sid=${sid}` };
    const own = (controls) =>
      `<form method=POST><input type=hidden name=fk value=k${sid}>${controls}</form>`;
    if (route.startsWith("POST") && body.fk !== `k${sid}`) return [403];
    if (route === "GET /door")
      return [...page(own("<input name=who><input name=secret type=password>")), cookie];
    if (route === "POST /door" && `${body.who}:${body.secret}` === "ann:c0rrect&horse")
      return [302, "", { location: `/?${users.set(sid).size}` }];
    if (!users.has(sid)) return [302, "", { location: "/door" }];
    if (route === "POST /") return [302, "", { location: `/?${await store({ wish: body.wish })}` }];
    return page(`${JSON.stringify(await list())}${own("<input name=wish>")}`);
  },
  /** Anyone can sign up, but only the administrator has a form, to which no page links. */
  async staff({ route, body, headers }) {
    const account = "<input name=who><input name=secret type=password>";
    users.set(process.env.ADMIN_NAME, process.env.ADMIN_PASSWORD);
    if (route === "GET /join" || route === "GET /login") return page(form("", account));
    if (route === "POST /join")
      return [302, "", { location: `/login?${users.set(body.who, body.secret).size}` }];
    if (route === "POST /login" && users.get(body.who) === body.secret)
      return [302, "", { location: "/", "set-cookie": `sid=${body.who}` }];
    if (route === "GET /") return page("<a href=join>Sign up</a><a href=login>Log in</a>");
    if (!route.endsWith(ADMIN)) return [404];
    if (headers.cookie !== `sid=${process.env.ADMIN_NAME}`) return [403];
    if (route.startsWith("POST")) await store({ wish: body.wish });
    return page(`${JSON.stringify(await list())}${form(ADMIN, "<input name=wish>")}`);
  },
  /** Its guard denies each unknown path just as its login denies a wrong account. */
  guarded({ route, body, headers }) {
    if (route === `POST ${SIGN_IN}`)
      return body.password === "admin" ? [200, { token: "t0k3n" }] : [401];
    if (headers.authorization !== "Bearer t0k3n") return [401];
    return STYLES.json({ route, body });
  },
  nothing: ({ body }) => [200, body],
};

http
  .createServer(async (request, response) => {
    try {
      const { method, url, headers } = request;
      if (process.env.ALLOWED_HOST && !headers.host.startsWith(process.env.ALLOWED_HOST))
        return response.writeHead(400).end();
      const raw = await text(request);
      const body = raw.startsWith("{")
        ? JSON.parse(raw)
        : Object.fromEntries(new URLSearchParams(raw));
      const route = `${method} ${url.split("?")[0]}`;
      const [status, reply = "", more] = await STYLES[isDatabase ? "database" : STYLE]({
        method,
        route,
        body,
        headers,
      });
      response
        .writeHead(status, more)
        .end(typeof reply === "string" ? reply : JSON.stringify(reply));
    } catch (error) {
      console.error(error);
      response.writeHead(500).end();
    }
  })
  .listen(process.env.PORT);
