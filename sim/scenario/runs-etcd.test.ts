import { expect, test } from "vitest";
import { runsEtcd } from "./scenario.js";

const ignition = (...units: object[]) => JSON.stringify({ systemd: { units } });

test.each([
  ["#cloud-config\n# These hosts need no etcd.\n", false],
  ["hostname: etcd-client\nusers: [] # not etcd\n", false],
  [
    ignition({ name: "a.service", contents: "[Unit]\nDescription=No etcd\nAfter=etcd.service" }),
    false,
  ],
  [ignition({ contents: "[Unit]\n# last" }, { name: "etcd-member.service" }), true],
  ["coreos:\n  etcd2: # the store\n    name: a\n", true],
  ["ExecStart=/usr/bin/docker run quay.io/coreos/etcd:v3.5.0", true],
  ["#!/bin/sh\n[ $# = 0 ] && systemctl start etcd2", true],
])("whether %j may start etcd", (cloudConfig, expected) => {
  expect(runsEtcd({ cloudConfig })).toBe(expected);
});
