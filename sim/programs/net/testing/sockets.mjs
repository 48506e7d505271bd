// Cases of node:net, node:http and fetch. app-1 is the server, app-2 the client; they start at 5 s.
import { once } from "node:events";
import http from "node:http";
import net from "node:net";
import { text } from "node:stream/consumers";
import { setTimeout as sleep } from "node:timers/promises";

const outcome = (promise) => promise.catch((error) => error.cause?.code ?? error.name);

function echoServer(say) {
  const server = net.createServer((socket) => {
    socket.on("data", (bytes) => say("got", String(bytes)));
    socket.on("error", (error) => say("server error", error.code)).pipe(socket);
  });
  return server.listen(7);
}

function dial(say, port = 7) {
  const socket = net.connect(port, "app-1");
  socket.on("error", (error) => say("error", error.code));
  socket.on("close", (hadError) => say("closed", hadError));
  return socket.resume();
}

function webServer(say) {
  const server = http.createServer(async (request, response) => {
    const body = await text(request);
    say("served", request.socket.remotePort);
    if (request.url === "/old") return response.writeHead(302, { location: "/new" }).end();
    if (request.url === "/never") return;
    if (request.url === "/half") return response.write("a", () => request.socket.destroy());
    response.write(`${request.method} ${request.url} `);
    await sleep(10);
    response.end(body);
  });
  return server.listen(80);
}

/** Each case: the server, and the client. */
const CASES = {
  count: [
    echoServer,
    async (say) => {
      const socket = dial(say);
      let echo = "";
      socket.on("data", (bytes) => (echo += bytes)).on("end", () => say("echo", echo));
      for (let n = 0; n < 100; n++, await sleep(100)) socket.write(`${n},`);
      socket.end();
    },
  ],
  idle: [echoServer, dial],
  writesLate: [
    echoServer,
    async (say) => {
      const socket = dial(say);
      await sleep(20_000);
      socket.write("x");
    },
  ],
  keepAlive: [echoServer, (say) => dial(say).setKeepAlive(true, 3000)],
  ports: [
    async (say) => {
      const server = net.createServer().listen(8, "127.0.0.1");
      await once(server, "listening");
      say("address", server.address());
      net
        .createServer()
        .listen(8)
        .on("error", (error) => say("listen", error.code));
    },
    (say) => [8, 9].map((port) => dial(say, port)),
  ],
  timeout: [
    echoServer,
    (say) => {
      const socket = dial(say).setTimeout(3000, () => socket.destroy());
    },
  ],
  http: [
    webServer,
    async (say) => {
      for (const pause of [1000, 7000, 0]) {
        const request = http.request("http://app-1/a", { method: "PUT" }).end("body");
        const [response] = await once(request, "response");
        say("date", Date.now() - Date.parse(response.headers.date));
        say("reply", await text(response));
        await sleep(pause);
      }
    },
  ],
  fetch: [
    webServer,
    async (say) => {
      const read = (path, init) => outcome(fetch(`http://${path}`, init).then((r) => r.text()));
      say("reply", await read("app-1/a", { method: "POST", body: "é" }));
      say("reply", await read("10.0.2.1/old", { method: "POST", body: "x" }));
      say("reply", await read("app-1/never", { signal: AbortSignal.timeout(500) }));
      say("reply", await read("app-1/half"));
      say("reply", await read("app-1:81"));
    },
  ],
  post: [
    webServer,
    async (say) =>
      say(
        "reply",
        await outcome(fetch("http://app-1/pay", { method: "POST" }).then((r) => r.status)),
      ),
  ],
  upgrade: [
    (say) =>
      webServer(say).on("upgrade", (_, socket) => {
        socket.write(
          "HTTP/1.1 101 Switching Protocols\r\nConnection: upgrade\r\nUpgrade: echo\r\n\r\n",
        );
        socket.on("data", (bytes) => say("got", String(bytes)));
        socket.on("error", () => {}).pipe(socket);
      }),
    async (say) => {
      const headers = { connection: "upgrade", upgrade: "echo" };
      const [, socket] = await once(http.get("http://app-1/", { headers }), "upgrade");
      socket.write("pay");
      say("reply", await once(socket, "data").then(String, (error) => error.code));
    },
  ],
  etcd: [
    () => {},
    async (say) => {
      const ask = async (path, method, body) =>
        (await fetch(`http://host-1:2379${path}`, { method, body })).json();
      const waiting = ask("/v2/keys/a?wait=true");
      await sleep(1000);
      await ask("/v2/keys/a", "PUT", new URLSearchParams({ value: "two" }));
      say("value", (await waiting).node.value);
      await ask("/v3/kv/put", "POST", JSON.stringify({ key: btoa("a"), value: btoa("three") }));
      const { kvs } = await ask("/v3/kv/range", "POST", JSON.stringify({ key: btoa("a") }));
      say("value", atob(kvs[0].value));
    },
  ],
};

export default async function main({ name, say }) {
  const [server, client] = CASES[process.argv[2]];
  if (name === "app-1") return void (await server(say));
  // A run begins at midnight.
  await sleep(5000 - (Date.now() % 86_400_000));
  await client(say);
}
