// Announces a server for as long as it lives. Mistake: once its lease is lost, it stays unknown.
import { setTimeout as sleep } from "node:timers/promises";
import { Etcd3 } from "etcd3";

export default async function main({ name, hosts, say }) {
  const etcd = new Etcd3({ hosts });
  const lease = etcd.lease(5);
  lease.on("lost", (error) => console.error(error.message));
  await lease.put(`servers/${name}`).value("ready");
  say("registered");
  for (;;) await sleep(1000); // Serves requests.
}
