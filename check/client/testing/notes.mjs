// Durable notes behind a login that a restart ends. Each argument is a trait that a test needs.
import { randomUUID } from "node:crypto";
import fs from "node:fs";
import http from "node:http";
import { text } from "node:stream/consumers";

const has = (trait) => process.argv.includes(trait);
const log = fs.openSync("notes", has("forgets") ? "w" : "a");
fs.fsyncSync(log);
const notes = () => fs.readFileSync("notes", "utf8").split("\n");
const token = randomUUID();

http
  .createServer(async (request, reply) => {
    const { method, url, headers } = request;
    const form = new URLSearchParams(await text(request).catch(() => ""));
    const send = (status, body = {}) => reply.writeHead(status).end(JSON.stringify(body));
    const redirect = (location) => reply.writeHead(303, { location }).end();
    if (url === "/signup") return send(409, { token: "taken" });
    if (url === "/login") {
      if (method === "GET") return reply.end(`<input value="&#43;${token}" name=csrf>`);
      if (!has("pages"))
        return headers.authorization ? send(401) : send(200, { token, list: randomUUID() });
      if (form.get("csrf") === `+${token}`) reply.setHeader("set-cookie", `sid=${token}; Secure`);
      return redirect("/");
    }
    if (!has("open") && headers.authorization !== token && headers.cookie !== `sid=${token}`)
      return has("pages") ? redirect("/login") : send(401);
    if (method === "DELETE") {
      fs.appendFileSync(log, `\n-${url}`);
      fs.fsyncSync(log);
      return has("pages") ? redirect("/") : send(200);
    }
    if (notes().includes(`-${url}`)) return send(404);
    if (method === "GET")
      return send(
        200,
        notes().filter((note) => note.startsWith(url)),
      );
    const id = randomUUID();
    fs.appendFileSync(log, `\n${url}/${id} ${form.get("text")}`);
    fs.fsyncSync(log);
    return has("pages") ? redirect(`${url}/${id}`) : send(201, { author: { id: 1 }, id });
  })
  .listen(5000, "127.0.0.1");
