// Keeps notes in db.mjs. Its bug: it relies on one connection for ever. RECONNECT=1 replaces one that is closed or silent.
import http from "node:http";
import net from "node:net";
import readline from "node:readline";
import { json } from "node:stream/consumers";

let connection = null;

function connect() {
  const [socket, waiting] = [net.connect(5100), []];
  let wasOpen = false;
  socket.on("connect", () => {
    wasOpen = true;
    connection = { socket, waiting };
  });
  const lines = readline.createInterface(socket).on("error", () => {});
  lines.on("line", (line) => waiting.shift().resolve(line));
  socket.on("close", () => {
    connection = null;
    for (const { reject } of waiting) reject(new Error("the connection was lost"));
    if (!wasOpen || process.env.RECONNECT) setTimeout(connect, 500);
  });
}

function query(line) {
  if (connection === null) throw new Error("the connection is closed");
  const { socket, waiting } = connection;
  const timer = process.env.RECONNECT && setTimeout(() => socket.destroy(), 2000);
  socket.write(`${line}\n`);
  const reply = new Promise((resolve, reject) => waiting.push({ resolve, reject }));
  return reply.finally(() => clearTimeout(timer));
}

async function serve(request) {
  if (request.method === "POST" && request.url === "/notes") {
    const { text } = await json(request);
    if (typeof text !== "string") return [400, { error: "text is required" }];
    return [201, { id: await query(`add ${JSON.stringify(text)}`) }];
  }
  const [, id] = /^\/notes\/(\d+)$/.exec(request.url) ?? [];
  const note = id && (await query(`get ${id}`));
  return note ? [200, { text: JSON.parse(note) }] : [404, {}];
}

connect();
http
  .createServer(async (request, response) => {
    const [status, body] = await serve(request).catch((error) => [500, { error: error.message }]);
    response.writeHead(status).end(JSON.stringify(body));
  })
  .listen(process.env.PORT);
