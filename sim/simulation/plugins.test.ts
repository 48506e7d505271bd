import { cpSync, mkdtempSync, rmSync, writeFileSync } from "node:fs";
import { tmpdir } from "node:os";
import { join } from "node:path";
import { expect, onTestFinished, test } from "vitest";
import type { Plugin } from "../../core/checks/cluster/index.js";
import type { DaemonDefinition } from "../../core/host/index.js";
import { formatDiagnostic, type LogRecord } from "../../core/kernel/index.js";
import { runnersAgree } from "../../property-tests/checks/hosts-again.js";
import {
  judge,
  loadPlugins,
  loadScenario,
  NO_FAULTS,
  type Scenario,
  withPlugins,
} from "../index.js";
import { runToEnd } from "../runs/index.js";
import { scenarioOf } from "../scenario/testing.js";

/** One host that starts /bin/mine twice, and restarts the first copy after 3 s. */
const HOST = scenarioOf(`orrery: 1
name: mine
duration: 6s
hosts:
  - name: h
    member: false
    os: { version: 1.0.0 }
    boot: 10ms
    cloud_config: |
      #cloud-config
      coreos:
        units:
          - { name: a.service, command: start, content: "[Service]\\nExecStart=/bin/mine a" }
          - { name: b.service, command: start, content: "[Service]\\nExecStart=/bin/mine b" }
timeline: [{ at: 3s, do: systemctl, verb: restart, unit: a.service, hosts: h }]
`);

function pluginOf(
  step: DaemonDefinition<{ name: string }>["step"],
  more: Partial<DaemonDefinition> = {},
): Plugin {
  const create = ({ argv }: { argv: readonly string[] }) => ({ name: argv[1] ?? "" });
  return {
    daemons: [{ program: "mine", create, step, ...more } as DaemonDefinition],
    facts: { "mine.said": "{what}" },
  };
}

/** What the daemons said, with the second. */
function said(plugin: Plugin): string[] {
  const records: LogRecord[] = [];
  runToEnd(
    { scenario: withPlugins(HOST, [plugin]), seed: 1 },
    { record: (each) => void records.push(each) },
  );
  return records
    .filter(({ kind }) => kind === "mine.said")
    .map(({ at, data }) => `${Math.round(at / 1e6)} ${(data as { what: string }).what}`);
}

const ticking = pluginOf(({ name }, { kind }, _now, { facts, effects }) => {
  facts.push({ kind: "mine.said", what: `${name} ${kind}` });
  if (kind === "start") effects.push({ kind: "arm-timer", timer: "t", delay: 4_000_000 });
});

test("each process has its own machine, whose timers end with it", () => {
  expect(said(ticking)).toEqual(["0 a start", "0 b start", "3 a start", "4 b timer"]);
});

test("a daemon gives the same facts and effects on an immutable state", () => {
  expect(runnersAgree(withPlugins(HOST, [ticking]), 1, NO_FAULTS)).toBeNull();
});

test("a daemon that catches SIGTERM ends when it wants to, and learns that etcd refuses it", () => {
  const plugin = pluginOf(
    ({ name }, stimulus, _now, { facts, effects }) => {
      if (stimulus.kind === "signal")
        effects.push({ kind: "etcd-call", id: 7, request: { op: "get", key: "/k" } });
      if (stimulus.kind !== "etcd-reply") return;
      facts.push({
        kind: "mine.said",
        what: `${name} ${stimulus.id} ${JSON.stringify(stimulus.reply)}`,
      });
      effects.push({ kind: "exit", code: 0 });
    },
    { catches: ["SIGTERM"] },
  );
  expect(said(plugin)).toEqual(['3 a 7 {"ok":false,"unreachable":"refused"}']);
});

test("an invariant of a plugin fails the run", () => {
  const holds = (_now: unknown, { what }: Record<string, unknown>) => what !== "b timer";
  const plugin = { ...ticking, invariants: { quiet: { about: "b is quiet", holds } } };
  expect(judge({ scenario: withPlugins(HOST, [plugin]), seed: 1 }).broken).toEqual(["quiet"]);
});

test.each<[Parameters<typeof pluginOf>[0], string]>([
  [(_s, _i, _n, { facts }) => facts.push({ kind: "host.up" }), "the fact host.up has no sentence"],
  [
    (state) => Object.assign(state, { share: 0 / 0 }),
    "state.share is NaN, expected a finite number",
  ],
  [(_s, _i, _n, { effects }) => effects.push({ kind: "fly" } as never), "found the effect fly"],
  [
    (_s, _i, _n, { effects }) =>
      effects.push({ kind: "arm-timer", timer: "t", delay: "5s" } as never),
    'the effect arm-timer has delay: "5s"',
  ],
  [async () => {}, "step is async"],
])("a mistake in a daemon is blamed on it (%#)", (step, message) => {
  const { violations } = runToEnd({ scenario: withPlugins(HOST, [pluginOf(step)]), seed: 1 });
  expect(violations.map(({ invariant }) => invariant)).toEqual(["plugin-no-error"]);
  expect(violations[0]?.detail).toContain(
    `the daemon mine failed, at the stimulus start: ${message}`,
  );
});

test("a daemon that throws is named with its line, and one that no unit starts gets a warning", async () => {
  const module = (program: string) =>
    `export default { daemons: [{ program: "${program}", step() {},\ncreate() { throw new Error("oh"); } }] };`;
  const { scenario } = example(module("rebooter"));
  expect(await loadPlugins(scenario)).toMatchObject({ ok: true, warnings: [] });
  const { violations } = runToEnd({ scenario: { ...scenario, duration: 7_000_000 }, seed: 1 });
  expect(violations[0]?.detail).toContain("create: Error: oh, in line 2 of the plugin");
  expect(await loadPlugins(example(module("reboter")).scenario)).toMatchObject({
    warnings: [{ found: "no unit that starts the daemon reboter" }],
  });
});

function example(module: string): { folder: string; scenario: Scenario } {
  const folder = mkdtempSync(join(tmpdir(), "orrery-plugin-"));
  onTestFinished(() => rmSync(folder, { recursive: true }));
  cpSync("property-tests/examples/rebooter.yaml", join(folder, "s.yaml"));
  writeFileSync(join(folder, "rebooter.mjs"), module);
  const loaded = loadScenario(join(folder, "s.yaml"));
  if (!loaded.ok) throw new Error("not valid");
  return { folder, scenario: loaded.value };
}

async function problemOf(scenario: Scenario): Promise<string> {
  const loaded = await loadPlugins(scenario);
  return loaded.ok ? "" : loaded.diagnostics.map(formatDiagnostic).join();
}

test.each([
  ["export const x = 1;", "found no plugin"],
  ["export default {", "found SyntaxError"],
  ["export default { deamons: [] };", "found a plugin with the key deamons"],
  [
    'export default { facts: { "etcd.mine": "" } };',
    "whose first word belongs to Orrery's own facts",
  ],
  [
    'export default { daemons: [{ program: "fleetd", create() {}, step() {} }] };',
    "there already is the daemon fleetd",
  ],
])("the module %s is refused", async (module, message) => {
  expect(await problemOf(example(module).scenario)).toContain(message);
});

test("a module that changes after the scenario was read is refused, and a run without it says what to do", async () => {
  const { folder, scenario } = example("export default {};");
  writeFileSync(join(folder, "rebooter.mjs"), "export default { daemons: [] };");
  expect(await problemOf(scenario)).toContain("a module that has changed");
  expect(judge({ scenario, seed: 1 }).crash).toContain("await loadPlugins(scenario)");
});
