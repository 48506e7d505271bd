import { MINUTE, type Micros, SECOND } from "../../../../core/kernel/index.js";
import { type Fields, groupBy, textOf } from "../../../../core/view/index.js";
import type { Listed, ListedNode, ListedPod } from "../containers/index.js";
import type { Entry } from "../entry.js";
import type { Finding, Findings } from "../program.js";
import { quoted } from "../programs/said.js";
import type { Listing } from "./listing.js";

/** A pod starts or ends within this time. Collectors often list their own pods while these start. */
const SETTLING_MAX = 5 * MINUTE;

/** A kubelet posts an unchanged status every five minutes, so a list may be that much newer than its last time. */
const HEARTBEAT_MAX = 5 * MINUTE;

/** The conditions of Kubernetes itself. Those of add-ons may be good or bad when they hold. */
const KNOWN = /^(?:Ready|(?:Disk|Memory|PID)Pressure|NetworkUnavailable)$/;

interface Times {
  /** The first line of the logs. A state that is months older must not stretch the timeline. */
  readonly start: Micros;
  /** When the lists were saved, as far as they and the logs tell. */
  readonly listed: Micros;
}

/** Adds the state of the listed nodes and pods. It follows the other passes, which would take any fact for a sign of life. */
export function addStates(findings: Findings, { nodes, pods }: Listing): Findings {
  const all = [...nodes, ...pods];
  const times = timesOf(findings.facts, all);
  const logged = groupBy(findings.facts, ({ host }) => host);
  const isUnready = ({ state, since }: ListedPod): boolean =>
    state === "failing" || (state === "waiting" && times.listed - since > SETTLING_MAX);
  const lists = [...groupBy(all, ({ file }) => file)].map(([file, objects]) => {
    const live = objects
      .filter((one) => one.kind === "pod")
      .filter((pod) => pod.state !== "finished");
    const data = {
      file,
      nodes: objects.flatMap(({ kind, name }) => (kind === "node" ? name : [])),
      readyNodes: objects.filter(isReadyNode).length,
      pods: live.length,
      systemPods: live.filter(({ namespace }) => namespace === "kube-system").length,
      unsettled: live.filter((pod) => pod.state !== "ready" && !isUnready(pod)).length,
    };
    return { ...factOf(objects[0], "cluster.listed", times.listed, data, "listed"), host: "" };
  });
  const facts = [
    ...findings.facts.filter(({ kind, host }) => kind !== "host.up" || host !== ""),
    ...nodes.flatMap((node) => nodeFacts(node, logged.get(node.name) ?? [], times)),
    ...pods.filter(isUnready).map((pod) => podFact(pod, times)),
    ...lists,
  ];
  return { ...findings, facts };
}

const isReadyNode = (one: Listed): boolean =>
  one.kind === "node" &&
  one.conditions.some(({ type, status }) => type === "Ready" && status === "True");

function timesOf(facts: readonly Finding[], all: readonly Listed[]): Times {
  const updated = all.reduce((at, one) => Math.max(at, one.updated), 0);
  const logged = facts.map(({ at }) => at).filter((at) => at > 0);
  const end = logged.reduce((a, b) => Math.max(a, b), updated);
  const listed = updated === 0 ? end : Math.min(end, updated + HEARTBEAT_MAX);
  return { start: logged.reduce((a, b) => Math.min(a, b), listed), listed };
}

function nodeFacts(node: ListedNode, logged: readonly Finding[], times: Times): Finding[] {
  const facts: Finding[] = [];
  const lastLine = (name: string): Finding | undefined =>
    logged
      .filter(({ kind, data }) => kind === "node.condition" && data.condition === name)
      .sort((a, b) => a.at - b.at)
      .at(-1);
  for (const { type, status, reason, message, since } of node.conditions) {
    const isOfReadiness = type === "Ready";
    if (!KNOWN.test(type) || status === "" || (status === "Unknown" && !isOfReadiness)) continue;
    const condition = isOfReadiness ? "NotReady" : type;
    const from = since || times.listed;
    const add = (kind: string, at: Micros, data: Fields): void => {
      const text = `${type}=${status} ${reason}: ${message}`;
      facts.push(factOf(node, kind, Math.max(at, times.start), data, text));
    };
    const isSilent = status === "Unknown";
    if (isOfReadiness && !isSilent && !logged.some(({ kind }) => kind === "host.up"))
      add("host.up", from, { running: true, boot: 1 });
    const line = lastLine(condition);
    if ((status === "True") !== isOfReadiness) {
      const state = { isListed: true, isSilent, lasted: times.listed - from };
      add("node.condition", from, { condition, holds: true, message: quoted(message), ...state });
    } else if (line?.data.holds === true && line.at < node.updated + SECOND) {
      // The list has whole seconds, and says nothing about lines after the node's last heartbeat.
      add("node.condition", Math.max(from, line.at), { condition, holds: false });
    }
  }
  const cordon = lastLine("Cordoned");
  if (node.isCordoned !== (cordon?.data.holds === true) && (cordon?.at ?? 0) <= node.updated) {
    const data = { condition: "Cordoned", holds: node.isCordoned };
    facts.push(factOf(node, "node.condition", times.listed, data, `unschedulable=${data.holds}`));
  }
  return facts;
}

function podFact(pod: ListedPod, { start, listed }: Times): Finding {
  const { namespace, name, workload, why } = pod;
  const from = pod.since || listed;
  const data = {
    ...why,
    message: quoted(textOf(why, "message")),
    pod: `${namespace}/${name}`,
    workload: `${namespace}/${workload}`,
    lasted: listed - from,
  };
  const text = textOf(why, "reason") || "not ready";
  return factOf(pod, "pod.not-ready", Math.max(start, from), data, text);
}

/** Its evidence is the first line of the object. */
function factOf(object: Listed, kind: string, at: Micros, data: Fields, text: string): Finding {
  const host = object.kind === "node" ? object.name : object.node;
  const message = `${object.kind}/${object.name} ${text}`;
  const entry: Entry = {
    file: object.file,
    line: object.line,
    at,
    host,
    hostFrom: "line",
    program: "",
    pid: "",
    unit: "",
    boot: "",
    level: "",
    message,
    original: message,
    fields: {},
  };
  return { kind, data, host, at, entry };
}
