// Elects one scheduler. Mistake: it leads until a renewal fails, but a renewal can hang for longer than the lease lasts.
import { setTimeout as sleep } from "node:timers/promises";
import { Etcd3 } from "etcd3";

export default async function main({ name, hosts, say }) {
  const etcd = new Etcd3({ hosts });
  for (;;) {
    try {
      const lease = etcd.lease(5, { autoKeepAlive: false });
      const put = etcd
        .put("scheduler")
        .value(name)
        .lease(await lease.grant());
      const { succeeded } = await etcd.if("scheduler", "Create", "==", 0).then(put).commit();
      while (succeeded) {
        await lease.keepaliveOnce();
        say("leads", true);
        await sleep(1000);
      }
    } catch {
      say("leads", false);
    }
    await sleep(2000);
  }
}
