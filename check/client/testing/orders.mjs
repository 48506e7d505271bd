// A durable guest book that a guess finds, and orders in memory that only a script shows.
// START: the seconds for which it answers as a proxy alone. CLOSED: an order needs an earlier request.

import { appendFileSync, existsSync, fsyncSync, openSync, readFileSync } from "node:fs";
import { createServer } from "node:http";

const file = openSync("notes", "a");
fsyncSync(openSync(".", "r"));
const orders = [];
createServer(async (request, response) => {
  let body = "";
  for await (const part of request) body += part;
  const reply = (status, text) => response.writeHead(status).end(text);
  const { START = 0, CLOSED } = process.env;
  if (process.uptime() < Number(START)) return reply(502);
  switch (`${request.method} ${request.url}`) {
    case "GET /":
      return reply(
        200,
        `<form method="post" action="/"><input name="note"></form>${readFileSync("notes")}`,
      );
    case "POST /":
      appendFileSync(file, `${body}\n`);
      fsyncSync(file);
      return reply(201);
    case "PUT /open":
      appendFileSync("open", "");
      return reply(200);
    case "POST /orders":
      return CLOSED && !existsSync("open") ? reply(409) : reply(201, String(orders.push(body)));
    case "GET /orders":
      return reply(200, orders.join());
    default:
      return reply(404);
  }
}).listen(process.env.PORT);
