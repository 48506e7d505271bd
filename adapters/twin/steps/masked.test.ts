import { spawnSync } from "node:child_process";
import { expect, test } from "vitest";
import { parseDriverPolicy } from "../../../sim/scenario/index.js";
import type { RemoteShell } from "../../clients/ssh/index.js";
import { DrivenHost } from "./host.js";

/** It shows by the length that it has got the real token, and repeats the token without its name. */
const COMMAND = "TOKEN=s3cr3t; echo $(printf $TOKEN | wc -c) $TOKEN refused; false";

function drive(policyText: string) {
  const setting = { hosts: [{ name: "h1", groups: [] }], start: 0 };
  const parsed = parseDriverPolicy(policyText, "policy.yaml", setting);
  if (!parsed.ok) throw new Error(JSON.stringify(parsed.diagnostics));
  const { policy, patch, masked } = parsed.value;
  expect(JSON.stringify({ policy, patch })).not.toContain("s3cr3t");
  const shell: RemoteShell = {
    async run(script) {
      const { status, stdout, stderr } = spawnSync("sh", ["-c", script], { encoding: "utf8" });
      return { code: status ?? 1, stdout, stderr };
    },
    close: async () => {},
  };
  const options = { image: null, stateDir: null, stepTimeoutMs: 10_000, masked };
  return { policy, host: new DrivenHost("h1", shell, options) };
}

test("a gate runs with its secret, and reports without it", async () => {
  const { policy, host } = drive(`reboot: { healthy: { command: '${COMMAND}' } }`);
  const results = await Promise.all(policy.gates.map((gate) => host.tryGate(gate)));
  expect(results).toEqual([{ problem: expect.stringMatching(/fails: 6 \[secret\] refused$/) }]);
  expect(JSON.stringify(results)).not.toContain("s3cr3t");
});

test("a hook runs with its secret, and reports without it", async () => {
  const { policy, host } = drive(`reboot: { before: { local: '${COMMAND}' } }`);
  const effect = { kind: "hook", host: "h1", driver: "d", version: "2", when: "before" } as const;
  const replies = await Promise.all(
    (policy.before ?? []).map((hook) => host.perform({ ...effect, hook })),
  );
  expect(replies).toMatchObject([{ result: "failed", error: "6 [secret] refused" }]);
});

test.each([
  `install: '${COMMAND}'`,
  `reboot: { last: '${COMMAND}', booted: '${COMMAND}', after: '${COMMAND}' }`,
  `reboot: { groups: { h1: { healthy: { url: 'http://a:s3cr3t@localhost/' } } } }`,
])("the controller does not get the secret of %s", (text) => {
  expect(drive(text).policy).toBeDefined();
});
