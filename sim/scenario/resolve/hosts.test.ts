import { expect, test } from "vitest";
import { parseScenario } from "../parse.js";

/** The warnings of a scenario whose only host has this cloud-config and OS version. */
function warningsOf(cloudConfig: string, version = "1000.0.0"): readonly string[] {
  const text = `orrery: 1
name: one
duration: 1m
hosts:
  - name: h1
    os: { version: ${version} }
    cloud_config: |
${cloudConfig.replace(/^/gm, "      ")}
`;
  const read = { file: "test.yaml", readFile: () => ({ ok: false as const, reason: "none" }) };
  const parsed = parseScenario(text, read);
  if (!parsed.ok) throw new Error(parsed.diagnostics[0]?.found);
  return parsed.warnings.map(
    ({ position, found, expected }) => `${position.line}: ${found}; ${expected}`,
  );
}

test("options of etcd 0.4 and its service get a warning that names etcd2", () => {
  const options = "#cloud-config\ncoreos:\n  etcd:\n    addr: 10.0.0.1:4001";
  expect(warningsOf(options)).toEqual([expect.stringMatching(/^10: etcd 0\.4 .*coreos\.etcd2/)]);
  const unit = (rest: string) =>
    `#cloud-config\ncoreos:\n  units:\n    - { name: etcd.service, ${rest} }`;
  expect(warningsOf(unit("command: start"))).toHaveLength(1);
  expect(warningsOf(unit("mask: true"))).toEqual([]);
  expect(warningsOf(unit('command: start, content: "[Service]\\nExecStart=/etcd"'))).toEqual([]);
});

test("a value that the OS version accepted gets no warning", () => {
  const config = "#cloud-config\ncoreos:\n  update:\n    reboot-strategy: best-effort";
  expect(warningsOf(config)).toEqual([]);
  expect(warningsOf(config, "1800.0.0")).toHaveLength(1);
});
