// Sells tickets. The lock can be lost at any time, so the write succeeds only if the counter is still the same.
import { setTimeout as sleep } from "node:timers/promises";
import { Etcd3 } from "etcd3";

export default async function main({ hosts, say }) {
  const etcd = new Etcd3({ hosts });
  const sell = async () => {
    const [counter] = (await etcd.get("last-ticket").exec()).kvs;
    const last = Number(counter?.value ?? 0);
    await sleep(1000); // The customer pays.
    const { succeeded } = await etcd
      .if("last-ticket", "Mod", "==", counter?.mod_revision ?? 0)
      .then(etcd.put("last-ticket").value(last + 1))
      .commit();
    if (succeeded) say("issued", last + 1);
  };
  for (;;) {
    const lock = etcd.lock("box-office").ttl(3);
    await lock.do(sell).catch(() => {}); // Another copy has the lock, or etcd is away.
    await sleep(Math.random() * 2000);
  }
}
