import { expect, test } from "vitest";
import { readConfigFile } from "./etcd-config-file.js";
import { addressOf, initialCluster } from "./testing/cluster.js";
import { type Settings, simulate } from "./testing/etcd-flags.js";

const three = (more: Settings = {}) =>
  [0, 1, 2].map((index) => ({
    name: `h${index}`,
    "initial-cluster": initialCluster([0, 1, 2]),
    "initial-advertise-peer-urls": `http://${addressOf(index)}:2380`,
    ...more,
  }));

test.each([
  ["http://0.0.0.0:2380", true],
  ["http://[::]:2380", true],
  ["http://localhost:2380", false],
  ["http://0.0.0.0:7001", false],
])("members that listen on %s form a cluster: %s", (url, expected) => {
  const { forms, cluster } = simulate(three({ "listen-peer-urls": url }));
  expect(forms).toBe(expected);
  expect(cluster.factsOf("etcd.not-listening")).toHaveLength(expected ? 0 : 3);
});

test("etcd listens on localhost by default, which only a member with peers notices", () => {
  expect(simulate(three()).forms).toBe(false);
  const { forms, cluster } = simulate([{ name: "h0" }]);
  expect(forms).toBe(true);
  expect(cluster.factsOf("etcd.not-listening")).toEqual([]);
});

test("etcd2 needs neither listen URLs nor the v2 switch", () => {
  expect(simulate(three(), { program: "/usr/bin/etcd2" }).v2).toEqual([200, 200, 200]);
});

test("a host name in a listen URL ends etcd", () => {
  const { cluster } = simulate([{ "listen-peer-urls": "http://h0:2380" }]);
  expect(cluster.factsOf("host.settings-rejected")[0]?.message).toContain("expected IP in URL");
});

test.each([
  ["3.3.27", {}, 200],
  ["3.3.27", { "enable-v2": "false" }, 404],
  ["3.5.13", {}, 404],
  ["3.5.13", { "enable-v2": "true" }, 200],
  ["3.6.16", {}, 404],
])("etcd %s with %j answers v2 with %i", (version, settings, status) => {
  expect(simulate([settings], { version }).v2).toEqual([status]);
});

test("a missing configuration file makes etcd a stand-in", () => {
  const { cluster } = simulate([{ "config-file": "/run/etcd.yaml" }]);
  expect(cluster.factsOf("host.not-modelled")).toMatchObject([{ instead: "etcd" }]);
});

test("a configuration file has sections for TLS, and its errors have a line", () => {
  const text = "discovery:\nenable-v2: yes\npeer-transport-security: { auto-tls: true }\n";
  expect(readConfigFile("/a", text)).toMatchObject({
    ETCD_DISCOVERY: "",
    ETCD_ENABLE_V2: "true",
    ETCD_PEER_AUTO_TLS: "true",
  });
  expect(readConfigFile("/a", "name: a\nb: c: d\n")).toMatch(/^\/a:2: /);
});
