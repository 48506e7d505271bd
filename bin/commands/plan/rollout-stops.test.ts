import { expect, test } from "vitest";
import { list, nodes, plan, pods } from "./testing/cluster.js";

const shell = (script: string) => ({ exec: { command: ["/bin/sh", "-c", script] } });

async function verdictOf(preStop: object, grace: number, policy: string): Promise<string> {
  const spec = {
    terminationGracePeriodSeconds: grace,
    containers: [{ name: "main", lifecycle: { preStop } }],
  };
  // The second pod is evicted twice, so its replacement must keep the hook.
  const { text } = await plan(`rollout -n 4 -w 1 --json --policy ${policy}`, {
    a: list(...nodes(2), ...pods("runner", [1, 2], {}, spec)),
  });
  return JSON.parse(text).rollouts[0].verdict;
}

test.each([
  [{ sleep: { seconds: 1800 } }, 3600, "hangs"],
  [{ sleep: { seconds: 1800 } }, 60, "done"],
  [{ sleep: { seconds: 15 } }, 3600, "done"],
  [{ exec: { command: ["sleep", "10m"] } }, 3600, "hangs"],
  [shell("sleep 200; /bin/sleep 200 && nginx -s quit"), 3600, "hangs"],
  [shell("while pgrep job; do sleep 900; done"), 3600, "unknown"],
  [{ httpGet: { path: "/quit", port: 80 } }, 3600, "unknown"],
  [shell("sleep 5; nginx -s quit"), 60, "done"],
])("with the hook %j and %i s of grace, Talos's rollout: %s", async (hook, grace, verdict) => {
  expect(await verdictOf(hook, grace, "talos")).toBe(verdict);
});

test("a controller that retries waits for any hook", async () => {
  expect(await verdictOf(shell("drain-jobs"), 3600, "mco")).toBe("done");
});
