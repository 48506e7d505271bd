// Publishes a setting on one member and reads it on another. A default read is linearizable.
import { setTimeout as sleep } from "node:timers/promises";
import { Etcd3 } from "etcd3";

const defaultCallOptions = () => ({ deadline: Date.now() + 2000 });

export default async function main({ name, hosts, say }) {
  const [writer, reader] = hosts.map((host) => new Etcd3({ hosts: host, defaultCallOptions }));
  for (;;) {
    await sleep(1000);
    try {
      const { header } = await writer.put("setting").value(name);
      await sleep(500);
      const { kvs } = await reader.get("setting").exec();
      say("read", { written: Number(header.revision), seen: Number(kvs[0]?.mod_revision ?? 0) });
    } catch {} // etcd is away.
  }
}
