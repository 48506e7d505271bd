// An application for the trials of requests. It is correct unless BUG names a mistake. Its lines `db` and `worker` are this file too.
import fs from "node:fs";
import http from "node:http";
import net from "node:net";
import { text } from "node:stream/consumers";
import { setTimeout as sleep } from "node:timers/promises";

const { BUG, PS = "", PORT } = process.env;

/** A few commands of Redis. `BATCH` takes others as JSON, and does all or none. */
function serveDatabase() {
  const data = new Map();
  const list = (key) => data.get(key) ?? data.set(key, []).get(key);
  const commands = {
    GET: (key) => (data.get(`${key}:until`) < Date.now() ? null : data.get(key)),
    SET: (key, value, _, seconds = Infinity) => {
      data.set(key, value).set(`${key}:until`, Date.now() + 1000 * seconds);
      return "OK";
    },
    DEL: (key) => Number(data.delete(key)),
    INCRBY: (key, n) => data.set(key, Number(data.get(key) ?? 0) + Number(n)).get(key),
    RPUSH: (key, value) => list(key).push(value),
    SADD: (key, value) => Number(!list(key).includes(value) && list(key).push(value) > 0),
    SREM: (key, value) =>
      data.set(
        key,
        list(key).filter((each) => each !== value),
      ).size,
    SMEMBERS: (key) => list(key),
    BATCH: (json) => JSON.parse(json).map(([name, ...rest]) => commands[name](...rest)).length,
  };
  const log = fs.openSync("db.log", "a");
  fs.fsyncSync(fs.openSync(".", "r"));
  for (const line of fs.readFileSync("db.log", "utf8").match(/^\[.*\]$/gm) ?? [])
    commands.BATCH(line);
  const server = net.createServer((socket) =>
    socket
      .on("error", () => {})
      .on("data", (bytes) => {
        const [name, ...words] = `${bytes}`.split("\r\n").filter((_, i) => i > 0 && i % 2 === 0);
        if (!/^(?:GET|SMEMBERS)$/.test(name)) {
          fs.writeFileSync(log, `\n${JSON.stringify([[name, ...words]])}\n`);
          fs.fsyncSync(log);
        }
        const reply = JSON.stringify(commands[name](...words) ?? null);
        socket.end(`$${reply.length}\r\n${reply}\r\n`);
      }),
  );
  server.listen(6379);
}

let connections = 0;
async function db(...words) {
  while (connections >= 5) await sleep(1000);
  connections++;
  try {
    const socket = net.connect(6379);
    socket.write(
      `*${words.length}\r\n${words.map((word) => `$${`${word}`.length}\r\n${word}\r\n`).join("")}`,
    );
    const reply = JSON.parse((await text(socket)).split("\r\n")[1]);
    connections--;
    return reply;
  } catch (error) {
    if (BUG !== "leaks") connections--;
    throw error;
  }
}

async function together(isSplit, ...commands) {
  if (!isSplit) return db("BATCH", JSON.stringify(commands));
  for (const command of commands) await db(...command);
}

const filed = (name) => (fs.existsSync(name) ? fs.readFileSync(name, "utf8") : null);
function file(name, content) {
  fs.writeFileSync("next", content);
  fs.renameSync("next", name);
}

const memory = [];
let queue = Promise.resolve();
const ROUTES = {
  async "POST /transfers"(key) {
    if (BUG === "loses-update") {
      const [from, to] = [await db("GET", `a:${key}`), await db("GET", `b:${key}`)];
      await together(false, ["SET", `a:${key}`, from - 5], ["SET", `b:${key}`, Number(to) + 5]);
    } else await together(BUG === "splits", ["INCRBY", `a:${key}`, -5], ["INCRBY", `b:${key}`, 5]);
  },
  "GET /accounts": async (key) => [
    { name: "cash", balance: Number(await db("GET", `a:${key}`)) },
    { name: "savings", balance: Number(await db("GET", `b:${key}`)) },
  ],
  async "POST /notes"(_, note) {
    const attempts =
      BUG === "counts"
        ? await db("GET", "x").then(
            () => 1,
            () => 2,
          )
        : 1;
    const add = () => db("RPUSH", "notes", JSON.stringify({ note, attempts }));
    await (BUG === "retries" ? add().catch(add) : add());
  },
  async "GET /notes"() {
    const all = (await db("SMEMBERS", "notes")).map((each, id) => ({ id, ...JSON.parse(each) }));
    return { total: all.length, notes: BUG === "pages" ? all.slice(0, 25) : all.slice(-10) };
  },
  async "POST /posts"(_, post) {
    const id = await db("INCRBY", "posts", 1);
    await together(
      BUG === "breaks-list",
      ["SADD", "ids", id],
      ["SET", `post:${id}`, JSON.stringify({ post })],
    );
    return { id };
  },
  async "GET /posts"(id) {
    if (id) return JSON.parse(await db("GET", `post:${id}`));
    const ids = (await db("SMEMBERS", "ids")).slice(-3);
    return Promise.all(ids.map(async (each) => JSON.parse(await db("GET", `post:${each}`)).post));
  },
  async "PUT /pages"(key, page) {
    await db("DEL", `cache:${key}`);
    await db("SET", `page:${key}`, page);
  },
  async "GET /pages"(key) {
    const cached = await db("GET", `cache:${key}`);
    const page = cached ?? (await db("GET", `page:${key}`));
    if (!cached && page) await db("SET", `cache:${key}`, page, "EX", BUG === "caches" ? 900 : 20);
    return page && { page };
  },
  "POST /mails": (key, mail) => db("SADD", "jobs", `${key} ${mail}`),
  "GET /mails": (key) => db("SMEMBERS", `sent:${key}`),
  "POST /files"(key, content) {
    if (filed(key) !== null) return;
    file(key, content);
    if (BUG === "two-files") file(`${key}.size`, String(content.length));
  },
  "GET /files": (key) => ({
    content: filed(key),
    size: BUG === "two-files" ? filed(`${key}.size`) : filed(key)?.length,
  }),
  "POST /calls": (_, note) =>
    (queue = queue
      .catch(() => {})
      .then(() => fetch("http://localhost:5200", { method: "POST" }))
      .then(() => db("RPUSH", "notes", JSON.stringify({ note })))),
  "POST /memory": (_, value) => memory.push(value),
  "GET /memory": () => memory,
};

async function work() {
  for (const job of await db("SMEMBERS", "jobs")) {
    const [key, mail] = job.split(" ");
    await together(BUG === "sends-twice", ["RPUSH", `sent:${key}`, mail], ["SREM", "jobs", job]);
  }
}

async function serveWeb() {
  while (PS.startsWith("web") && (await db("GET", "x").catch(() => 0)) === 0) await sleep(200);
  if (BUG === "migrates" && (await db("GET", "schema")) === null) {
    if ((await db("SADD", "tables", "notes")) === 0) throw new Error("the table exists already");
    await db("SET", "schema", 1);
  }
  const server = http.createServer(async (request, response) => {
    const [, name, key] = request.url.split("/");
    try {
      const body = await ROUTES[`${request.method} /${name}`](key, await text(request));
      response.writeHead(body === null ? 404 : 200).end(JSON.stringify(body ?? {}));
    } catch {
      response.writeHead(500).end("{}");
    }
  });
  server.listen(PORT);
  if (BUG !== "drops") process.on("SIGTERM", () => server.close(() => process.exit()));
}

if (PS.startsWith("db")) serveDatabase();
else if (PS.startsWith("other")) http.createServer((_, response) => response.end()).listen(5200);
else if (PS.startsWith("worker"))
  for (;;)
    await work()
      .catch(() => {})
      .then(() => sleep(5000));
else await serveWeb();
