// Elects one scheduler. It leads for less than the TTL, counted from before it asked for the renewal.
import { setTimeout as sleep } from "node:timers/promises";
import { Etcd3 } from "etcd3";

export default async function main({ name, hosts, say }) {
  const etcd = new Etcd3({ hosts });
  let resignation;
  for (;;) {
    try {
      const lease = etcd.lease(5, { autoKeepAlive: false });
      const put = etcd
        .put("scheduler")
        .value(name)
        .lease(await lease.grant());
      const { succeeded } = await etcd.if("scheduler", "Create", "==", 0).then(put).commit();
      while (succeeded) {
        const until = performance.now() + 4000;
        await lease.keepaliveOnce();
        if (performance.now() >= until) break;
        clearTimeout(resignation);
        resignation = setTimeout(() => say("leads", false), until - performance.now());
        say("leads", true);
        await sleep(1000);
      }
    } catch {
      say("leads", false);
    }
    await sleep(2000);
  }
}
