// A client in Node for ./redis. It trusts a counter that a restart of the server resets.
import Redis from "ioredis";

const redis = new Redis().on("error", () => {});

setInterval(async () => {
  const ticket = await redis.incr("ticket").catch(() => null);
  if (ticket !== null) console.log("say issued", ticket);
}, 1000);
