import { SECOND } from "../../../../core/kernel/index.js";
import { quoteWord } from "../../../../core/models/shell/index.js";
import {
  counted,
  formatDuration,
  groupBy,
  listNames,
  numberOf,
} from "../../../../core/view/index.js";
import {
  cached,
  factAt,
  facts,
  type LoggedFact,
  phraseOf,
  type Timeline,
} from "../../timeline/index.js";
import type { Problem } from "../problems/problem.js";
import type { Rule } from "../rules/question.js";
import type { Reason } from "../rules/reason.js";
import { seenCause } from "../rules/root-cause.js";
import { said } from "./host-facts.js";

/** The bad conditions in a bundle's list of nodes, unless a line shows that they ended after it was saved. */
export const listedConditions = cached((timeline: Timeline): readonly LoggedFact[] => {
  const [list] = facts(timeline, ["cluster.listed"]);
  const open = new Map<string, LoggedFact>();
  for (const fact of facts(timeline, ["node.condition"])) {
    const key = `${fact.host} ${fact.fields.condition}`;
    if (fact.data.isListed === true) open.set(key, fact);
    else if (fact.data.holds === false && list !== undefined && fact.at >= list.at)
      open.delete(key);
  }
  return [...open.values()];
});

/** The nodes and pods that were unwell when a bundle was collected. A node that is not ready stands for its pods. */
export const listedProblems = cached((timeline: Timeline): readonly Problem[] => {
  const conditions = listedConditions(timeline);
  const unready = conditions.filter(({ data }) => data.condition === "NotReady");
  const lost = new Set(unready.map(({ host }) => host));
  // The latest change is the most likely reason to collect a bundle.
  const pods = [...facts(timeline, ["pod.not-ready"])].sort((a, b) => lastedOf(a) - lastedOf(b));
  const ofNodes = [...groupBy(unready, (fact) => said(fact, "message")).values()].map((group) => {
    const hosts = group.map(({ host }) => host);
    const count = pods.filter(({ host }) => hosts.includes(host)).length;
    const withPods = count === 0 ? "" : `, with ${counted(count, "pod")}`;
    return problemOf("host", group, notReady("node", hosts, group) + withPods);
  });
  const ofPressure = conditions
    .filter((fact) => !unready.includes(fact))
    .map((fact) => problemOf("error", [fact], phraseOf(timeline, fact) + forHowLong([fact])));
  const workloads = groupBy(
    pods.filter(({ host }) => !lost.has(host)),
    (fact) => ["workload", "reason", "ended"].map((field) => said(fact, field)).join(" "),
  );
  const ofPods = [...workloads.values()].map((group) => {
    const names = group.map((fact) => said(fact, "pod"));
    return problemOf("error", group, notReady("pod", names, group));
  });
  return [...ofNodes, ...ofPressure, ...ofPods];
});

const lastedOf = ({ data }: LoggedFact): number => numberOf(data, "lasted");

function forHowLong(group: readonly LoggedFact[]): string {
  const least = Math.min(...group.map(lastedOf));
  return least < SECOND
    ? ""
    : ` for ${group.length > 1 ? "at least " : ""}${formatDuration(least)}`;
}

function notReady(noun: string, names: readonly string[], group: readonly LoggedFact[]): string {
  const who = names.length > 1 ? `${noun}s ${listNames(names)} have` : `${noun} ${names[0]} has`;
  return `${who} not been ready${forHowLong(group)}`;
}

function problemOf(
  kind: Problem["kind"],
  group: readonly [LoggedFact, ...LoggedFact[]],
  text: string,
): Problem {
  const [{ at, index }] = group;
  const hosts = [...new Set(group.flatMap(({ host }) => host || []))];
  const span = { from: at, to: null };
  const asks = [{ why: "error" as const, hosts, name: "", index, ...span }];
  return { kind, names: hosts, ...span, index, spans: [span], text, hasOtherSubject: true, asks };
}

/** Gives the reason that Kubernetes has recorded for the state of a node or pod. */
export const byListedState: Rule = (timeline, { index, hosts }) => {
  const fact = factAt(timeline, index);
  if (fact.kind === "pod.not-ready") return whyPodWaits(fact, hosts);
  if (fact.kind !== "node.condition" || fact.data.isListed !== true) return null;
  const reason = { who: [], text: "", facts: [fact] };
  if (fact.data.condition === "DiskPressure")
    return { ...reason, cause: seenCause("disk-pressure", hosts, fact) };
  const names = listNames(hosts);
  if (fact.data.isSilent !== true) {
    const message = said(fact, "message");
    const missing = [`what led to that: see the journal of ${names}`];
    return { ...reason, text: message && `the kubelet reports "${message}"`, missing };
  }
  return {
    ...reason,
    text: "the kubelet stopped posting its status",
    missing: [`whether the host, its network or its kubelet failed: see the journal of ${names}`],
  };
};

function whyPodWaits(fact: LoggedFact, hosts: readonly string[]): Reason {
  const field = (name: string): string => said(fact, name);
  const container = field("container");
  const pod = `-n ${field("pod").split("/").map(quoteWord).join(" ")}`;
  const answer = (kind: string, text: string, command: string): Reason => {
    const next = `see \`kubectl ${command}\``;
    const reason = { who: [], text, facts: [fact] };
    return kind === "unknown"
      ? { ...reason, missing: [`what led to that: ${next}`] }
      : { ...reason, cause: { ...seenCause(kind, hosts, fact), next } };
  };
  if (field("ended") !== "") {
    const isOom = field("ended") === "OOMKilled";
    const how = isOom ? "ran out of memory" : `exited with code ${numberOf(fact.data, "exitCode")}`;
    const restarts = counted(numberOf(fact.data, "restarts"), "restart");
    const previous = field("reason") === "CrashLoopBackOff" ? " --previous" : "";
    const text = `the container ${container} ${how} (${restarts})`;
    return answer(
      isOom ? "oom-kill" : "unknown",
      text,
      `logs ${pod} -c ${quoteWord(container)}${previous}`,
    );
  }
  const words = [field("reason"), field("message")].filter(Boolean).join(": ");
  const kind = /Image/.test(field("reason")) ? "image-pull-failed" : "unknown";
  return answer(kind, words && `Kubernetes reports "${words}"`, `describe pod ${pod}`);
}

/** What is not known about pods that had only just stopped being ready, or begun to start. */
export function unsettledPods(timeline: Timeline): string[] {
  const lists = [...facts(timeline, ["cluster.listed"])];
  const count = lists.reduce((sum, { data }) => sum + numberOf(data, "unsettled"), 0);
  return count === 0 ? [] : [`whether ${counted(count, "pod")} got ready: list the pods again`];
}
