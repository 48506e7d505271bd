import { once } from "node:events";
import { behindService, excusesOf, loosen, tighten } from "./admission.js";
import { type Item, nameOf, pathOf } from "./api.js";
import { type Hang, judge, judgeDrain, predict, predictDrain } from "./forecast.js";
import type { KubernetesLab } from "./lab.js";
import { type Count, Difference } from "./questions.js";
import { atRest, isHeld, isUnchanged, type State } from "./rest.js";
import { OWNER, objectsOf, type RunningCluster } from "./workloads.js";

/** In the order of deletion: webhooks could refuse a change, and parents would create their pods again. */
const KINDS = [
  "MutatingWebhookConfiguration",
  "ValidatingWebhookConfiguration",
  "Deployment",
  "ReplicaSet",
  "StatefulSet",
  "DaemonSet",
  "Pod",
  "PodDisruptionBudget",
  "Service",
  "ResourceQuota",
  "LimitRange",
  "PriorityClass",
  "Node",
] as const;

/** Drains and uncordons one node after another with kubectl. Orrery predicts the rollout, and each drain when it is next. @throws Difference */
export async function compareRollout(
  lab: KubernetesLab,
  cluster: RunningCluster,
  id: string,
  count: Count,
): Promise<void> {
  const { api } = lab;
  const objects = objectsOf(cluster, id);
  for (const object of objects) await api.create(object);
  await atRest(lab, objects);
  await tighten(lab, cluster, id);
  const start = await atRest(lab, objects);
  const first = await inventoryOf(lab);
  const forecast = await predict(first);
  const next = new Map<string, Item[]>();
  const real = await roll(lab, objects, start, async (node) => {
    next.set(node, await inventoryOf(lab));
  });
  const remedied = real && (await tryRemedy(lab, objects, real.node));
  await clear(lab);
  if (remedied instanceof Difference) throw remedied;
  if (remedied !== null) count("remedy", remedied);
  const excuses = excusesOf(cluster);
  for (const [node, items] of next) {
    const [said, hasEnded] = [predictDrain(items, node), node !== real?.node];
    const answer = judgeDrain(said, hasEnded, excuses);
    if (answer === null) throw new Difference(`Does ${node} drain?`, hasEnded || real, said, items);
    count("drain", answer);
  }
  const answer = judge(forecast, real, excuses);
  if (answer !== null) return count("rollout", answer);
  const { hangs, unknown, verdict } = forecast;
  throw new Difference("Where does the rollout hang?", real, { verdict, unknown, hangs }, first);
}

/** Runs the commands that Orrery prints for a node whose drain hangs, and drains it again. Returns what happened. */
async function tryRemedy(
  lab: KubernetesLab,
  objects: readonly Item[],
  node: string,
): Promise<string | Difference> {
  const items = await inventoryOf(lab);
  const { commands } = predictDrain(items, node).remedy ?? {};
  if (commands === undefined) return "none is printed";
  for (const words of commands) {
    const [code] = await once(lab.kubectl(...words), "close");
    if (code !== 0) return new Difference("Does kubectl take the command?", code, words, items);
  }
  // Rest is judged by the replicas that the owners have now.
  const current = await Promise.all(
    objects.map((each) => (each.spec?.replicas === undefined ? each : lab.api.get(each))),
  );
  await atRest(lab, current);
  const left = await drain(lab, current, node);
  if (left.length > 0)
    return new Difference(`Does ${node} drain then?`, left.map(nameOf), commands, items);
  return `the drain ends after ${[...new Set(commands.map(([verb]) => verb))].join(" and ")}`;
}

export async function inventoryOf({ api }: KubernetesLab): Promise<Item[]> {
  const lists = await Promise.all([...KINDS, "Namespace" as const].map((kind) => api.list(kind)));
  return lists.flat().flatMap(behindService);
}

/** Drains and uncordons one node after another. Returns the first drain that hangs. */
export async function roll(
  lab: KubernetesLab,
  objects: readonly Item[],
  start: State,
  beforeDrain?: (node: string) => Promise<void>,
): Promise<Hang | null> {
  const first = start.pods.map(nameOf);
  const namesOf = (pod: Item): string[] =>
    first.includes(nameOf(pod))
      ? [nameOf(pod)]
      : first.filter((name) => name.includes(`/${pod.metadata.labels?.[OWNER]}-`));
  for (const node of start.nodes) {
    await beforeDrain?.(node.metadata.name);
    const left = await drain(lab, objects, node.metadata.name);
    if (left.length > 0) return { node: node.metadata.name, pods: left.map(namesOf) };
    await lab.api.patch(node, { spec: { unschedulable: null } });
    await atRest(lab, objects);
  }
  return null;
}

/** Returns the pods that never leave: the cluster is at rest, and each is held, or the API refuses to evict it. */
async function drain(lab: KubernetesLab, objects: readonly Item[], node: string): Promise<Item[]> {
  let kubectl = startDrain(lab, node);
  const ask = async (): Promise<Item[] | false> => {
    const { code, said } = kubectl;
    if (code === null && !said.includes("evicting pod")) return false;
    const state = await atRest(lab, objects);
    const left = state.pods.filter(
      ({ metadata, spec }) => spec?.nodeName === node && !metadata.name.includes("-agent-"),
    );
    const codes = await Promise.all(left.map((pod) => lab.api.tryEviction(pod)));
    if (code !== null && (code === 0 ? left.length > 0 : !codes.includes(500))) {
      throw new Error(`kubectl drain ended with ${code} and left ${left.length} pods: ${said}`);
    }
    if (left.length === 0) return code === 0 && [];
    if (left.every((pod, i) => isHeld(pod) || codes[i] === 429 || codes[i] === 500)) {
      return (await isUnchanged(lab, state)) && left;
    }
    // After a refusal kubectl sleeps for 5 s. A new one asks at once.
    const isRefused = (pod: Item): boolean => said.includes(`evicting pods/"${pod.metadata.name}"`);
    if (left.every((pod, i) => isHeld(pod) || codes[i] === 500 || isRefused(pod))) {
      kubectl.stop();
      kubectl = startDrain(lab, node);
    }
    return false;
  };
  return lab.until(`the drain of ${node}`, ask, 150).finally(() => kubectl.stop());
}

function startDrain(lab: KubernetesLab, node: string) {
  const child = lab.kubectl("drain", node, "--ignore-daemonsets");
  const run = { said: "", code: null as number | null, stop: () => void child.kill() };
  for (const stream of [child.stdout, child.stderr]) {
    stream.on("data", (text) => {
      run.said += String(text);
    });
  }
  child.once("close", (code) => {
    run.code = code ?? 1;
  });
  return run;
}

const isBuiltIn = ({ metadata: { name } }: Item): boolean =>
  name === "kubernetes" || name.startsWith("system-");

/** Deletes a cluster's objects, also those that finalizers hold. */
export async function clear(lab: KubernetesLab): Promise<void> {
  const { api, until } = lab;
  await until("an empty cluster", async () => {
    let found = 0;
    for (const kind of KINDS) {
      const objects = (await api.list(kind)).filter((each) => !isBuiltIn(each));
      found += objects.length;
      const held = objects.filter(({ metadata }) => metadata.finalizers !== undefined);
      // Unlike `patch`, this accepts that the object is gone.
      const free = (each: Item) =>
        api.send("PATCH", pathOf(each), { metadata: { finalizers: null } });
      await Promise.all(held.map(free));
      await Promise.all(objects.map((each) => api.remove(each)));
    }
    return found === 0;
  });
  await loosen(lab);
}
