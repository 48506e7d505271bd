// app-1 is a bank with an HTTP API. The other copies are shops, which pay their orders there.
// Corrected: all attempts for an order have the same idempotency key, and the bank books each key once.
import { randomUUID } from "node:crypto";
import { createServer } from "node:http";
import { json } from "node:stream/consumers";
import { setTimeout as sleep } from "node:timers/promises";

export default function main({ name, say }) {
  return name === "app-1" ? bank(say) : shop(say);
}

function bank(say) {
  // The keys are stored with the ledger. A real bank writes both in one transaction.
  const ledger = [];
  createServer(async (request, response) => {
    const payment = await json(request).catch(() => null);
    if (payment === null) return response.writeHead(400).end();
    const key = request.headers["idempotency-key"];
    if (!ledger.some((booked) => booked.key === key)) ledger.push({ ...payment, key });
    const times = ledger.filter(({ order }) => order === payment.order).length;
    say("booked", { order: payment.order, times });
    response.writeHead(201).end();
  }).listen(8080);
}

async function shop(say) {
  for (; ; await sleep(2000)) {
    const order = randomUUID().slice(0, 8);
    while (!(await pay(order))) await sleep(500);
    say("paid", order);
  }
}

async function pay(order) {
  const response = await fetch("http://app-1:8080/payments", {
    method: "POST",
    headers: { "Idempotency-Key": order },
    body: JSON.stringify({ order, cents: 1999 }),
    signal: AbortSignal.timeout(2000),
  }).catch(() => null);
  return response?.ok;
}
