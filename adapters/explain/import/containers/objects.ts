import type { Micros } from "../../../../core/kernel/index.js";
import { type Fields, fieldsOf, listOf, numberOf, textOf } from "../../../../core/view/index.js";

/** A condition of a node or pod. A time that the object lacks is 0. */
export interface Condition {
  readonly type: string;
  readonly status: string;
  readonly reason: string;
  readonly message: string;
  readonly since: Micros;
}

interface Common {
  readonly name: string;
  readonly file: string;
  readonly line: number;
  /** The latest time in its status. It was listed no earlier. */
  readonly updated: Micros;
}

export interface ListedNode extends Common {
  readonly kind: "node";
  readonly addresses: readonly string[];
  readonly isCordoned: boolean;
  readonly conditions: readonly Condition[];
}

export interface ListedPod extends Common {
  readonly kind: "pod";
  readonly namespace: string;
  /** "" if it is not scheduled. */
  readonly node: string;
  /** The workload of which it is a copy, or else its own name. */
  readonly workload: string;
  /** Its only container, or else its own name. */
  readonly program: string;
  /** `waiting`: it is not ready, but nothing has failed. */
  readonly state: "ready" | "finished" | "waiting" | "failing" | "unknown";
  readonly since: Micros;
  /** Why it is not ready, as the fields of `pod.not-ready`. */
  readonly why: Fields;
}

/** What is kept of a node or pod in a bundle. Annotations, commands and environments may hold secrets, and are never read. */
export type Listed = ListedNode | ListedPod;

const timeOf = (fields: Fields, name: string): Micros =>
  Math.max(0, Date.parse(textOf(fields, name)) || 0) * 1_000;

const itemsOf = (fields: Fields, name: string): Fields[] => listOf(fields, name).map(fieldsOf);

/** The API leaves `kind` out of the items of a list, and Talos leaves it out of the list too. */
function kindOf(item: Fields, status: Fields): string {
  // Longhorn and OpenShift have their own kinds called Node.
  if (Object.keys(status).length === 0 || textOf(item, "apiVersion").includes("/")) return "";
  if (textOf(item, "kind") !== "") return textOf(item, "kind");
  if ("containers" in fieldsOf(item.spec) && "phase" in status) return "Pod";
  const hasHeartbeat = itemsOf(status, "conditions").some((one) => "lastHeartbeatTime" in one);
  const isGlobal = textOf(fieldsOf(item.metadata), "namespace") === "";
  return isGlobal && (hasHeartbeat || "nodeInfo" in status) ? "Node" : "";
}

/** The keys that `listedOf` reads are no deeper than this, lists included. */
const DEPTH_MAX = 6;

/** Go's names of fields as the API spells them. The API also leaves out what is null. */
function withApiKeys(value: unknown, depth = 0): unknown {
  if (typeof value !== "object" || value === null || depth > DEPTH_MAX) return value;
  if (Array.isArray(value)) return value.map((item: unknown) => withApiKeys(item, depth + 1));
  const entries = Object.entries(value)
    .filter(([, item]) => item !== null)
    .map(([key, item]) => [
      key === "LastTerminationState" ? "lastState" : key.charAt(0).toLowerCase() + key.slice(1),
      withApiKeys(item, depth + 1),
    ]);
  return Object.fromEntries(entries);
}

/** Old versions of `kubectl cluster-info dump` print Go's internal types, with the metadata at the top. */
const inApiForm = (item: Fields): Fields =>
  "Spec" in item && "Status" in item ? { ...fieldsOf(withApiKeys(item)), metadata: item } : item;

/** Reads a node or pod; null for any other object, and for a manifest without a status. */
export function listedOf(object: Fields, file: string, line: number): Listed | null {
  const item = inApiForm(object);
  const status = fieldsOf(item.status);
  const name = textOf(fieldsOf(item.metadata), "name");
  const kind = kindOf(item, status);
  if (name === "" || (kind !== "Node" && kind !== "Pod")) return null;
  const written = itemsOf(status, "conditions");
  const updated = written.reduce(
    (at, one) => Math.max(at, timeOf(one, "lastHeartbeatTime"), timeOf(one, "lastTransitionTime")),
    0,
  );
  const conditions = written.map((one) => ({
    type: textOf(one, "type"),
    status: textOf(one, "status"),
    reason: textOf(one, "reason"),
    message: textOf(one, "message"),
    since: timeOf(one, "lastTransitionTime"),
  }));
  const common = { name, file, line, updated };
  if (kind === "Pod") return podOf(item, common, conditions);
  const addresses = itemsOf(status, "addresses").map((one) => textOf(one, "address"));
  const isCordoned = fieldsOf(item.spec).unschedulable === true;
  return { ...common, kind: "node", addresses, isCordoned, conditions };
}

function podOf(item: Fields, common: Common, conditions: readonly Condition[]): ListedPod {
  const metadata = fieldsOf(item.metadata);
  const status = fieldsOf(item.status);
  const containers = itemsOf(status, "containerStatuses");
  const unready = [...itemsOf(status, "initContainerStatuses"), ...containers]
    .filter(({ ready }) => ready !== true)
    .map(troubleOf);
  const failed = unready.find(({ reason }) => /Err|BackOff|Invalid|OOM|CannotRun/.test(reason));
  const ready = conditions.find(({ type }) => type === "Ready");
  const unplaced = conditions.find((one) => one.type === "PodScheduled" && one.status === "False");
  const { reason = "", message = "", since = 0 } = unplaced ?? ready ?? {};
  const stateOf = (phase: string): ListedPod["state"] => {
    // Failed jobs and evicted pods stay in the list long after they were replaced.
    if (phase === "Succeeded" || phase === "Failed" || reason === "PodCompleted") return "finished";
    if (ready?.status === "True") return "ready";
    if (failed !== undefined && !metadata.deletionTimestamp) return "failing";
    return ready !== undefined || phase === "Pending" ? "waiting" : "unknown";
  };
  return {
    ...common,
    kind: "pod",
    namespace: textOf(metadata, "namespace") || "default",
    node: textOf(fieldsOf(item.spec), "nodeName"),
    workload: textOf(metadata, "generateName").replace(/-$/, "") || common.name,
    program: (containers.length === 1 && textOf(containers[0] ?? {}, "name")) || common.name,
    state: stateOf(textOf(status, "phase")),
    since: since || timeOf(metadata, "creationTimestamp"),
    why: failed ?? unready.find((one) => one.reason === "ContainerCreating") ?? { reason, message },
  };
}

function troubleOf(container: Fields): Fields & { readonly reason: string } {
  const state = fieldsOf(container.state);
  const waiting = fieldsOf(state.waiting);
  const ended = fieldsOf(state.terminated ?? fieldsOf(container.lastState).terminated);
  const reason = textOf(fieldsOf(state.waiting ?? state.terminated), "reason");
  const hasCrashed = reason === "CrashLoopBackOff" || "terminated" in state;
  return {
    container: textOf(container, "name"),
    reason,
    // That of a crash loop only has the length of the back-off.
    message: hasCrashed ? "" : textOf(waiting, "message"),
    restarts: numberOf(container, "restartCount"),
    ...(hasCrashed && { ended: textOf(ended, "reason"), exitCode: numberOf(ended, "exitCode") }),
  };
}

/** The keys of the second level whose values `listedOf` reads. */
const READ =
  /^ *(?:name|namespace|generateName|(?:creation|deletion)Timestamp|nodeName|unschedulable|phase|conditions|addresses|(?:initC|c)ontainerStatuses):/;

/** The YAML of a node or pod without the values that are not read, because parsing them is slow; null for another object. */
export function prunedYaml(text: string): string | null {
  const kind = /^kind: "?(\w+)/m.exec(text)?.[1];
  if (!/^status:/m.test(text) || (kind !== undefined && kind !== "Node" && kind !== "Pod"))
    return null;
  const indent = /^ +/m.exec(text)?.[0] ?? "";
  const keyPattern = new RegExp(`^(?:${indent})?\\w+:`);
  let isRead = true;
  const lines = text.split("\n").flatMap((line) => {
    const key = keyPattern.exec(line)?.[0];
    if (key !== undefined) isRead = !key.startsWith(" ") || READ.test(key);
    return isRead ? line : (key ?? []);
  });
  return lines.join("\n");
}
