// Stands in for the database of the shop. Each request is one transaction.
import http from "node:http";
import { json } from "node:stream/consumers";

const stock = new Map();
const orders = [];

function addOrder({ item, buyer, ifInStock }) {
  const left = stock.get(item) ?? 0;
  // In SQL: UPDATE items SET stock = stock - 1 WHERE name = $1 AND stock > 0
  if (ifInStock && left < 1) return null;
  stock.set(item, left - 1);
  orders.push({ id: orders.length, item, buyer, paid: false });
  return orders.at(-1);
}

const ROUTES = {
  "GET stock": (item) => stock.get(item) ?? 0,
  "PUT stock": (item, count) => {
    stock.set(item, count);
    return count;
  },
  "GET orders": (item) => orders.filter((order) => order.item === item),
  "POST orders": (_, order) => addOrder(order),
  "PATCH orders": (id, change) => Object.assign(orders[id], change),
  "GET unpaid": () => orders.filter((order) => !order.paid),
};

http
  .createServer(async (request, response) => {
    const [, table, key] = request.url.split("/");
    const route = ROUTES[`${request.method} ${table}`];
    if (route === undefined) return response.writeHead(404).end();
    const body = request.method === "GET" ? null : await json(request);
    response.end(JSON.stringify(route(key, body)));
  })
  .listen(5100);
