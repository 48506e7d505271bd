/** The real controllers judge `updateStep`. The pods get no node, and the test reports their readiness, one pod at a time. */

import { setTimeout as sleep } from "node:timers/promises";
import { isDeepStrictEqual } from "node:util";
import * as fc from "fast-check";
import { afterAll, beforeAll, describe, expect, test } from "vitest";
import { sampled } from "../../../core/kernel/testing/sample.js";
import {
  isUpdated,
  type RolledPod,
  type Strategy,
  updateStep,
} from "../../../core/models/kubernetes/index.js";
import { whyNot } from "../../live/needs.js";
import { type Item, isReady, item } from "./api.js";
import { KubernetesLab, runningStatus } from "./lab.js";

const limit = fc.constantFrom<(number | string)[]>(0, 1, 2, 3, "0%", "10%", "25%", "50%", "100%");
const isZero = (given: number | string) => Number.parseInt(`${given}`, 10) === 0;
const strategies = fc.oneof<fc.WeightedArbitrary<Strategy>[]>(
  { weight: 1, arbitrary: fc.constant({ kind: "Recreate" }) },
  {
    weight: 6,
    arbitrary: fc
      .record({ kind: fc.constant("RollingUpdate"), maxSurge: limit, maxUnavailable: limit })
      // The API refuses that.
      .filter(({ maxSurge, maxUnavailable }) => !isZero(maxSurge) || !isZero(maxUnavailable)),
  },
  {
    weight: 3,
    arbitrary: fc.record({
      kind: fc.constant("OneByOne"),
      partition: fc.constantFrom(0, 0, 1, 2),
      isOrdered: fc.boolean(),
    }),
  },
);
const updates = fc.record({
  strategy: strategies,
  replicas: fc.integer({ min: 1, max: 7 }),
  /** The old pod with this number is not ready, if there is one. */
  broken: fc.nat(14),
  /** So many new pods get ready, and all further ones crash. */
  healthy: fc.constantFrom(0, 1, 2, 9, 9, 9),
});
const UPDATES = await fc.sample(fc.noBias(updates), { seed: 1, numRuns: 50 });

function workloadOf(name: string, strategy: Strategy, replicas: number, version: string): Item {
  const containers = [{ name: "main", image: "none" }];
  const template = { metadata: { labels: { app: name, version } }, spec: { containers } };
  const spec = { replicas, selector: { matchLabels: { app: name } }, template };
  const metadata = { name, namespace: "default" };
  if (strategy.kind === "OneByOne") {
    const podManagementPolicy = strategy.isOrdered ? "OrderedReady" : "Parallel";
    const updateStrategy = { rollingUpdate: { partition: strategy.partition } };
    return item("StatefulSet", metadata, {
      spec: { ...spec, podManagementPolicy, updateStrategy },
    });
  }
  const { kind: type, ...rollingUpdate } = strategy;
  const limits = type === "Recreate" ? {} : { rollingUpdate };
  return item("Deployment", metadata, { spec: { ...spec, strategy: { type, ...limits } } });
}

describe.skipIf(whyNot("kubernetes") !== null)("a rolling update", { timeout: 180_000 }, () => {
  let lab: KubernetesLab;
  beforeAll(async () => {
    lab = await KubernetesLab.start();
    lab.startOwners();
  }, 180_000);
  afterAll(() => lab.stop());

  test.each(
    sampled(UPDATES.map((update, i) => [JSON.stringify(update), `w${i}`, update] as const)),
  )(
    "%s takes the steps of the real controller",
    async (_, app, { strategy, replicas, broken, healthy }) => {
      const names = Array.from({ length: replicas }, (_, i) => `${app}-${i}`);
      const realPods = () =>
        [...lab.pods.values()].filter(({ metadata }) => metadata.labels?.app === app);
      const report = async (pod: Item, ready: boolean) => {
        await lab.api.patch(pod, { status: runningStatus(ready) }, "/status");
        const seen = () => realPods().find(({ metadata }) => metadata.uid === pod.metadata.uid);
        await lab.until("a status", () => isReady(seen() ?? pod) === ready || !seen());
      };
      const asModel = (pod: Item) => ({
        name: pod.metadata.name,
        isNew: pod.metadata.labels?.version === "new",
        isReady: isReady(pod),
      });
      // Only a StatefulSet's pods have their names in common with the model's.
      const stateOf = (all: Omit<RolledPod, "id" | "isTerminating">[]) =>
        all
          .map((pod) => `${strategy.kind === "OneByOne" && pod.name} ${pod.isNew} ${pod.isReady}`)
          .sort();
      const waiting = () => realPods().find((pod) => pod.status?.phase === "Pending");

      const workload = await lab.api.create(workloadOf(app, strategy, replicas, "old"));
      for (const _ of names) await report(await lab.until("an old pod", waiting), true);
      const olds = realPods().sort((a, b) => a.metadata.name.localeCompare(b.metadata.name));
      if (olds[broken]) await report(olds[broken], false);
      // A controller that has not seen all that would act on an earlier state.
      await lab.until("the count of ready pods", async () => {
        const { availableReplicas = 0, replicas: count } =
          (await lab.api.get(workload)).status ?? {};
        return count === replicas && availableReplicas === realPods().filter(isReady).length;
      });

      let pods = names.map(
        (name, id): RolledPod => ({
          id,
          name,
          isNew: false,
          isReady: id !== broken,
          isTerminating: false,
        }),
      );
      // The surge is compared only at rest, because the controller of ReplicaSets may create a pod before it deletes another.
      const least = { model: Infinity, real: realPods().filter(isReady).length };
      lab.listener = () => {
        least.real = Math.min(least.real, realPods().filter(isReady).length);
      };
      await lab.api.patch(workload, { spec: workloadOf(app, strategy, replicas, "new").spec });

      for (let readied = 0; ; readied++) {
        for (let isBusy = true; isBusy;) {
          least.model = Math.min(least.model, pods.filter((pod) => pod.isReady).length);
          const { create, remove } = updateStep(strategy, names, pods);
          const created = create.map((name) => ({
            id: 0,
            name,
            isNew: true,
            isReady: false,
            isTerminating: false,
          }));
          pods = [...pods.filter((pod) => !remove.includes(pod)), ...created];
          isBusy = create.length + remove.length > 0;
        }
        const realState = () => stateOf(realPods().map(asModel));
        for (let ms = 0; ms < 20_000 && !isDeepStrictEqual(realState(), stateOf(pods)); ms += 10)
          await sleep(10);
        // The real controller must also stay there.
        await sleep(150);
        expect(realState()).toEqual(stateOf(pods));
        const next = waiting();
        if (next === undefined || readied === healthy) break;
        const starting = pods.filter((pod) => pod.isNew && !pod.isReady);
        const own = starting.find(({ name }) => name === next.metadata.name) ?? starting[0];
        pods = pods.map((pod) => (pod === own ? { ...pod, isReady: true } : pod));
        await report(next, true);
      }
      expect(least.real).toBe(least.model);

      const status = lab.kubectl("rollout", "status", `${workload.kind}/${app}`, "--watch=false");
      const text = (await status.stdout.toArray()).join("");
      expect(/successfully|complete/.test(text), text).toBe(isUpdated(strategy, names, pods));
    },
  );
});
