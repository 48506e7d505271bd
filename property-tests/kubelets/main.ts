/** Rolls a healthy release and then a bad one over two real kubelets. It runs inside `lab/run.sh`. */
import assert from "node:assert/strict";
import { execFileSync } from "node:child_process";
import { once } from "node:events";
import { createServer } from "node:http";
import type { AddressInfo } from "node:net";
import { join } from "node:path";
import { text } from "node:stream/consumers";
import { setTimeout as sleep } from "node:timers/promises";
import { startUpdateService } from "../../adapters/update-service/testing/process.js";
import { GROUP, publish, scriptFor } from "../../adapters/update-service/testing/served.js";
import { until } from "../live/until.js";
import { BAD_RELEASE, Host } from "./host.js";

const ROUND_MS = 5_000;

const { WORK: work = "", KUBECONFIG } = process.env;
assert(KUBECONFIG === `${work}/admin.conf`, "Run this with 'npm run soak -- --only kubelets'.");

const kubectl = (...words: string[]): string =>
  execFileSync("kubectl", words, { encoding: "utf8" });

kubectl("wait", "--for=create", "--timeout=5m", "node/node-1");
kubectl("wait", "--for=create", "--timeout=5m", "node/node-2");
kubectl("wait", "--for=condition=Ready", "--timeout=5m", "nodes", "--all");
kubectl("create", "--validate=false", "--filename", join(import.meta.dirname, "workloads.yaml"));
for (const workload of ["deployment/web", "daemonset/agent"])
  kubectl("rollout", "status", "--timeout=5m", workload);

const posts: { event: string; text: string }[] = [];
const webhook = createServer(async (request, response) => {
  posts.push(JSON.parse(await text(request)));
  response.end();
});
await once(webhook.listen(0, "127.0.0.1").unref(), "listening");

const service = await startUpdateService(
  [process.execPath, "dist/bin/orrery.js"],
  join(work, "updates"),
  "--context=lab",
  "--ready-timeout=2m",
  `--webhook=http://127.0.0.1:${(webhook.address() as AddressInfo).port}/`,
);
for (const output of [service.child.stdout, service.child.stderr]) output?.pipe(process.stdout);
const script = scriptFor(service.url, service.token);
await script.edit(GROUP, { policy_period_interval: "1 seconds", policy_soak: "1 seconds" });
const hosts = [1, 2].map((number) => new Host(service.url, work, number));

const postOf = (kind: string): string | undefined =>
  posts.find(({ event }) => event === kind)?.text;
const hostsWith = (release: string): number =>
  hosts.filter(({ version }) => version === release).length;
const problems = async (): Promise<string[]> => (await script.api("GET /api/status")).problems;
const isMarked = (): boolean => /unschedulable|scale-down/.test(kubectl("get", "nodes", "-o=json"));
const isSlotFree = async (): Promise<boolean> =>
  (await script.api("GET /api/reboot-groups/default")).holders.length === 0;

async function rollOut(release: string, isOver: () => Promise<boolean>): Promise<void> {
  await publish(script, release);
  await until(90, `the end of ${release}`, async () => {
    await Promise.all([...hosts.map((host) => host.act()), sleep(ROUND_MS)]);
    return isOver();
  });
}

await rollOut("2.0.0", async () => {
  assert.deepEqual([...(await problems()), ...posts], []);
  return (await isSlotFree()) && hostsWith("2.0.0") === hosts.length;
});
assert(!isMarked(), "a node has kept its cordon or an annotation");
console.log("passed: a healthy release reached both nodes without an alarm");

await rollOut(BAD_RELEASE, async () => {
  assert(hostsWith(BAD_RELEASE) <= 1, "the bad release has reached a second node");
  return postOf("rollout-halted") !== undefined && (await problems()).length > 0;
});
const NAMES_POD = /the pod default\/agent-\w+ was ready before/;
assert.match(postOf("rollout-halted") ?? "", NAMES_POD);
assert.match((await problems()).join("\n"), NAMES_POD);
console.log(
  `passed: a bad release cost one node, and the webhook got "${postOf("rollout-halted")}"`,
);
await service.stop();
