import { expect, test } from "vitest";
import { parseScenario } from "./parse.js";
import { runsEtcd } from "./runs-etcd.js";

const config = (value: object) => `#cloud-config\n${JSON.stringify(value)}`;
const unit = (name: string, more: object) =>
  config({ coreos: { units: [{ name, command: "start", ...more }] } });
const app = (content: string) => unit("app.service", { content });
const file = (path: string, content: string) => config({ write_files: [{ path, content }] });

test.each([
  ["#cloud-config\n# These hosts need no etcd.\nhostname: etcd-client\n", false],
  [config({ write_files: [{ path: "/etc/motd", content: "etcd runs elsewhere" }] }), false],
  [config({ coreos: { fleet: { etcd_servers: "http://etcd:2379" } } }), false],
  [app("Description=No etcd\nAfter=etcd.service\nUser=etcd"), false],
  [app("ExecStart=/usr/bin/etcdctl snapshot save /var/lib/etcd"), false],
  [
    app("ExecStart=/usr/bin/docker run -v /var/lib/etcd:/data -e URL=http://etcd:2379 backup"),
    false,
  ],
  [unit("etcd2.service", { mask: true }), false],
  [unit("etcd-member.service", {}), true],
  [config({ coreos: { etcd2: { name: "a" } } }), true],
  [app("Requires=docker.service etcd2.service"), true],
  [app("ExecStart=/opt/bin/etcd --name a"), true],
  [app("ExecStart=/usr/bin/docker run \\\n  quay.io/coreos/etcd:v3.5.0"), true],
  ["#!/bin/sh\n[ $# = 0 ] && systemctl start etcd2", true],
  [app('ExecStart=/usr/bin/docker run "quay.io/coreos/etcd:v3.5.0"'), true],
  [app("ExecStart=/usr/bin/docker run $REGISTRY/etcd:3"), true],
  [app("ExecStart=/usr/bin/docker run --health-cmd 'etcdctl endpoint health' bitnami/etcd"), true],
  [app("ExecStart=/usr/bin/docker start -a etcd"), true],
  [app("ExecStart=/usr/bin/rkt run docker://quay.io/coreos/etcd:v3.3"), true],
  [app("ExecStart = /usr/bin/env ionice -c2 etcd"), true],
  [app("ExecStart=/var/lib/etcd/bin/etcd"), true],
  [app("ExecStart=/opt/etcd-v3.5.0"), true],
  [app("ExecStart=/bin/sh -c 'mkdir -p /data/etcd && $BIN/etcd'"), true],
  ["#!/bin/sh\nIMAGE=bitnami/etcd\ndocker run $IMAGE", true],
  ["#!/bin/sh\r\nservice etcd start\r\n", true],
  [file("/etc/kubernetes/manifests/a.yaml", "  - image: registry.k8s.io/etcd:3.5.15-0"), true],
  [file("/etc/app.env", "IMAGE=quay.io/coreos/etcd:v3.5.0"), true],
  [file("/etc/app.yaml", "store: etcd"), false],
  ["#!/bin/sh\necho 'no etcd here'; sudo chown etcd:etcd /data/etcd", false],
  ["#!/bin/sh\nsystemctl disable --now etcd2.service", false],
  [app("Environment=BACKEND=etcd\nExecStart=/bin/bash -ec 'echo no etcd here'"), false],
  [app("ExecStart=/bin/sh -c 'docker run --net host etcd'"), true],
  [app("ExecStartPre=-/usr/bin/mkdir -p /data/etcd"), false],
  [app("ExecStart=/opt/api --etcd-servers=etcd:2379 --ca /etc/ssl/etcd/ca.pem"), false],
  [app("ExecStart=/opt/confd -backend etcd --store=etcd"), false],
  [app("ExecStart=/usr/bin/docker run quay.io/coreos/etcd:v3.5.0 etcdctl defrag"), false],
])("whether %j starts etcd", (cloudConfig, expected) => {
  expect(runsEtcd({ cloudConfig })).toBe(expected);
});

test.each([true, false])("a Butane config starts etcd if its unit is enabled: %s", (enabled) => {
  const systemd = { units: [{ name: "etcd-member.service", enabled }] };
  const butane = JSON.stringify({ variant: "flatcar", version: "1.0.0", systemd });
  const hosts = [{ name: "a", os: { version: "4081.2.0" }, butane }];
  const parsed = parseScenario(JSON.stringify({ orrery: 1, name: "s", duration: "1m", hosts }), {
    file: "s.yaml",
  });
  expect(parsed.ok && parsed.value.hosts.map(runsEtcd)).toEqual([enabled]);
});
