import { expect, test } from "vitest";
import { formatDiagnostic, HOUR, MINUTE } from "../../../core/kernel/index.js";
import { DEFAULT_DRIVER_POLICY } from "../../../core/operate/rollout/index.js";
import { parseScenario } from "../parse.js";
import { parseDriverPolicy } from "./driver-file.js";
import { parsePolicyFile } from "./file.js";

const hosts = [
  { name: "web-1", groups: ["canary"] },
  { name: "web-2", groups: [] },
  { name: "db", groups: [] },
];

function parse(text: string) {
  const parsed = parseDriverPolicy(text, "p.yaml", { hosts, start: 1_790_000_000_000_000 });
  return parsed.ok ? parsed.value.policy : parsed.diagnostics.map(formatDiagnostic).join("\n");
}

test("an empty policy is the default", () => {
  expect(parse("")).toEqual({ ...DEFAULT_DRIVER_POLICY, period: MINUTE });
});

test.each([
  ["", "p.yaml", 1],
  ["# nothing\n---\n", "p.yaml", 1],
  ["{}", "p.yaml", 0],
  ["", "", 0],
])("the policy %j in the file %j gets %i warnings from each reader", (text, file, count) => {
  const warnings = Array(count).fill({ found: "an empty policy", position: { file } });
  expect(parseDriverPolicy(text, file, { hosts, start: 0 })).toMatchObject({ warnings });
  expect(parsePolicyFile(text, file)).toMatchObject({ warnings });
});

test("a CR ends a comment, and counts as a line", () => {
  expect(parse("# careful\rreboot:\r  max_reboots: 2\r")).toMatchObject({ maxReboots: 2 });
  expect(parse("# careful\rrebot: {}\r")).toContain("p.yaml:2:1");
});

test("one file serves a plan and a rollout, with any line ends", () => {
  const text = `update: { waves: [{ at: 1h, share: 10% }], halt: { rate: 50% } }
reboot:
  window_start: "04:00"
  window_length: 1h
  timezone: Asia/Tokyo
  wait: 1m
  healthy: { unit: [a.service, b.service], port: 80, url: "http://localhost/", command: "true", for: 1m }
`;
  expect(parsePolicyFile(text, "p.yaml").ok).toBe(true);
  expect(parse(text)).toMatchObject({
    waves: [{ at: HOUR, share: 100_000 }],
    halt: { rate: 500_000, silent: 1 },
    window: { hour: 4 },
    zone: { offset: 9 * 3_600 },
    healthyFor: 2 * MINUTE,
    gates: ["unit", "unit", "port", "url", "command"].map((kind) => ({ kind })),
  });
  expect(parse(`\ufeff${text.replaceAll("\n", "\r\n")}`)).toEqual(parse(text));
});

test("a wave names hosts by group or glob", () => {
  const policy = parse('waves: [{ at: 0h, share: 100%, hosts: [canary, "d*"] }]');
  expect(policy).toMatchObject({ waves: [{ machines: ["web-1", "db"] }] });
});

const RULES = {
  groups:
    '{ web: { hosts: "web-*", min: 40%, healthy: { unit: web.service } }, db: { healthy: { port: 80 } } }',
  before: '[noout, { local: "./lb out" }]',
  booted: "unlock",
  after: "unset",
  confirm_within: "10m",
};
const inline = Object.entries(RULES)
  .map(([key, value]) => `${key}: ${value}`)
  .join(", ");

test("groups, hooks and soak mean the same in a file and in a scenario", () => {
  const policy = parse(`soak: 5m\nreboot: { ${inline} }`);
  expect(policy).toMatchObject({
    soak: 5 * MINUTE,
    groups: [{ name: "web", machines: ["web-1", "web-2"], min: 1 }],
    gates: [
      { kind: "unit", unit: "web.service", machines: ["web-1", "web-2"] },
      { kind: "port", port: 80, machines: ["db"] },
    ],
    before: [
      { command: "noout", where: "host" },
      { command: "./lb out", where: "local" },
    ],
    booted: [{ command: "unlock", where: "host" }],
    after: [{ command: "unset", where: "host" }],
    confirmWithin: 10 * MINUTE,
  });
  const scenario = parseScenario(
    `orrery: 1
name: test
duration: 1h
hosts:
  - { name: web-1, os: &os { version: 1.0.0 } }
  - { name: web-2, os: *os }
  - { name: db, os: *os }
timeline: [{ at: 1m, do: rollout, soak: 5m, limit: db, guard: true, back: false, ${inline} }]
`,
    { file: "s.yaml" },
  );
  const action = scenario.ok ? scenario.value.timeline[0]?.action : scenario.diagnostics;
  expect(action).toMatchObject({ policy, limit: [2], guard: true });
  expect(action).not.toHaveProperty("back");
});

test("an update system of one's own is a pair of commands", () => {
  const parsed = parseDriverPolicy("install: a\nback: b\nversion: c", "p.yaml", {
    hosts,
    start: 0,
  });
  expect(parsed.ok && parsed.value.commands).toEqual({ install: "a", back: "b", version: "c" });
});

test.each([
  ["office_hours: true", /p\.yaml:1:1.*window_start/],
  ["update: { groups: { a: {} } }", /--only/],
  ["waves: [{ at: 0h, share: 1%, hosts: wbe }]", /"wbe"/],
  ["reboot: { healthy: { url: localhost } }", /expected a URL/],
  ["reboot: { window_start: '04:00' }", /window_length/],
  ["reboot: { max_reboots: 0 }", /at least 1/],
  ["reboot: { drain: { force: true } }", /--context/],
  ["reboot: { budgets: [{ name: a/b, released_after: 1m }] }", /--context/],
  ["reboot: { drain: { then: skip } }", /Add a timeout/],
  ["reboot: { groups: { web: { min: 1 } } }", /p\.yaml:1:26.*"web"/],
  ["reboot: { groups: { all: { hosts: '*', min: 70% } } }", /minimum of 3 .*at most 2/s],
  ["reboot: { groups: { canary: {} } }", /min or healthy/],
  ["reboot: { before: [{ locl: x }] }", /Did you mean "local"/],
  ["reboot: { after: ' ' }", /a command/],
  ["reboot: { confirm_within: 1m, healthy: { for: 2m } }", /more than the 2m/],
  ["{ install: x, confirm: y }", /confirm without back/],
  ["confirm: x", /confirm without install/],
])("a rule that would not be obeyed is refused: %s", (text, message) => {
  expect(parse(text)).toMatch(message);
});

function forInventory(text: string) {
  const groups = [["lb"], ["lb"], ["db"], [], []];
  const listed = groups.map((own, i) => ({ name: `h${i}`, groups: own }));
  const parsed = parseDriverPolicy(text, "", { hosts: listed, isInventory: true, start: 0 });
  return parsed.ok ? { ...parsed.value.policy, patch: parsed.value.patch } : parsed.diagnostics;
}

test("each group of an inventory keeps a host and has a canary, unless the policy says otherwise", () => {
  const lb = { name: "lb", machines: ["h0", "h1"], min: 1 };
  expect(forInventory("")).toMatchObject({
    groups: [lb, { name: "ungrouped", machines: ["h2", "h3", "h4"] }],
    soak: 10 * MINUTE,
    canaries: [lb.machines, ["h2", "h3", "h4"]],
  });
  const noMinimum = "reboot: { groups: { lb: { min: 0 }, ungrouped: { min: 0 } } }";
  expect(forInventory(noMinimum)).toMatchObject({ soak: 10 * MINUTE });
  expect(forInventory(noMinimum)).not.toHaveProperty("groups");
  expect(forInventory("soak: 0s")).not.toHaveProperty("canaries");
  expect(forInventory("waves: [{ at: 0s, share: 100% }]")).not.toHaveProperty("soak");
});

test.each([
  "install: x",
  "throttle: { over: 1m, from: 100% }",
  "reboot: { max_reboots: 100% }",
  "reboot: { healthy: { port: 80 } }",
  "reboot: { groups: { lb: { min: 1 } } }",
])("with %j, the hosts without a group keep their canary and their minimum", (text) => {
  const machines = ["h2", "h3", "h4"];
  expect(forInventory(text)).toMatchObject({
    groups: [{ name: "lb" }, { name: "ungrouped", machines, min: 1 }],
    soak: 10 * MINUTE,
    canaries: [["h0", "h1"], machines],
  });
});

test("what a baseline may lose is named as people write it", () => {
  expect(
    parse(
      "reboot: { healthy: { ignore: [8080, /mnt/usb/, old, 'php*', a.service, b.timer, 53/udp, route default] } }",
    ),
  ).toMatchObject({
    ignored: [
      "port 8080",
      "mount /mnt/usb",
      "old.service",
      "php*",
      "a.service",
      "b.timer",
      "port 53/udp",
      "route default",
    ],
  });
});
