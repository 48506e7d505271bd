/** `plan drain` and a rehearsal read one dump. The pods run this machine's Redis. */
import { readFileSync } from "node:fs";
import * as fc from "fast-check";
import { afterAll, expect, test, vi } from "vitest";
import { NO_BUDGETS } from "../../adapters/inventory/kubernetes/testing/objects.js";
import { scratch } from "../../bin/testing/program.js";
import { warmShellIn } from "../../bin/testing/shell.js";
import type { NodeDrain } from "../../core/models/kubernetes/index.js";
import { whyNot } from "../../property-tests/live/needs.js";
import { buildImage, layerOfMachine } from "../../sim/images/testing.js";
import { dumps } from "./testing/clusters.js";

const { folder, at, file } = scratch();
afterAll(() => void vi.unstubAllEnvs());

const REDIS = { command: "redis-server --port 80 --protected-mode no --hz 1".split(" ") };
const POLICY = "reboot: { max_reboots: 1, drain: { timeout: 30s, then: stop } }\n";

/** Without the ordinal, because a replacement of a Deployment's pod has another name. */
const workloadOf = (pod: string) => /\w+\/[a-z]+/.exec(pod)?.[0];

/** Only the first drain of a rollout begins with the cluster of the dump. */
function firstDrainIn(log: string) {
  const facts = readFileSync(log, "utf8")
    .split("\n")
    .flatMap((line) => (line === "" ? [] : JSON.parse(line)));
  const isStep = (steps: RegExp) => (fact: { kind: string; data: { step: string } }) =>
    fact.kind === "rollout.node" && steps.test(fact.data.step);
  const to = facts.findIndex(isStep(/drained|timed-out/));
  const from = facts.slice(0, to).findIndex(isStep(/cordoned/));
  const pending = facts.slice(from, to).filter(({ kind }) => kind === "kubernetes.pod-pending");
  return {
    node: facts[to]?.host,
    isBlocked: facts[to]?.data.step !== "drained",
    // The driver does not cordon a node whose drain would hang, and so evicts no pod.
    pending: from < 0 ? null : new Set(pending.map(({ data }) => workloadOf(data.pod))),
  };
}

test.skipIf(whyNot("databases"))(
  "a plan and a rehearsal agree on whether a drain is blocked, and on the pods that stay pending",
  async () => {
    vi.stubEnv("XDG_CACHE_HOME", at("cache"));
    await buildImage(at("box.tar"), { layers: [layerOfMachine("redis-server")] });
    file("policy.yaml", POLICY);
    file("pdb.json", JSON.stringify(NO_BUDGETS));
    const agree = async (items: object[], seed: number): Promise<void> => {
      file("dump.json", JSON.stringify({ apiVersion: "v1", kind: "List", items }));
      const flags = `--image app:1=box.tar --read PING --rollout policy.yaml --seed ${seed}`;
      const run = `orrery run -q --manifests dump.json --namespace default ${flags} --out run.orlog --overwrite`;
      const { code, err } = await warmShellIn(folder, run);
      expect([code, err]).toEqual([expect.toBeOneOf([0, 1]), expect.anything()]);
      const { node, ...rehearsed } = firstDrainIn(at("run.orlog"));
      const plan = await warmShellIn(
        folder,
        `orrery plan drain dump.json pdb.json --node ${node} --json`,
      );
      const [{ verdict, homeless, unsure }]: [NodeDrain] = JSON.parse(plan.out).drains;
      // The order of the evictions and the scheduler's ties decide these.
      fc.pre(verdict !== "depends" && unsure.length === 0);
      expect(rehearsed).toEqual({
        isBlocked: verdict !== "drains",
        pending: rehearsed.pending && new Set(homeless.map(({ pod }) => workloadOf(pod))),
      });
    };
    const property = fc.property(dumps(REDIS), fc.integer({ min: 1, max: 100 }), agree);
    await fc.assert(property, { numRuns: 12, endOnFailure: true });
  },
);
