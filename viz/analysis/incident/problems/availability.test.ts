import { expect, test } from "vitest";
import { drawFaultPlan } from "../../../../sim/faults/index.js";
import { createSimulation, parseScenario } from "../../../../sim/index.js";
import { runHeader } from "../../../../sim/runs/index.js";
import { Timeline } from "../../timeline/index.js";
import { leaderOutages, quorumOutages } from "./outages.js";

const PEERS = [1, 2, 3].map((n) => `n-${n}=http://10.8.0.${n}:2380`).join(",");

const SCENARIO = `orrery: 1
name: outages
duration: 70s
hosts:
  - group: n
    count: 3
    address: 10.8.0.1
    os: { version: 1.0.0 }
    boot: 1s..2s
    cloud_config: |
      #cloud-config
      coreos:
        etcd2: { initial-cluster: "${PEERS}", initial-advertise-peer-urls: "http://$private_ipv4:2380" }
        units: [{ name: etcd2.service, command: start }]
faults:
  plan:
    - { at: 10s, for: 5s, kind: crash, host: n-1 }
    - { at: 12s, for: 15s, kind: partition, between: [[n-2], [n-1, n-3]] }
timeline:
  - { at: 30s, do: power-off, hosts: [n-3] }
  - { at: 35s, do: partition, between: [[n-1], [n-2]] }
  - { at: 50s, do: heal }
  - { at: 60s, do: power-off, hosts: [n-2] }
`;

test("a log of format 1 has the outages that the simulator would have recorded", () => {
  const parsed = parseScenario(SCENARIO, { file: "outages.yaml" });
  if (!parsed.ok) throw new Error(JSON.stringify(parsed.diagnostics));
  const origin = { scenario: parsed.value, seed: 1, plan: drawFaultPlan(parsed.value, 1) };
  const header = runHeader(origin);
  const [recorded, old] = [new Timeline(header), new Timeline({ ...header, orrery: 1 })];
  const simulation = createSimulation(origin, {
    record(record) {
      recorded.append(record);
      if (!record.kind.startsWith("cluster.")) old.append(record);
    },
  });
  simulation.advance(parsed.value.duration);
  simulation.finish();
  expect(quorumOutages(old)[0]?.spans.map(({ from }) => from / 1e6)).toEqual([12, 35, 60]);
  expect(quorumOutages(old)).toEqual(quorumOutages(recorded));
  expect(leaderOutages(old)).toEqual(leaderOutages(recorded));
});
