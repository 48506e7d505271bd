// The server at port 5000 takes the writes for 20 s, and then the one at 5100, which has none of them. Only after the usual end of a run
// does the first follow the second. With the argument `merges` it hands its writes over then, and otherwise it drops them.
import http from "node:http";
import { text } from "node:stream/consumers";

const isFirst = process.env.PORT === "5000";
const leads = () => isFirst === performance.now() < 20_000;
let values = "";

async function follow(handedOver) {
  const reply = await fetch("http://localhost:5100/", { method: "PUT", body: handedOver });
  values = await reply.text();
  setTimeout(follow, 500, "");
}
if (isFirst) setTimeout(() => follow(process.argv[2] === "merges" ? values : ""), 100_000);

http
  .createServer(async (request, reply) => {
    const body = await text(request);
    if (request.method === "GET") return reply.end(values);
    if (!leads()) return reply.writeHead(405).end();
    values += body;
    reply.end(values);
  })
  .listen(process.env.PORT);
