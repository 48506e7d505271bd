// Puts mails into an outbox. All attempts for one mail have the same key.
import { randomUUID } from "node:crypto";
import { setTimeout as sleep } from "node:timers/promises";
import { Etcd3 } from "etcd3";

export default async function main({ hosts, say }) {
  const etcd = new Etcd3({ hosts, defaultCallOptions: () => ({ deadline: Date.now() + 2000 }) });
  for (;;) {
    const mail = randomUUID();
    const enqueue = () => etcd.put(`outbox/${mail}`).value(mail).exec();
    while (!(await enqueue().catch(() => false))) await sleep(500);
    say("queued", mail);
    await sleep(2000);
  }
}
