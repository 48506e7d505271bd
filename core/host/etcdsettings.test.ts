import { expect, test } from "vitest";
import { HOUR, MILLISECOND, SECOND } from "../kernel/index.js";
import { memberSettings, withFlags } from "./etcdsettings.js";
import { etcdConfig, hostConfigOf, TestCluster } from "./testing/cluster.js";

const SCENARIO = hostConfigOf(0).etcd;

const settingsOf = (environment: Readonly<Record<string, string>>) => {
  const read = memberSettings(environment, SCENARIO);
  return read.ok ? read.settings : read.error;
};

test("settings of the environment replace those of the scenario", () => {
  expect(settingsOf({})).toMatchObject({ tick: SCENARIO.heartbeat, electionTicks: 10 });
  const environment = {
    ETCD_HEARTBEAT_INTERVAL: "500",
    ETCD_ELECTION_TIMEOUT: "10000",
    ETCD_SNAPSHOT_COUNT: "77",
    ETCD_STRICT_RECONFIG_CHECK: "false",
    ETCD_QUOTA_BACKEND_BYTES: "1000000",
    ETCD_AUTO_COMPACTION_RETENTION: "2",
  };
  expect(settingsOf(environment)).toMatchObject({
    tick: 500 * MILLISECOND,
    electionTicks: 20,
    snapshotCount: 77,
    strictReconfigCheck: false,
    quotaBytes: 1_000_000,
    autoCompaction: { mode: "periodic", retention: 2 * HOUR },
  });
});

test("settings that etcd rejects end it with etcd's message", () => {
  expect(settingsOf({ ETCD_ELECTION_TIMEOUT: "300" })).toContain("at least as 5 times");
  expect(settingsOf({ ETCD_SNAPSHOT_COUNT: "many" })).toMatch(
    /^invalid value "many" for ETCD_SNAP/,
  );
  expect(settingsOf({ ETCD_INITIAL_CLUSTER_STATE: "old" })).toContain("not one of new, existing");
  const both = { ETCD_DISCOVERY: "https://a/b", ETCD_INITIAL_CLUSTER: "a=http://a:2380" };
  expect(settingsOf(both)).toContain("multiple discovery or bootstrap flags");
});

test("a flag takes precedence over a variable", () => {
  const argv = ["/usr/bin/etcd2", "--name=b", "-force-new-cluster", "--election-timeout", "5000"];
  expect(withFlags({ ETCD_NAME: "a" }, argv)).toEqual({
    ETCD_NAME: "b",
    ETCD_FORCE_NEW_CLUSTER: "true",
    ETCD_ELECTION_TIMEOUT: "5000",
  });
  const environment = {};
  expect(withFlags(environment, ["etcd2"])).toBe(environment);
});

test("a cloud-config's timeouts apply to the member, and a changed drop-in after a restart", () => {
  const settings = { "heartbeat-interval": "500", "election-timeout": "10000" };
  const cluster = new TestCluster([hostConfigOf(0, { cloudConfig: etcdConfig(settings) })]);
  cluster.powerOn().run(60);
  expect(cluster.host(0).member?.config).toMatchObject({ tick: SECOND / 2, electionTicks: 20 });
  const path = "/etc/systemd/system/etcd2.service.d/99-slow.conf";
  const text = "[Service]\nEnvironment=ETCD_ELECTION_TIMEOUT=20000\n";
  cluster.tell(0, { kind: "install-file", path, text });
  cluster.tell(0, { kind: "operator", action: "reboot" }).run(60);
  expect(cluster.host(0).member?.config.electionTicks).toBe(40);
  expect(cluster.leader()).toBe(0);
});

test("rejected settings are reported once, however often systemd starts etcd again", () => {
  const cloudConfig = etcdConfig({ "election-timeout": "200" });
  const cluster = new TestCluster([hostConfigOf(0, { cloudConfig })]).powerOn().run(60);
  expect(cluster.factsOf("host.settings-rejected")).toMatchObject([
    { unit: "etcd2.service", program: "etcd", message: expect.stringContaining("200ms") },
  ]);
});

test.each([
  ["v3.5.13", "3.6.16"],
  ["3.3.27-0", "3.4.23"],
  ["latest", SCENARIO.version],
])("etcd from an image with the tag %s is modelled by the release %s", (tag, release) => {
  const units = `  units:
    - name: store.service
      command: start
      content: |
        [Service]
        ExecStart=/usr/bin/podman run -e ETCD_NAME=one localhost:5000/etcd:${tag}
`;
  const cluster = new TestCluster([hostConfigOf(0, { cloudConfig: etcdConfig({}, units) })]);
  const { member } = cluster.powerOn().run(10).host(0);
  expect(member?.config).toMatchObject({ name: "one", version: release });
});
