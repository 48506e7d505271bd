import { readFileSync } from "node:fs";
import { expect, test } from "vitest";
import * as z from "zod";
import { formatDiagnostic } from "../../../core/kernel/index.js";
import { parseDriverPolicy } from "./driver-file.js";
import { type PlanSetting, parsePolicyFile } from "./file.js";
import { KEY_ROWS } from "./keys.js";
import { policySchema } from "./schema.js";
import { policyPage } from "./testing/page.js";

/** All keys of a JSON Schema, without the indexes of lists and the names of groups. */
function keysOf(schema: unknown, path: readonly string[]): string[] {
  if (!(schema instanceof Object)) return [];
  const {
    properties = {},
    items,
    additionalProperties,
    anyOf = [],
  } = schema as z.core.JSONSchema.JSONSchema;
  return [
    ...Object.entries(properties).flatMap(([key, inner]) => [
      [...path, key].join("."),
      ...keysOf(inner, [...path, key]),
    ]),
    ...[items, additionalProperties, ...anyOf].flatMap((inner) => keysOf(inner, path)),
  ];
}

test("the table has each key of the schema once, and no other", () => {
  const keys = keysOf(z.toJSONSchema(policySchema, { unrepresentable: "any" }), [])
    .map((key) => key.replace(/^update\.(?!groups$)(groups\.)?/, ""))
    .filter((key) => !["update", "reboot", "reboot.healthy", "times"].includes(key));
  const listed = KEY_ROWS.flatMap(({ key, parts }) => [
    key,
    ...(parts?.split(" ") ?? []).map((part) => `${key}.${part}`),
  ]);
  expect(listed.sort()).toEqual([...new Set(keys)].sort());
});

test("docs/reference/policy.md is current; `npm run docs:policy` writes it", () => {
  const page = readFileSync("docs/reference/policy.md", "utf8");
  expect(page).toBe(policyPage(page));
});

const setting = {
  hosts: ["web-1", "web-2", "web-3"].map((name) => ({ name, groups: [] })),
  start: 0,
};

function plan(text: string, more: Partial<PlanSetting> = {}) {
  const parsed = parsePolicyFile(text, "p.yaml", { ...setting, ...more });
  if (!parsed.ok) throw new Error(parsed.diagnostics.map(formatDiagnostic).join("\n"));
  return parsed.value;
}

test("the example of the manual serves the driver and its plan", () => {
  const [, text = ""] = readFileSync("docs/reference/policy.md", "utf8").split(/```(?:yaml)?/);
  const driven = parseDriverPolicy(text, "p.yaml", setting);
  expect(driven).toMatchObject({ warnings: [], value: { policy: plan(text).driver } });
});

test.each([
  ["family: flatcar", /p\.yaml:1:1.*finds the update system/s],
  ["reboot: { strategy: etcd-lock }", /p\.yaml:1:11.*reboots the hosts itself/s],
  ["timezone: Asia/Tokyo", /reboot\.timezone/],
  [
    "waves: [{ at: 0h, share: 1% }]\nupdate: { throttle: { over: 1h } }",
    /p\.yaml:2:11.*waves take/s,
  ],
  ["soak: 1m\nupdate: { soak: 2m }", /update\.soak takes precedence/],
])("the driver warns of a key without effect: %s", (text, message) => {
  const parsed = parseDriverPolicy(text, "p.yaml", setting);
  expect(parsed.ok && parsed.warnings.map(formatDiagnostic)).toEqual([
    expect.stringMatching(message),
  ]);
});

test.each([
  ["soak: 1m\nreboot: { strategy: etcd-lock }", /^soak: only orrery rollout/],
  [
    "family: bottlerocket\nsafe_mode: true\nmax_updates_per_period: 3",
    /^max_updates_per_period, safe_mode: no host asks/,
  ],
  ["reboot: { strategy: reboot, max_reboots: 2 }", /^reboot\.max_reboots: /],
  ["update: { groups: { a: { period: 1h } } }", /^period: /],
  ["reboot: { before: x }", /^reboot\.before: a plan runs no commands/],
])("a plan remarks on a key without effect: %s", (text, remark) => {
  expect(plan(text).leftOut).toEqual([expect.stringMatching(remark)]);
});

test("a key at the top has an effect if one group obeys it", () => {
  expect(
    plan("period: 1h\nupdate: { groups: { a: { max_updates_per_period: 1 } } }").leftOut,
  ).toEqual([]);
});

test("keys that only the driver has imply it, unless it would refuse the file", () => {
  const texts = [
    "soak: 1m",
    "waves: [{ at: 0h, share: 1%, hosts: web-1 }]",
    "soak: 1m\noffice_hours: true",
    "{}",
  ];
  expect(texts.map((text) => plan(text).driver !== undefined)).toEqual([true, true, false, false]);
  expect(() => plan("office_hours: true", { isDriven: true })).toThrow(/window_start/);
});
