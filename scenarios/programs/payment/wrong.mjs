// app-1 is a bank with an HTTP API. The other copies are shops, which pay their orders there.
// The mistake: a shop takes a failed request for a failed payment, but the bank may have booked it.
import { randomUUID } from "node:crypto";
import { createServer } from "node:http";
import { json } from "node:stream/consumers";
import { setTimeout as sleep } from "node:timers/promises";

export default function main({ name, say }) {
  return name === "app-1" ? bank(say) : shop(say);
}

function bank(say) {
  const ledger = [];
  createServer(async (request, response) => {
    const payment = await json(request).catch(() => null);
    if (payment === null) return response.writeHead(400).end();
    ledger.push(payment);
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
    body: JSON.stringify({ order, cents: 1999 }),
    signal: AbortSignal.timeout(2000),
  }).catch(() => null);
  return response?.ok;
}
