import { expect, test } from "vitest";
import { formatDiagnostic, HOUR, MINUTE } from "../../../core/kernel/index.js";
import { DEFAULT_DRIVER_POLICY } from "../../../core/rollout/index.js";
import { parseDriverPolicy } from "./driver-policy.js";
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

test.each([
  ["office_hours: true", /p\.yaml:1:1.*window_start/],
  ["update: { groups: { a: {} } }", /--limit/],
  ["waves: [{ at: 0h, share: 1%, hosts: wbe }]", /"wbe"/],
  ["reboot: { healthy: { url: localhost } }", /expected a URL/],
  ["reboot: { window_start: '04:00' }", /window_length/],
  ["reboot: { max_reboots: 0 }", /at least 1/],
  ["reboot: { drain: { force: true } }", /--context/],
  ["reboot: { drain: { then: skip } }", /Add a timeout/],
])("a rule that would not be obeyed is refused: %s", (text, message) => {
  expect(parse(text)).toMatch(message);
});
