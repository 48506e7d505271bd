import { readFileSync } from "node:fs";
import { expect, test } from "vitest";
import { parseScenario } from "../../scenario/index.js";
import { judge } from "./judge.js";

/** Three hosts without etcd, each with web.service and db.service. */
function verdictOf(rest: string, { duration = "6m", restart = "always" } = {}) {
  const unit = (name: string) =>
    `{ name: ${name}.service, command: start, content: "[Service]\\nExecStart=/bin/${name}\\nRestart=${restart}" }`;
  const text = `orrery: 1
name: shop
duration: ${duration}
hosts: [{ group: node, count: 3, member: false, boot: 20s, os: { version: 1.0.0 } }]
cloud_config:
  node: |
    #cloud-config
    coreos: { units: [${unit("web")}, ${unit("db")}] }
${rest}`;
  const parsed = parseScenario(text, { file: "shop.yaml" });
  if (!parsed.ok) throw new Error(JSON.stringify(parsed.diagnostics));
  const { failed, first, crash } = judge({ scenario: parsed.value, seed: 1 });
  expect([crash, first?.name ?? "recovery"], first?.detail).toEqual([null, "recovery"]);
  return failed ? first?.detail : "passed";
}

const update = (defect: string, hosts = "node") => `
releases: [{ version: 1.0.0 }, { version: 2.0.0, defects: [${defect}] }]
update: { version: 1.0.0 }
reboot: { strategy: reboot }
timeline:
  - { at: 2m, do: publish, version: 2.0.0 }
  - { at: 2m, do: attempt-update, hosts: ${hosts} }
`;
const HANG = update("{ kind: hang-on-boot }");
const KILL = (unit: string) =>
  `{ at: 1m, for: 1s, kind: kill-process, host: node-1, unit: ${unit}.service }`;

test("a release that leaves the hosts down fails the run, and a good one passes", () => {
  expect(verdictOf(HANG)).toMatch(/ran on no host.*hangs at boot.*10 min after the end/);
  expect(verdictOf(update(""))).toBe("passed");
});

test("a run that ends during a reboot waits for it", () => {
  const early = { duration: "2m30s" };
  expect(verdictOf(update("", "node"), early)).toBe("passed");
  expect(verdictOf(update("{ kind: hang-on-boot }", "node-1"), early)).toMatch(/^node-1 was down/);
});

test("a fault that outlasts the run gets time to end, and its effects too", () => {
  const crash = "faults: { plan: [{ at: 5m, for: 9m, kind: crash, host: node-1 }] }";
  expect(verdictOf(crash)).toBe("passed");
});

test("a service that a fault has killed must return", () => {
  const faults = `faults: { plan: [${KILL("web")}] }`;
  expect(verdictOf(faults, { restart: "no" })).toMatch(/^web.service was down on node-1/);
  expect(verdictOf(faults)).toBe("passed");
});

test("a host that the scenario keeps away is no harm, but it excuses no other host", () => {
  const off = "  - { at: 1m, do: power-off, hosts: node-3 }";
  expect(verdictOf(`timeline:\n${off}`)).toBe("passed");
  expect(verdictOf("faults: { plan: [{ at: 1m, for: 9h, kind: crash, host: node-3 }] }")).toBe(
    "passed",
  );
  expect(verdictOf(update("{ kind: hang-on-boot }", "node-1") + off)).toMatch(/node-1/);
});

test.each([
  ["{ hosts_down: 3 }", true],
  ["{ unit: web.service, active: 0 }", true],
  ["{ hosts_down: 0..3 }", false],
  ["{ hosts_down: 0, at: 1m }", false],
  ["{ unit: web.service, active: 3, at: 1m }", false],
  ["{ facts: host.rebooting, count: 3, during: 0s.. }", false],
])("with the expectation %s, hosts that hang are expected: %s", (expectation, isExpected) => {
  expect(verdictOf(`${HANG}expect: [${expectation}]`) === "passed").toBe(isExpected);
});

test("hosts that keep falling back from a release fail the run, until it is withdrawn", () => {
  const panic = update("{ kind: panic-on-boot, after: 1s }");
  const long = { duration: "35m" };
  expect(verdictOf(panic, { duration: "3m" })).toMatch(/panicked on 2.0.0/);
  expect(verdictOf(panic, long)).toMatch(/panicked on 2.0.0.*installed it again/);
  expect(verdictOf(`${panic}  - { at: 25m, do: publish, version: 1.0.0 }`, long)).toBe("passed");
});

test.each([
  ["{ hosts_on: 1.0.0, count: all }", true],
  ["{ hosts_on: 2.0.0, count: 0 }", true],
  ["{ hosts_on: 1.0.0, count: 0..3 }", false],
  ["{ hosts_on: 2.0.0, count: 0..3 }", false],
])("with the expectation %s, a release that fails is expected: %s", (expectation, isExpected) => {
  const panic = update("{ kind: panic-on-boot, after: 1s }");
  const verdict = verdictOf(`${panic}expect: [${expectation}]`, { duration: "35m" });
  expect(verdict === "passed").toBe(isExpected);
});

test("a reboot that a scenario expects does not excuse a later one that never ends", () => {
  const reboot = "  - { at: 40s, do: reboot, hosts: node-2 }\nexpect: [{ hosts_down: 1, at: 50s }]";
  expect(verdictOf(update("{ kind: hang-on-boot }", "node-1") + reboot)).toMatch(
    /node-1.*hangs at boot/,
  );
});

test("a scenario that expects one harm fails on another", () => {
  const crash = "processes: { db: { exits: { after: 30s, code: 1 } } }";
  const expecting = (expectation: string, more = "") =>
    verdictOf(`faults: { plan: [${KILL("web")}] }\nexpect: [${expectation}]\n${more}`, {
      restart: "no",
    });
  expect(expecting("{ unit: web.service, active: 2 }")).toBe("passed");
  expect(expecting("{ unit: web.service, active: 2.. }")).toMatch(/^web.service/);
  expect(expecting("{ unit: web.service, active: 1, on: node-2 }")).toMatch(/^web.service/);
  expect(expecting("{ unit: web.service, active: 2 }", crash)).toMatch(/^db.service/);
});

test("a service that is expected to fail excuses no other one that fails in the same way", () => {
  const both =
    "processes: { db: { exits: { after: 30s, code: 1 } }, web: { exits: { after: 30s, code: 1 } } }";
  const expecting = `${both}\nexpect: [{ unit: web.service, active: 0 }]`;
  expect(verdictOf(expecting, { restart: "no" })).toMatch(/^db.service/);
});

test("an exact count of active units does not expect that they hang", () => {
  const hangs = update("{ kind: hang, unit: web.service, after: 5s }");
  expect(verdictOf(`${hangs}expect: [{ unit: web.service, active: 3 }]`)).toMatch(/did not work/);
  expect(verdictOf(`${hangs}expect: [{ facts: host.unit-hung, count: 3, during: 0s.. }]`)).toBe(
    "passed",
  );
});

test("a host may wait long for the reboot lock while others keep updating", () => {
  const text = readFileSync("scenarios/update/stories/unlocked-too-early.yaml", "utf8")
    .replace(/^expect:.*/ms, "")
    .replace(/, defects: .*\]/, "")
    .replace("duration: 25m", "duration: 44m")
    .replace("size: 3", "size: 12")
    .replace("count: 3", "count: 12\n    boot: 5m")
    .replace("at: 4m", "at: 8m");
  const parsed = parseScenario(text, { file: "queue.yaml" });
  expect(parsed.ok && judge({ scenario: parsed.value, seed: 1 }).broken).toEqual([]);
});

test("accept switches the property off", () => {
  expect(verdictOf(`${HANG}accept: [recovery]`)).toBe("passed");
});
