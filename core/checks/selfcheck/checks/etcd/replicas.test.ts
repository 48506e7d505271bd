import { expect, test } from "vitest";
import {
  etcdConfig,
  hostConfigOf,
  initialCluster,
  TestCluster,
} from "../../../../host/testing/cluster.js";
import { differentReplicas } from "./replicas.js";

test("members that have applied the same entries have the same alarms and users", () => {
  const configs = [0, 1, 2].map((i) =>
    hostConfigOf(i, {
      cloudConfig: etcdConfig({ name: `h${i}`, "initial-cluster": initialCluster([0, 1, 2]) }),
    }),
  );
  const cluster = new TestCluster(configs);
  cluster.powerOn().run(15);
  const hosts = [0, 1, 2].map((node) => cluster.host(node));
  expect(differentReplicas(hosts)).toBeNull();
  const stores = hosts[2]?.member?.run?.stores;
  if (stores === undefined) throw new Error("the member does not run");
  stores.alarms.set("nospace/1", { member: "1", alarm: "nospace" });
  expect(differentReplicas(hosts)).toEqual({
    detail: `two members have other alarms at entry ${stores.applied.index}`,
    nodes: [0, 2],
  });
  stores.applied.index++;
  expect(differentReplicas(hosts)).toBeNull();
});
