/** Runs the pods on the kubelets of the lab. */
import { execFile, spawn } from "node:child_process";
import { existsSync, readFileSync, rmSync } from "node:fs";
import { join } from "node:path";
import { createInterface } from "node:readline";
import { setTimeout as sleep } from "node:timers/promises";
import { promisify } from "node:util";
import { until } from "../../live/until.js";
import { AGENT, DAEMON_SET, EVENTS_FOLDER, PODS } from "./pods.js";
import { API, notesIn, type Observation } from "./timeline.js";

/** Pods that start together would slow each other down. */
const APART_MS = 2_000;
/** A kubelet delays the first tick of a probe by a random time, unless it has run for longer than the period. */
const WARM_UP_MS = 25_000;
/** Until the last pod has used up its script. */
const SETTLE_MS = 45_000;

export const now = (): number => Date.now() / 1_000;

export async function kubectl(words: string, input?: object): Promise<void> {
  const call = promisify(execFile)("kubectl", words.split(" "));
  call.child.stdin?.end(input && JSON.stringify(input));
  await call;
}

export const create = (object: object): Promise<void> =>
  kubectl("create --validate=false --filename -", object);

/** Calls back at each change of the objects below a path of the API. Returns the function that ends the watch. */
export function watch<Item>(path: string, take: (type: string, item: Item) => void): () => void {
  const child = spawn("kubectl", ["get", "--raw", `${path}?watch=1`]);
  createInterface(child.stdout).on("line", (line) => {
    const { type, object } = JSON.parse(line);
    take(type, object);
  });
  return () => void child.kill();
}

interface Pod {
  readonly metadata: { readonly name: string; readonly deletionTimestamp?: string };
  readonly status: { readonly conditions?: readonly { type: string; status: string }[] };
}

/** Adds what the API shows of each pod to a list. */
export function watchPods(observations: Observation[]): () => void {
  const states = new Map<string, string>();
  return watch<Pod>("/api/v1/pods", (type, { metadata, status }) => {
    const { name: pod, deletionTimestamp } = metadata;
    const add = (event: string) => observations.push({ at: now(), pod, container: API, event });
    if (pod.startsWith(AGENT)) return;
    const isReady = status.conditions?.some((it) => it.type === "Ready" && it.status === "True");
    const state = deletionTimestamp ? "deleted" : isReady ? "ready" : "unready";
    if (type === "ADDED") add("created");
    else if (state !== states.get(pod)) add(state);
    if (type === "DELETED") add("gone");
    states.set(pod, state);
  });
}

/** @param work - the lab's folder */
export function notesOf(work: string): Observation[] {
  return ["node-1", "node-2"].flatMap((node) => {
    const file = join(work, node, EVENTS_FOLDER.replace("/var/", ""), "log");
    return existsSync(file) ? notesIn(readFileSync(file, "utf8").split("\n"), node) : [];
  });
}

export async function awaitNodes(): Promise<void> {
  for (const object of ["node/node-1", "node/node-2", "serviceaccount/default"])
    await kubectl(`wait --for=create --timeout=5m ${object}`);
  await kubectl("wait --for=condition=Ready --timeout=5m nodes --all");
}

export async function observeReal(work: string): Promise<Observation[]> {
  const observations: Observation[] = [];
  const endWatch = watchPods(observations);
  await create(DAEMON_SET);
  await sleep(WARM_UP_MS);
  for (const pod of PODS) await Promise.all([create(pod), sleep(APART_MS)]);
  await sleep(SETTLE_MS);
  // The kubelet can be faster than the watch, so a deletion counts from its request.
  const deletions: Observation[] = [];
  for (const { metadata } of PODS) {
    deletions.push({ at: now(), pod: metadata.name, container: API, event: "deleted" });
    await Promise.all([kubectl(`delete pod --wait=false ${metadata.name}`), sleep(APART_MS)]);
  }
  const gone = (): number => observations.filter(({ event }) => event === "gone").length;
  await until(20, "the end of all pods", () => gone() === PODS.length);
  endWatch();

  rmSync(join(work, "node-1/on"));
  const agentStarts = (): number =>
    notesOf(work).filter(({ pod, container }) => pod === AGENT && container === "main").length;
  await until(30, "the agent's start after the reboot", () => agentStarts() === 2);
  return [
    ...observations.filter(({ event }) => event !== "deleted"),
    ...deletions,
    ...notesOf(work),
  ];
}
