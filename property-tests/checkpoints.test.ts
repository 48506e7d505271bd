import { mkdtempSync, rmSync, writeFileSync } from "node:fs";
import { tmpdir } from "node:os";
import { join } from "node:path";
import { expect, onTestFinished, test } from "vitest";
import type { Plugin } from "../core/checks/cluster/index.js";
import type { DaemonDefinition } from "../core/host/index.js";
import { type LogRecord, SECOND } from "../core/kernel/index.js";
import { fieldsOf } from "../core/view/index.js";
import { drawFaultPlan } from "../sim/faults/index.js";
import { loadPlugins, loadScenario, withPlugins } from "../sim/index.js";
import { runHeader, runToEnd } from "../sim/runs/index.js";
import { scenarioOf } from "../sim/scenario/testing.js";
import { problemsIn, storyOf } from "../viz/analysis/incident/index.js";
import { facts, Timeline } from "../viz/analysis/timeline/index.js";

interface Setting {
  readonly method?: string;
  /** Keys of `reboot.checkpoint`. */
  readonly keys?: string;
  /** Lines of the unit's [Service]. */
  readonly service?: string;
  /** What the new release changes. */
  readonly changes?: string;
  readonly plugins?: readonly Plugin[];
}

/** Updates one host whose app.service is checkpointed. */
function update({ method = "reboot", keys = "", service = "", changes, plugins = [] }: Setting) {
  const scenario = scenarioOf(`orrery: 1
name: kept
duration: 5m
hosts:
  - name: box
    os: { version: 1.0.0 }
    boot: 20s
    cloud_config: |
      #cloud-config
      coreos:
        units: [{ name: app.service, command: start, content: "[Service]\\nExecStart=/bin/app\\n${service}" }]
releases:
  - { version: 1.0.0 }
  - { version: 2.0.0, size: 1MB, defects: [${changes ? `{ kind: breaks-restore, changes: ${changes} }` : ""}] }
update: { version: 2.0.0, first_check: 30s }
reboot: { strategy: reboot, method: ${method}, checkpoint: { units: app, ${keys} } }
expect: [{ hosts_on: 2.0.0, count: 1 }]`);
  const records: LogRecord[] = [];
  const { verdict } = runToEnd(
    { scenario: withPlugins(scenario, plugins), seed: 1 },
    { record: (record) => void records.push(record) },
  );
  expect(verdict).toBe("held");
  const all = (kind: string) =>
    records.flatMap((each) =>
      each.kind === kind ? [{ at: each.at, ...fieldsOf(each.data) }] : [],
    );
  const states = records.map(({ kind, data }) => (kind === "systemd.unit" ? fieldsOf(data) : {}));
  return { all, state: states.filter(({ unit }) => unit === "app.service").at(-1)?.active };
}

test("a dump that outlasts the unit's stop timeout is lost, and the unit starts afresh", () => {
  const { all, state } = update({ keys: "dump: 30s", service: "TimeoutStopSec=5" });
  expect(all("criu.failed")).toMatchObject([{ step: "dump" }]);
  expect([all("criu.dumped"), all("criu.restored"), state]).toEqual([[], [], "active"]);
});

test.each([
  ["start", "", "active"],
  ["fail", "", "failed"],
  ["fail", "Restart=on-failure", "active"],
])("after a failed restore with otherwise: %s and %j the unit is %s", (otherwise, service, end) => {
  const { all, state } = update({ keys: `otherwise: ${otherwise}`, service, changes: "libraries" });
  expect(all("criu.failed")).toMatchObject([{ step: "restore", version: "2.0.0" }]);
  expect(state).toBe(end);
});

test.each([
  ["kernel", "reboot", "criu.failed"],
  ["kernel", "soft-reboot", "criu.restored"],
  ["cpu", "kexec", "criu.failed"],
  ["cpu", "soft-reboot", "criu.restored"],
])(
  "a release that changes the %s ends a %s with %s, even with own files",
  (changes, method, end) => {
    const { all } = update({ method, keys: "own_files: true", changes });
    expect(["criu.failed", "criu.restored"].filter((kind) => all(kind).length > 0)).toEqual([end]);
  },
);

test("a plugin's daemon keeps its memory, and its timer stands still during the pause", () => {
  const counter: DaemonDefinition<{ count: number }> = {
    program: "app",
    create: () => ({ count: 0 }),
    step(state, _stimulus, _now, out) {
      out.facts.push({ kind: "app.counted", count: state.count++ });
      out.effects.push({ kind: "arm-timer", timer: "next", delay: 7 * SECOND });
    },
  };
  const plugin = { daemons: [counter as DaemonDefinition], facts: { "app.counted": "{count}" } };
  const { all } = update({ keys: "dump: 2s, restore: 3s", plugins: [plugin] });
  const counted = all("app.counted");
  expect(counted).toMatchObject(counted.map((_, count) => ({ count })));
  const gaps = counted.slice(1).map(({ at }, i) => at - (counted[i]?.at ?? 0) - 7 * SECOND);
  const pauses = gaps.filter((gap) => Math.abs(gap) > SECOND / 10);
  expect(pauses).toHaveLength(1);
  expect(all("criu.restored")).toMatchObject([{ paused: expect.closeTo(pauses[0] ?? 0, -5) }]);
  expect(pauses[0]).toBeGreaterThanOrEqual((2 + 20 + 3) * SECOND);
});

const HOLDER = `import { setTimeout as sleep } from "node:timers/promises";
export default async function main({ hosts }) {
  const call = async (path, body) =>
    (await fetch(\`http://\${hosts[0]}/v3/\${path}\`, { method: "POST", body: JSON.stringify(body) })).json();
  const { ID } = await call("lease/grant", { TTL: 15 });
  await call("kv/put", { key: btoa("scheduler"), value: "", lease: ID });
  for (;;) {
    await sleep(5000);
    await call("lease/keepalive", { ID });
  }
}`;

test.each([
  ["reboot", 1],
  ["soft-reboot", 0],
])("a program that is restored after a %s has lost %i leases", async (method, lost) => {
  const folder = mkdtempSync(join(tmpdir(), "orrery-"));
  onTestFinished(() => rmSync(folder, { recursive: true }));
  const os = { version: "1.0.0" };
  const config = (unit: object) =>
    `#cloud-config\ncoreos: ${JSON.stringify({ units: [{ command: "start", ...unit }] })}`;
  const content = "[Service]\nExecStart=/usr/bin/node /opt/holder.mjs";
  const source = {
    orrery: 1,
    name: "lease",
    duration: "50s",
    programs: ["holder.mjs"],
    hosts: [
      {
        name: "etcd",
        member: true,
        os,
        boot: "1s",
        cloud_config: config({ name: "etcd2.service" }),
      },
      {
        name: "app",
        member: false,
        os,
        boot: "15s",
        cloud_config: config({ name: "holder.service", content }),
      },
    ],
    reboot: { method, checkpoint: { units: "holder", memory: "50MB" } },
    timeline: [{ at: "27s", do: "reboot", hosts: "app" }],
  };
  writeFileSync(join(folder, "holder.mjs"), HOLDER);
  writeFileSync(join(folder, "lease.yaml"), JSON.stringify(source));
  const loaded = loadScenario(join(folder, "lease.yaml"));
  if (!loaded.ok) throw new Error(JSON.stringify(loaded.diagnostics));
  const scenario = loaded.value;
  expect(await loadPlugins(scenario)).toMatchObject({ ok: true });
  const origin = { scenario, seed: 1, plan: drawFaultPlan(scenario, 1) };
  const timeline = new Timeline(runHeader(origin));
  runToEnd(origin, { record: (record) => timeline.append(record) });
  const causes = problemsIn(timeline).map((problem) => storyOf(timeline, problem).rootCause.kind);
  expect([...facts(timeline, ["criu.restored"])]).toHaveLength(1);
  expect([...facts(timeline, ["etcd.lease-expired"])]).toHaveLength(lost);
  expect(causes.filter((cause) => cause === "paused-beyond-lease")).toHaveLength(lost);
});
