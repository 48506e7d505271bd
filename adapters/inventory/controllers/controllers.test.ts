import { expect, test } from "vitest";
import { formatDiagnostic, HOUR, MINUTE, SECOND } from "../../../core/kernel/index.js";
import { opensAt } from "../../../core/models/drain-controller/index.js";
import { UTC_TABLE } from "../../../core/models/update/index.js";
import { readControllerManifest, settingsIn } from "../index.js";

const read = (...items: object[]) =>
  readControllerManifest(JSON.stringify({ apiVersion: "v1", kind: "List", items }, null, 1), "f");

function found(...items: object[]) {
  const result = read(...items);
  if (!result?.ok) throw new Error(result?.diagnostics.map(formatDiagnostic).join("\n"));
  return result.value;
}

const workload = (kind: string, container: object, annotations = {}) => ({
  kind,
  metadata: { name: JSON.stringify(container).slice(0, 40), namespace: "system", annotations },
  spec: { template: { spec: { containers: [container] } } },
});
const kured = (args: string[], env: object[] = [], annotations = {}) =>
  workload("DaemonSet", { command: ["/usr/bin/kured"], args, env }, annotations);
const node = (name: string, metadata = {}) => ({ kind: "Node", metadata: { name, ...metadata } });
const utc = (time: string) => Date.parse(`${time}Z`) * 1_000;

test("kured's variables override its flags, and its lock names the holders", () => {
  const lock = { "weave.works/kured-node-lock": '{"maxOwners":2,"locks":[{"nodeID":"a"}]}' };
  const args = ["--period", "10m", "--force-reboot", "--lock-ttl=1h", "--concurrency=2"];
  const { settings } = found(kured(args, [{ name: "KURED_LOCK_TTL", value: "30m" }], lock));
  expect(settings).toMatchObject({ period: 10 * MINUTE, lockTtl: 30 * MINUTE, holders: ["a"] });
  expect(settings).toMatchObject({ afterTimeout: "reboot", pools: [{ max: { value: 2 } }] });
});

test("kured's window is in its time zone, and tests the current weekday", () => {
  const args = ["--reboot-days=sa", "--start-time=10pm", "--end-time=6:00", "--time-zone=East"];
  const { window } = settingsIn(found(kured(args)), (name) => ({
    ...UTC_TABLE,
    offset: name === "East" ? 3_600 : 0,
  }));
  expect(window && opensAt(window, utc("2027-01-11T09:00"))).toBe(utc("2027-01-15T23:00"));
});

test("what can delay kured and isn't modelled is a doubt", () => {
  const args = ["--prometheus-url=x", "--blocking-pod-selector=app in (a, b),!done"];
  const { doubts, settings } = found(kured(args, [{ name: "KURED_PERIOD", valueFrom: {} }]));
  expect(doubts).toEqual([
    "KURED_PERIOD is set outside the manifest",
    "it waits while alerts fire",
  ]);
  expect(settings.blockingPods).toEqual([
    [
      { key: "app", operator: "In", values: ["a", "b"] },
      { key: "done", operator: "DoesNotExist", values: [] },
    ],
  ]);
});

test("a wrong value is refused with its line, and so is a manifest without a controller", () => {
  const message = (result: ReturnType<typeof read>) =>
    result?.ok === false ? result.diagnostics.map(formatDiagnostic).join() : "";
  expect(message(read(kured(["--period=1d"])))).toMatch(/^f:\d\d.*"--period=1d".*a duration/);
  expect(message(read(node("a")))).toContain("no controller");
  expect(readControllerManifest("reboot: { strategy: rolling }", "f")).toBeNull();
});

test("FLUO's grace period is its drain timeout, and a paused node is left alone", () => {
  const annotations = { "flatcar-linux-update.v1.flatcar-linux.net/reboot-paused": "true" };
  const { settings } = found(
    workload("Deployment", { command: ["/bin/update-operator"] }),
    workload("DaemonSet", { command: ["/bin/update-agent", "--grace-period=60"] }),
    node("a", { annotations }),
  );
  expect(settings).toMatchObject({ name: "fluo", drainTimeout: 60 * SECOND, paused: ["a"] });
});

test("custom pools come between master and worker, and old nodes first", () => {
  const pool = (name: string, spec = {}) => ({
    kind: "MachineConfigPool",
    metadata: { name },
    spec,
  });
  const { settings } = found(
    pool("worker", { maxUnavailable: "10%" }),
    pool("infra", { paused: true }),
    pool("master"),
    node("new", { creationTimestamp: "2026-01-01T00:00:00Z" }),
    node("old", { creationTimestamp: "2025-01-01T00:00:00Z" }),
  );
  expect(settings.listed).toEqual(["old", "new"]);
  expect(settings.pools).toMatchObject([
    { name: "master", max: { value: 1 } },
    { name: "infra", isPaused: true },
    { name: "worker", max: { value: 10, isPercent: true } },
  ]);
});

test("a Plan without concurrency picks no node, and one without drain doesn't drain", () => {
  const plan = (name: string, spec: object) => ({
    apiVersion: "upgrade.cattle.io/v1",
    kind: "Plan",
    metadata: { name },
    spec: { nodeSelector: {}, ...spec },
  });
  const agent = { concurrency: 2, prepare: { args: ["prepare", "server"] } };
  const { settings } = found(
    plan("server", { cordon: true }),
    plan("agent", { ...agent, drain: { timeout: 3_600e9 } }),
  );
  expect(settings.pools).toMatchObject([
    { max: { value: 0 }, procedure: { drain: null, cordons: true } },
    { after: ["server"], procedure: { drainTimeout: HOUR, drain: { force: false } } },
  ]);
});
