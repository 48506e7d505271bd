import { expect, test } from "vitest";
import { standIns } from "../../../sim/twin/index.js";
import { readHosts } from "../../flags/hosts.js";
import { scratch } from "../../testing/program.js";
import { list, nodes, plan, pods } from "./testing/cluster.js";

const folder = scratch();
const gate = folder.file("gate.yaml", "reboot: { quorum_gate: true }\n");

/** Ready nodes of the control plane. The etcd pods of the first `crashing` are not ready. */
const controlPlane = (count: number, crashing: number) =>
  nodes(count).flatMap((node, i) => {
    const name = `n${i + 1}`;
    const [pod] = pods(`etcd-${name}`, [i + 1], {
      labels: { component: "etcd" },
      annotations: { "kubernetes.io/config.mirror": "x" },
      ownerReferences: [{ apiVersion: "v1", kind: "Node", name, controller: true }],
    });
    const conditions = [{ type: "Ready", status: i < crashing ? "False" : "True" }];
    return [
      { ...node, metadata: { name, labels: { "node-role.kubernetes.io/control-plane": "" } } },
      { ...pod, status: { phase: "Running", conditions } },
    ];
  });

test.each([
  [3, 0, true],
  [3, 1, false],
  [5, 1, true],
  [5, 2, false],
])(
  "all plans agree whether %i members with %i crashing pods can spare one",
  async (count, crashing, can) => {
    const files = { a: list(...controlPlane(count, crashing)) };
    const { text } = await plan("rollout -n 4 -w 1", files);
    expect(text).toMatch(
      can ? /etcd keeps its quorum/ : /^Failed \(quorum\): etcd loses its quorum.*n1/,
    );
    const driven = await plan(`rollout -n 4 -w 1 --policy ${gate}`, files);
    expect(driven.text.includes("none can be spared")).toBe(!can);
    expect((await plan("capacity --lose host --require quorum", files)).code).toBe(can ? 0 : 1);
  },
);

test("simulated hosts begin with the crashed members of their dump", () => {
  const hosts = folder.file("dump.json", JSON.stringify(list(...controlPlane(5, 2))));
  const readings = standIns(readHosts({ hosts }, 0, true).described);
  expect(readings.map(({ status }) => status?.etcd?.role).join(" ")).toBe(
    "down down leader follower follower",
  );
});
