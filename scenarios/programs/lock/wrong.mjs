// Sells tickets. Each has a number, and a lock guards the counter.
import { setTimeout as sleep } from "node:timers/promises";
import { Etcd3 } from "etcd3";

export default async function main({ hosts, say }) {
  const etcd = new Etcd3({ hosts });
  const sell = async () => {
    const last = (await etcd.get("last-ticket").number()) ?? 0;
    await sleep(1000); // The customer pays.
    await etcd.put("last-ticket").value(last + 1);
    say("issued", last + 1);
  };
  for (;;) {
    const lock = etcd.lock("box-office").ttl(3);
    await lock.do(sell).catch(() => {}); // Another copy has the lock, or etcd is away.
    await sleep(Math.random() * 2000);
  }
}
