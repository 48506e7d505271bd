import { expect, test } from "vitest";
import { embeddedMembers } from "./embedded-etcd.js";

function host(command: string, config = "") {
  const units = [{ name: "a.service", command: "start", content: `ExecStart=${command}` }];
  const write_files = [{ path: "/etc/config.yaml", content: config }];
  return { cloudConfig: `#cloud-config\n${JSON.stringify({ coreos: { units }, write_files })}` };
}

const INSTALL = "curl -sfL https://get.k3s.io |";
const SERVER = "server: https://cp:6443";
const EXTERNAL = "etcd:\n  # three hosts\n  external:\n    endpoints: []";

test.each([
  ["/opt/bin/kubeadm --v 5 init --upload-certs", "", true],
  ["kubeadm init --config /etc/config.yaml", EXTERNAL, false],
  ["kubeadm init phase certs all", "", false],
  ["kubeadm config print init-defaults", "", false],
  ["echo run kubeadm init", "Then run kubeadm init", false],
  ["kubeadm join cp:6443 \\\n --control-plane", "", true],
  ["kubeadm join --config /etc/config.yaml", "controlPlane:\n  certificateKey: a", true],
  ["kubeadm join cp:6443 # --control-plane", "controlPlaneEndpoint: cp", false],
  ["k3s server", "", false],
  ["k3s server --cluster-init", "", true],
  ["k3s server", "cluster-init: false", false],
  ["k3s server", SERVER, true],
  ["k3s server --disable-etcd", SERVER, false],
  ["k3s server --datastore-endpoint=postgres://db", SERVER, false],
  ["k3s agent --server https://server:6443", "", false],
  [`${INSTALL} sh -`, "", false],
  [`${INSTALL} sh -`, "cluster-init: true", true],
  [`${INSTALL} K3S_URL=https://cp:6443 sh -`, "", false],
  [`${INSTALL} K3S_URL=https://cp:6443 sh -s - server`, "", true],
  [`${INSTALL} sh -s - agent`, SERVER, false],
  ["systemctl enable --now rke2-server.service", "", true],
  ["rke2 server", "disable-etcd: true", false],
  ["rke2 agent --server https://rke2-server:9345", "", false],
])("%j with the file %j is a member: %s", (command, config, expected) => {
  expect(embeddedMembers([host(command, config)])).toEqual([expected]);
});

test("a host that joins a control plane with an external etcd is no member", () => {
  const hosts = [host("kubeadm init", EXTERNAL), host("kubeadm join --control-plane")];
  expect(embeddedMembers(hosts)).toEqual([false, false]);
});

test.each([
  ["rke2-server.service", true],
  ["rke2-agent.service", false],
  ["k3s.service", true],
  ["k3s-agent.service", false],
])("the unit %s of an extension is a member: %s", (unit, expected) => {
  const ignition = { files: { "/etc/config.yaml": SERVER }, links: {}, presets: { [unit]: true } };
  expect(embeddedMembers([{ ignition }])).toEqual([expected]);
});
