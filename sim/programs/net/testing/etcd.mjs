// Cases of grpc-js, through the package etcd3. Only app-1 acts; it starts at 5 s.
import { setTimeout as sleep } from "node:timers/promises";
import { Etcd3 } from "etcd3";

const outcome = (promise) => promise.catch((error) => error.message);
const noRetries = { global: { execute: (task) => task() } };

async function watch(etcd, say) {
  const watcher = await etcd.watch().key("a").create();
  watcher.on("put", ({ value }) => say("put", String(value)));
  watcher.on("disconnected", () => say("disconnected"));
  return watcher;
}

const CASES = {
  async calls(hosts, say) {
    const etcd = new Etcd3({ hosts });
    const watcher = await watch(etcd, say);
    const lease = etcd.lease(3);
    await lease.put("a").value("é");
    await sleep(10_000);
    say("value", await etcd.get("a"));
    lease.release();
    await sleep(5000);
    say("value", await etcd.get("a"));
    await watcher.cancel();
    etcd.close();
  },
  async login(hosts, say) {
    const etcd = new Etcd3({ hosts });
    await etcd.role("root").create();
    await (await etcd.user("root").create("secret")).addRole("root");
    await etcd.auth.authEnable();
    for (const password of ["secret", "wrong"]) {
      const user = new Etcd3({ hosts, auth: { username: "root", password } });
      say(
        "put",
        await outcome(
          user
            .put("a")
            .value("b")
            .exec()
            .then(() => "done"),
        ),
      );
    }
  },
  async put(hosts, say) {
    const etcd = new Etcd3({ hosts, faultHandling: noRetries });
    say(
      "put",
      await outcome(
        etcd
          .put("a")
          .value("b")
          .options({ deadline: Date.now() + 2000 })
          .exec(),
      ),
    );
  },
  watch: (hosts, say) => watch(new Etcd3({ hosts }), say),
  pings(hosts, say) {
    const grpcOptions = { "grpc.keepalive_time_ms": 6000, "grpc.keepalive_timeout_ms": 1000 };
    return watch(new Etcd3({ hosts, grpcOptions }), say);
  },
  async endpoints(hosts, say) {
    const etcd = new Etcd3({ hosts: `ipv4:10.0.2.2:2379,${hosts[0]}` });
    say("value", await etcd.get("a"));
  },
  async waits(hosts, say) {
    const client = new Etcd3({ hosts }).pool.hosts[0].getServiceClient("KV");
    client.waitForReady(Infinity, (error) => say("ready", error === undefined));
  },
};

export default async function main({ name, hosts, say }) {
  if (name !== "app-1") return;
  // A run begins at midnight.
  await sleep(5000 - (Date.now() % 86_400_000));
  await CASES[process.argv[2]](hosts, say);
}
