import { expect, test } from "vitest";
import { MILLISECOND, SECOND } from "../../core/kernel/index.js";
import { simulateHosts } from "../runs/index.js";
import { scenarioOf } from "../scenario/testing.js";

/** All that looks at the busy members h-1 (the leader), h-2 and h-3 show between 4 s and 6 s. */
function seen({ fault = "", quota = 0 }): string[][] {
  const scenario = scenarioOf(`orrery: 1
name: members
duration: 1m
etcd: { heartbeat: 1s, election: 10s }
hosts:
  - group: h
    count: 3
    address: 10.0.0.1
    os: { family: rauc, version: "1" }
    cloud_config: |
      #cloud-config
      coreos:
        etcd2:
          initial-cluster: h-1=http://10.0.0.1:2380,h-2=http://10.0.0.2:2380,h-3=http://10.0.0.3:2380
          initial-advertise-peer-urls: http://$private_ipv4:2380
        units:
          - name: etcd2.service
            command: start
            drop-ins: [{ name: q.conf, content: "[Service]\\nEnvironment=ETCD_QUOTA_BACKEND_BYTES=${quota}" }]
start: { leader: h-1 }
clients: [{ group: writer, count: 2, members: [h-1], pause: 5ms..20ms, mix: { put: 1 } }]
faults: { plan: [${fault && `{ at: 1s, for: 30s, ${fault} }`}] }
`);
  const simulation = simulateHosts({ scenario, seed: 1 });
  const found = [0, 1, 2].map(() => new Set<string>());
  for (let at = 4 * SECOND; at < 6 * SECOND; at += 7 * MILLISECOND) {
    simulation.advance(at);
    for (const [node, texts] of found.entries()) {
      const member = simulation.operator.drivers.hosts.look(node).reading.status?.etcd;
      texts.add(member?.trouble ?? member?.alarms?.join() ?? member?.role ?? "");
    }
  }
  return found.map((texts) => [...texts]);
}

test.each([
  [{}, ["leader", "follower", "follower"]],
  [{ fault: "kind: slow-disk, host: h-3, delay: 50ms" }, ["leader", "follower", "follower"]],
  [{ fault: "kind: slow-disk, host: h-3, delay: 2s" }, ["leader", "follower", "behind"]],
  [{ fault: "kind: link, between: [[h-1], [h-3]], delay: 2s" }, ["leader", "follower", "behind"]],
  [{ fault: "kind: partition, between: [[h-2], [h-1, h-3]]" }, ["leader", "behind", "follower"]],
  [{ quota: 30_000 }, ["NOSPACE", "NOSPACE", "NOSPACE"]],
])("with %j, every look shows %j", (setup, shown) => {
  expect(seen(setup)).toEqual(shown.map((text) => [text]));
});

test("a leader that is cut off from its quorum cannot read", () => {
  expect(seen({ fault: "kind: partition, between: [[h-1], [h-2, h-3]]" })[0]).toEqual(["no-read"]);
});
