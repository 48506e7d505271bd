/** `lease-run.ts SEEDS none|faults` checks the lease with the built package, as a user's test does, and prints its CPU seconds. */
import type * as Orrery from "../check/index.js";
import { lease } from "./lease-protocol.js";

const { cluster }: typeof Orrery = await import(
  new URL("../dist/check/cluster/index.js", import.meta.url).href
);

/** This lease does not survive the clock steps of the default faults. */
const budget = {
  from: "8s",
  until: "40s",
  keep: "nothing",
  hosts_at_once: 3,
  partition: { count: "1..2", for: "1s..20s" },
  link: { count: "1..2", for: "1s..20s", loss: "0%..50%" },
  crash: { count: "1..3", for: "1s..10s" },
};

const [seeds, faults] = process.argv.slice(2);
const before = process.cpuUsage();
await cluster({ etcd: false, faults: faults === "none" ? "none" : { budget } })
  .daemon(lease, { copies: 3 })
  .always("one holder", (now) => now.states(lease).filter(({ leads }) => leads).length <= 1)
  .check({ seeds: Number(seeds) });
const { user, system } = process.cpuUsage(before);
console.log((user + system) / 1e6);
