// Counts under a lock, for `npm run bench -- programs`.
import { setTimeout as sleep } from "node:timers/promises";
import { Etcd3 } from "etcd3";

export default async function main({ hosts, say }) {
  const etcd = new Etcd3({
    hosts,
    defaultCallOptions: ({ isStream }) => (isStream ? {} : { deadline: Date.now() + 2000 }),
  });
  const count = async () => {
    const next = ((await etcd.get("count").number()) ?? 0) + 1;
    await sleep(1500);
    await etcd.put("count").value(next);
    say("counted", next);
  };
  for (;;) {
    await etcd
      .lock("counter")
      .ttl(3)
      .do(count)
      .catch(() => {});
    await sleep(1500 + Math.random() * 2000);
  }
}
