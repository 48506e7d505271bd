/** The tests in which planted mistakes of hosts must show. They have the properties that a user would write. */
import { type Cluster, type ClusterOptions, cluster } from "../../check/cluster/index.js";
import { THIS_THREAD } from "../../sim/runs/index.js";

const served = (options: ClusterOptions): Cluster =>
  cluster({ hosts: 5, ...options })
    .unit("web@.service", "[Service]\nExecStart=/bin/web\nRestart=always")
    .at("5s", "start web@{1..2}.service")
    .eventually("two copies run", (now) => now.running("web@*").length === 2)
    .eventually("etcd and fleet run everywhere", ({ hosts }) =>
      hosts.every(({ units }) =>
        ["etcd2.service", "fleet.service"].every((unit) => units.get(unit) === "active"),
      ),
    );

const updated = (options: ClusterOptions): Cluster =>
  served(options)
    .at("20s", "publish 1010.0.0")
    .eventually(
      "all hosts are updated, and the lock is free",
      (now) =>
        now.hosts.every(({ version }) => version === "1010.0.0") && now.lockHolders.length === 0,
      { within: "20m" },
    );

const FAULTS = { none: "none", blind: { except: ["nemesis"] }, aimed: "default" } as const;

export type Search = keyof typeof FAULTS;

/** For each test, whether a seed of this search fails it. */
export function testsOf(search: Search): ((seed: number) => Promise<boolean>)[] {
  return [updated, served].map((make) => {
    const subject = make({ faults: FAULTS[search] }).subject();
    return async (seed) =>
      (await THIS_THREAD.run({ ...subject, seed, plan: null, ends: "failure" })).failed;
  });
}
