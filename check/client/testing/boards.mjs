// A site with a wizard, a login, tokens for one use, and cards on boards. Its sessions are only in memory.
// LAZY=1 does not sync the cards, and LAZY=users the accounts. FIELD renames a field, as a newer version of the code might.
import { randomBytes } from "node:crypto";
import { appendFileSync, existsSync, fsyncSync, openSync, readFileSync } from "node:fs";
import { createServer } from "node:http";

const { LAZY, PORT, FIELD = "text" } = process.env;
const newId = () => randomBytes(8).toString("hex");

function table(name, syncs = true) {
  const lines = existsSync(name) ? readFileSync(name, "utf8").split("\n") : [];
  const rows = lines.filter((line) => /^\{.*\}$/.test(line)).map((line) => JSON.parse(line));
  const file = openSync(name, "a");
  appendFileSync(file, "\n");
  fsyncSync(openSync(".", "r"));
  const add = (fields) => {
    const row = { id: newId(), ...fields };
    appendFileSync(file, `${JSON.stringify(row)}\n`);
    if (syncs) fsyncSync(file);
    rows.push(row);
    return row;
  };
  return { rows, add };
}

const [users, boards] = [table("users", LAZY !== "users"), table("boards")];
const cards = table("cards", LAZY !== "1");
const sessions = new Map();

async function formIn(request) {
  const parts = [];
  for await (const part of request) parts.push(part);
  if (request.method === "GET") return {};
  const body = new Response(Buffer.concat(parts), { headers: request.headers });
  return Object.fromEntries(await body.formData());
}

createServer(async (request, response) => {
  const form = await formIn(request).catch(() => ({}));
  const given = /sid=(\w+)/.exec(request.headers.cookie ?? "")?.[1];
  const id = sessions.has(given) ? given : newId();
  const session = sessions.get(id) ?? { tokens: new Set() };
  sessions.set(id, session);
  const reply = (status, text = "", headers = {}) => {
    const cookie = id === given ? {} : { "set-cookie": `sid=${id}; Path=/` };
    response.writeHead(status, { "content-type": "text/html", ...cookie, ...headers }).end(text);
  };
  const go = (location) => reply(303, "", { location });
  const page = (action, names, type = "application/x-www-form-urlencoded") => {
    const token = randomBytes(12).toString("base64");
    session.tokens.add(token);
    const inputs = names.map((name) => `<input name="${name}">`).join("");
    const hidden = `<input type="hidden" name="proof" value="${token.replaceAll("+", "&#43;")}">`;
    reply(
      200,
      `<link rel="stylesheet" href="/site.css"><form method="post" action="${action}" enctype="${type}">${hidden}${inputs}</form>`,
    );
  };
  const route = `${request.method} ${request.url}`;
  if (route === "GET /site.css")
    return reply(200, "p { color: teal }", { "content-type": "text/css" });
  if (route === "GET /favicon.ico") return reply(404);
  if (request.method === "POST" && !session.tokens.delete(form.proof)) return reply(403, "stale");
  if (route === "POST /install") {
    session.user = users.add({ name: form.name, password: form.password });
    boards.add({});
    return go("/");
  }
  if (boards.rows.length === 0)
    return page("/install", ["name", "password", "password2"], "multipart/form-data");
  if (route === "GET /logout") session.user = undefined;
  if (route === "POST /login") {
    session.user = users.rows.find(
      (user) => user.name === form.name && user.password === form.password,
    );
    return go(session.user ? "/" : "/login");
  }
  if (route === "GET /login") return page("/login", ["name", "password"]);
  if (session.user === undefined) return go("/login");
  if (route === "GET /") return go(`/boards/${boards.rows[0].id}`);
  const board = boards.rows.find((each) => request.url === `/boards/${each.id}`);
  if (board && request.method === "GET") return page(request.url, [FIELD]);
  if (board) return go(`/cards/${cards.add({ text: form[FIELD] ?? "" }).id}`);
  const card = cards.rows.find((each) => route === `GET /cards/${each.id}`);
  return card ? reply(200, `<p>${card.text}</p>`) : reply(404);
}).listen(PORT);
