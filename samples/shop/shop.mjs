// Takes orders, and charges for them in the background. It has two bugs:
// it sells the last item twice (ATOMIC=1 fixes that), and it can charge twice (IDEMPOTENT=1).
import http from "node:http";
import { json } from "node:stream/consumers";
import { setTimeout as sleep } from "node:timers/promises";

const STORE = "http://localhost:5100";
const BANK = "http://localhost:5200";

async function call(method, url, body, headers) {
  const signal = AbortSignal.timeout(5000);
  const reply = await fetch(url, { method, body: JSON.stringify(body), headers, signal });
  if (!reply.ok) throw new Error(`${method} ${url} got ${reply.status}`);
  return reply.json();
}

async function buy({ item, buyer }) {
  const soldOut = [409, { error: "sold out" }];
  if ((await call("GET", `${STORE}/stock/${item}`)) < 1) return soldOut;
  const condition = process.env.ATOMIC ? { ifInStock: true } : {};
  const order = await call("POST", `${STORE}/orders`, { item, buyer, ...condition });
  return order === null ? soldOut : [201, order];
}

async function chargeUnpaidOrders() {
  for (const { id, item } of await call("GET", `${STORE}/unpaid`)) {
    const headers = process.env.IDEMPOTENT ? { "Idempotency-Key": `order-${id}` } : {};
    await call("POST", `${BANK}/charges`, { item, amount: 20 }, headers);
    await call("PATCH", `${STORE}/orders/${id}`, { paid: true });
  }
}

async function show(item) {
  return {
    stock: await call("GET", `${STORE}/stock/${item}`),
    orders: await call("GET", `${STORE}/orders/${item}`),
    charges: await call("GET", `${BANK}/charges/${item}`),
  };
}

async function serve(request) {
  const [, kind, item] = request.url.split("/");
  switch (`${request.method} ${kind}`) {
    case "PUT items":
      return [200, await call("PUT", `${STORE}/stock/${item}`, (await json(request)).stock)];
    case "GET items":
      return [200, await show(item)];
    case "POST orders":
      return buy(await json(request));
    default:
      return [404, {}];
  }
}

const server = http.createServer(async (request, response) => {
  const [status, body] = await serve(request).catch((error) => [500, { error: error.message }]);
  response.writeHead(status).end(JSON.stringify(body));
});
server.listen(5000);
// A deployment must not drop the requests that are under way.
process.on("SIGTERM", () => server.close(() => process.exit()));

for (;;) {
  await sleep(5000);
  await chargeUnpaidOrders().catch((error) => console.error(error.message));
}
