import { expect, test } from "vitest";
import { cluster } from "../check/cluster/index.js";
import { translateButane } from "../core/models/butane/index.js";
import { drawFaultPlan } from "../sim/faults/index.js";
import {
  counterfactual,
  createSimulation,
  judge,
  loadScenario,
  parseScenario,
  type Scenario,
} from "../sim/index.js";
import { kindOf, lintText } from "../sim/lint/index.js";
import { runHeader } from "../sim/runs/index.js";
import { problemsIn, storyOf } from "../viz/analysis/incident/index.js";
import { Timeline } from "../viz/analysis/timeline/index.js";

const FLATCAR = "variant: flatcar\nversion: 1.1.0\n";
const FCOS = "variant: fcos\nversion: 1.5.0\n";
const WEB = "[Service]\nExecStart=/opt/bin/web\n[Install]\nWantedBy=multi-user.target\n";

const units = (...all: readonly object[]) => `systemd: ${JSON.stringify({ units: all })}\n`;

/** The text begins in line 10 of a config. */
const file = (path: string, text: string, overwrite = true) => `storage:
  files:
    - { path: /etc/other }
    - ${overwrite ? "overwrite: true" : "mode: 0644"}
      path: ${path}
      contents:
        inline: |
${text.replace(/^/gm, "          ")}
`;

const parse = (group: object, rest = "duration: 1m") =>
  parseScenario(
    `orrery: 1\nname: s\nhosts: [${JSON.stringify({ name: "a", boot: "1s", os: { version: "4230.2.0" }, ...group })}]\n${rest}`,
    { file: "s.yaml" },
  );

function scenarioOf(group: object, rest?: string): Scenario {
  const parsed = parse(group, rest);
  if (!parsed.ok) throw new Error(JSON.stringify(parsed.diagnostics));
  return parsed.value;
}

function run(scenario: Scenario) {
  const origin = { scenario, seed: 1, plan: drawFaultPlan(scenario, 1) };
  const timeline = new Timeline(runHeader(origin));
  const records: string[] = [];
  const simulation = createSimulation(origin, {
    record(record) {
      timeline.append(record);
      records.push(JSON.stringify(record));
    },
  });
  simulation.advance(scenario.duration);
  simulation.finish();
  return { timeline, matching: (pattern: RegExp) => records.filter((each) => pattern.test(each)) };
}

/** Some of these configs make a unit fail for good. */
const brokenIn = (group: object, rest: string) => {
  const scenario = scenarioOf(group, `accept: [recovery]\n${rest}`);
  const { broken, crash } = judge({ scenario, seed: 1 });
  return crash === null ? broken : [crash];
};

test("Butane reads YAML as Go does, and only warns of an unknown key", () => {
  const text = `${FLATCAR}sytemd: {}\nstorage: { files: [{ path: /a, mode: 0644, overwrite: yes, contents: { inline: 1.10 } }] }`;
  const { config, messages } = translateButane(text);
  expect(messages).toMatchObject([{ severity: "warning", line: 3, text: "unused key sytemd" }]);
  expect(config?.storage?.files).toMatchObject([
    { mode: 420, overwrite: true, contents: { source: "data:,1.10" } },
  ]);
});

test("only units that are enabled and not masked start, also after a reboot, and Ignition runs once", () => {
  const butane = `${FLATCAR}${units(
    { name: "on.service", enabled: true, contents: WEB },
    { name: "each@.service", contents: WEB },
    { name: "each@1.service", enabled: true },
    { name: "off.service", contents: WEB },
    { name: "masked.service", enabled: true, mask: true, contents: WEB },
    { name: "locksmithd.service", mask: true },
  )}`;
  const active = { on: 1, "each@1": 1, off: 0, masked: 0, locksmithd: 0, "update-engine": 1 };
  const expectations = Object.entries(active).flatMap(([name, count]) =>
    ["15s", "1m"].map((at) => ({ unit: `${name}.service`, active: count, at })),
  );
  const rest = `duration: 1m\ntimeline: [{ at: 20s, do: reboot, hosts: a }]\nexpect: ${JSON.stringify(expectations)}`;
  expect(brokenIn({ butane }, rest)).toEqual([]);
  expect(brokenIn({ ignition: JSON.stringify(translateButane(butane).config) }, rest)).toEqual([]);
  expect(run(scenarioOf({ butane }, rest)).matching(/host\.ignition/)).toHaveLength(1);
});

const CHILD = "https://example.com/child.ign";
const MERGES = `${FLATCAR}ignition: { config: { merge: [{ source: "${CHILD}" }] } }\n${units({ name: "web.service", enabled: false, contents: WEB })}`;

test("a merged config wins field by field, and must be known", () => {
  const text =
    '{"ignition":{"version":"3.3.0"},"systemd":{"units":[{"name":"web.service","enabled":true}]}}';
  const rest = "duration: 20s\nexpect: [{ unit: web.service, active: 1 }]";
  expect(brokenIn({ butane: MERGES, sources: { [CHILD]: { text } } }, rest)).toEqual([]);
  expect(parse({ butane: MERGES })).toMatchObject({
    diagnostics: [{ found: `the remote config ${CHILD}` }],
  });
});

test.each([
  [{ status: 404 }, /"failed".*resource not found|resource not found.*"failed"/],
  [{ status: 503 }, /"waiting"/],
  [{ unreachable: true }, /"waiting"/],
])("a host doesn't boot if a source answers %j", (source, result) => {
  const { matching } = run(scenarioOf({ butane: MERGES, sources: { [CHILD]: source } }));
  expect(matching(/host\.ignition/)).toEqual([expect.stringMatching(result)]);
  expect(matching(/unit\.state/)).toEqual([]);
});

const UPDATE_CONF = "/etc/flatcar/update.conf";
const FRAGMENT = "/etc/zincati/config.d/50-updates.toml";

test.each([
  [FLATCAR, UPDATE_CONF, "REBOOT_STRATEGY=reboot", 1],
  [FLATCAR, UPDATE_CONF, "REBOOT_STRATEGY=off", 0],
  [FLATCAR, UPDATE_CONF, "REBOOT_STRATEGY=etcd_lock", 0],
  [FLATCAR, UPDATE_CONF, "SERVER=disabled", 0],
  [FLATCAR, UPDATE_CONF, "SERVER='disabled'", 0],
  [
    FLATCAR,
    UPDATE_CONF,
    "SERVER=disabled\nSERVER=https://example.com\nGROUP=none\nGROUP='default'",
    1,
  ],
  [
    FLATCAR,
    UPDATE_CONF,
    "LOCKSMITHD_REBOOT_WINDOW_START=\nREBOOT_WINDOW_START=00:00\nREBOOT_WINDOW_LENGTH=23h59m",
    1,
  ],
  [FCOS, FRAGMENT, "[updates]\nenabled = false", 0],
  [FCOS, FRAGMENT, '[updates]\nstrategy = "never"', 0],
  [FCOS, FRAGMENT.replace(".toml", ".conf"), "[updates]\nenabled = false", 1],
])("%j with %s = %j updates %i hosts", (head, path, text, count) => {
  const rest = `duration: 30m
releases: [{ version: 4230.2.0 }, { version: 4230.2.1, size: 1MB }]
update: { version: 4230.2.0 }
timeline: [{ at: 1m, do: publish, version: 4230.2.1 }${head === FCOS ? "" : ", { at: 1m, do: attempt-update, hosts: a }"}]
expect: [{ hosts_on: 4230.2.1, count: ${count}, at: 30m }]`;
  expect(brokenIn({ butane: head + file(path, text) }, rest)).toEqual([]);
});

test.each([
  "agent.timing.steady_interval_secs = 60",
  'cincinnati.base_url = "https://updates.example.com"',
  'identity = { group = "workers", node_uuid = "e0f3745b108f471cbd4883c6fbed8cdd" }',
  "identity.rollout_wariness = 0.4",
  "identity.rollout_wariness = 1.0",
  'updates = { allow_downgrade = true, enabled = true, strategy = "immediate" }',
  'updates = { strategy = "fleet_lock", fleet_lock.base_url = "http://lock.example.com" }',
  'updates.strategy = "periodic"\nupdates.periodic = { time_zone = "Europe/Berlin", window = [{ days = ["Sat"], start_time = "23:30", length_minutes = 60 }] }',
])("Zincati runs with %s", (text) => {
  const rest = "duration: 20s\nexpect: [{ unit: zincati.service, active: 1 }]";
  const scenario = scenarioOf({ butane: FCOS + file(FRAGMENT, text) }, rest);
  expect(judge({ scenario, seed: 1 }, true)).toMatchObject({ broken: [], crash: null });
});

test("braces in a unit may be its program's own, so they get only a warning", () => {
  const contents = WEB.replace("bin/web", "bin/web -bind '{{ GetPrivateIP }}'");
  const text = FLATCAR + units({ name: "web.service", enabled: true, contents });
  expect(lintText("a.bu", text, kindOf("a.bu", text) ?? "scenario")).toMatchObject([
    { code: "ORRERY_PLACEHOLDER", severity: "warning" },
  ]);
});

test("a misspelt reboot strategy is named as the cause of a missing reboot", () => {
  const rest = `duration: 5m
releases: [{ version: 4230.2.0 }, { version: 4230.2.1, size: 1MB }]
update: { version: 4230.2.1 }
timeline: [{ at: 10s, do: attempt-update, hosts: a }]`;
  const { timeline } = run(
    scenarioOf({ butane: FLATCAR + file(UPDATE_CONF, "REBOOT_STRATEGY=etcd_lock") }, rest),
  );
  const stories = problemsIn(timeline).map((problem) => JSON.stringify(storyOf(timeline, problem)));
  expect(stories).not.toEqual([]);
  for (const story of stories) expect(story).toContain("unknown strategy: etcd_lock");
});

const NO_ENGINE = units({ name: "update-engine.service", mask: true });

test.each([
  ["runs", ""],
  ["is masked", NO_ENGINE],
])("with the strategy off, Flatcar's locksmithd ends once if update_engine %s", (_, engine) => {
  const butane = FLATCAR + file(UPDATE_CONF, "REBOOT_STRATEGY=off") + engine;
  const { timeline, matching } = run(scenarioOf({ butane }, "duration: 3m"));
  expect(problemsIn(timeline)).toEqual([]);
  expect(matching(/locksmith\.state.*exited/)).toHaveLength(1);
});

test("a locksmithd that fails without update_engine is explained by that, and not by etcd", () => {
  const { timeline } = run(scenarioOf({ butane: FLATCAR + NO_ENGINE }, "duration: 3m"));
  const stories = problemsIn(timeline).map((problem) => JSON.stringify(storyOf(timeline, problem)));
  expect(stories).toEqual([expect.stringContaining("update-engine.service stopped or masked")]);
});

const WANTED = "[Install]\nWantedBy=multi-user.target";
const CHECK = "[Unit]\nBefore=boot-complete.target\n[Install]\nRequiredBy=boot-complete.target";

test.each([
  ["starts after a oneshot that ends", WANTED, { after: "5s", code: 0 }, 1],
  ["starts after a oneshot that fails", WANTED, { after: "5s", code: 1 }, 1],
  ["waits for a oneshot that never ends", WANTED, "never", 0],
  ["starts after a boot check that passes", CHECK, { after: "5s", code: 0 }, 1],
  ["does not start after a boot check that fails", CHECK, { after: "5s", code: 1 }, 0],
])("Zincati %s", (_, links, exits, active) => {
  const contents = `[Service]\nType=oneshot\nExecStart=/opt/bin/app\n${links}\n`;
  const butane = FCOS + units({ name: "app.service", enabled: true, contents });
  const rest = `duration: 1m
processes: ${JSON.stringify({ app: { exits } })}
expect:
  - { unit: zincati.service, active: 0, at: 4s }
  - { unit: zincati.service, active: ${active}, at: 1m }`;
  expect(brokenIn({ butane }, rest)).toEqual([]);
});

test("no-overwrite is explained by its config, and its counterfactual holds", () => {
  const loaded = loadScenario("scenarios/butane/no-overwrite.yaml");
  const fixed = loaded.ok ? counterfactual(loaded.value) : null;
  if (!loaded.ok || fixed === null) throw new Error("the scenario is not valid");
  const { timeline } = run(loaded.value);
  const causes = problemsIn(timeline).map((problem) => storyOf(timeline, problem).rootCause.kind);
  expect(new Set(causes)).toEqual(new Set(["ignition-failed"]));
  expect(judge({ scenario: fixed, seed: 1 })).toMatchObject({ broken: [], crash: null });
});

test("cluster() applies a Butane config beside etcd", async () => {
  const butane = FLATCAR + units({ name: "web.service", enabled: true, contents: WEB });
  await cluster({ butane, faults: "none", duration: "20s" })
    .eventually("all serve", (now) => now.running("web.service").length === 3 && now.quorum())
    .check({ seed: 1 });
});

test.each([
  [FLATCAR + file(UPDATE_CONF, "REBOOT_STRATEGY=etcd-lock"), []],
  [FLATCAR + file(UPDATE_CONF, "REBOOT_STRATEGY=best-effort"), ["10 ORRERY_IMAGE"]],
  [FLATCAR + units({ name: "dokcer.service", enabled: true }), ["3 ORRERY_IMAGE"]],
  [FLATCAR + units({ name: "k3s.service", enabled: true }), ["3 ORRERY_IMAGE"]],
  [
    FLATCAR + file("/etc/extensions/k3s.raw", "a") + units({ name: "k3s.service", enabled: true }),
    [],
  ],
  [FLATCAR + units({ name: "irqbalance.service", enabled: true }), []],
  [FLATCAR + file("/opt/a", "#!/bin/sh\nsystemctl start dokcer 2>&1"), ["11 ORRERY_IMAGE"]],
  [`${FLATCAR}sytemd: {}`, ["3 BUTANE_CONFIG"]],
  [
    FLATCAR + file(UPDATE_CONF, "GROUP=beta\nREBOOT_STRATEGY=etcd_lock", false),
    ["7 IGNITION_BOOT", "11 ORRERY_UPDATE"],
  ],
  [FLATCAR + file(UPDATE_CONF, "REBOOT_STRATGY=off"), ["10 ORRERY_UPDATE"]],
  [
    FLATCAR + file(UPDATE_CONF, "REBOOT_WINDOW_START=25:00\nREBOOT_WINDOW_LENGTH=1h"),
    ["10 ORRERY_UPDATE"],
  ],
  [
    FLATCAR + file(UPDATE_CONF, "REBOOT_WINDOW_START=10:00pm\nREBOOT_WINDOW_LENGTH=1h"),
    ["10 ORRERY_UPDATE"],
  ],
  [FLATCAR + file("/usr/bin/web", "#!/bin/sh"), ["7 IGNITION_BOOT"]],
  [FLATCAR + file("/run/web", "a"), ["7 ORRERY_TRAP"]],
  [
    FLATCAR + file("/etc/systemd/system/a.service", "[Service]\nExecStart=/a\nRestart=ever"),
    ["12 SYSTEMD_VALUE"],
  ],
  [
    FLATCAR + units({ name: "a.service", enabled: true, mask: true, contents: WEB }),
    ["3 ORRERY_TRAP"],
  ],
  [FCOS + file(FRAGMENT, '[updates]\nstrategy = "immediate"'), []],
  [FCOS + file(FRAGMENT, '[updates]\nstrategy = "fleet-lock"'), ["11 ORRERY_UPDATE"]],
  [FCOS + file(FRAGMENT, "[updates]\nenable = false"), ["11 ORRERY_UPDATE"]],
  [FCOS + file(FRAGMENT, "[updates]\nstrategy = periodic"), ["11 ORRERY_UPDATE"]],
  [FCOS + file("/etc/zincati/config.d/50-updates", "[updates]"), ["10 ORRERY_UPDATE"]],
  [
    '{ "ignition": { "version": "3.3.0" },\n"storage": { "files": [{ "path": "a" }] } }',
    ["2 IGNITION_CONFIG"],
  ],
])("lint of %j finds %j", (text, expected) => {
  for (const each of [text, text.replaceAll("\n", "\r\n")]) {
    const found = lintText("config", each, kindOf("config", each) ?? "unit");
    expect(found.map(({ position, code }) => `${position.line} ${code}`)).toEqual(expected);
  }
});

test("lint prints no control characters of a config", () => {
  const found = lintText(
    "a.bu",
    `${FLATCAR}"a\\e[2J": 1\nstorage: { files: [{ path: "/run/\\e[2J" }] }`,
    "butane",
  );
  expect(found.map(({ message }) => message.includes("\x1b"))).toEqual([false, false]);
});

test("a manual that shows a Butane config is not one", () => {
  expect(kindOf("README.md", FLATCAR)).toBeNull();
});

test("a config is the same with the line ends of old Macs, and with its extension in capitals", () => {
  const text = `${FLATCAR}systemd:\n  units:\n    - name: web.service\n      mask: true\n`;
  const translated = (each: string) => JSON.stringify(translateButane(each));
  expect(translated(text.replaceAll("\n", "\r"))).toBe(translated(text));
  expect(["HOST.BU", "host.YAML"].map((name) => kindOf(name, text))).toEqual(["butane", "butane"]);
});
