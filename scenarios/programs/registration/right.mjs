// Announces a server for as long as it lives. It renews its lease itself, and registers again after any error.
import { setTimeout as sleep } from "node:timers/promises";
import { Etcd3 } from "etcd3";

const soon = () => ({ deadline: Date.now() + 2000 });

export default async function main({ name, hosts, say }) {
  const etcd = new Etcd3({ hosts, defaultCallOptions: soon });
  for (;;) {
    try {
      const lease = etcd.lease(5, { autoKeepAlive: false });
      await lease.put(`servers/${name}`).value("ready");
      say("registered");
      for (;;) {
        await sleep(1000);
        await lease.keepaliveOnce(soon());
        // A late write of an earlier attempt may have moved the key to a lease that has expired.
        if ((await etcd.get(`servers/${name}`).string()) === null) break;
      }
    } catch {
      await sleep(1000);
    }
  }
}
