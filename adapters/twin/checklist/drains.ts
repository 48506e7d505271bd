import { namesText, outlookText } from "../../../core/models/kubernetes/index.js";
import type { DrainPolicy, Preview } from "../../../core/operate/rollout/index.js";
import type { SurveyedNode } from "../../../core/operate/status/index.js";
import { formatDuration } from "../../../core/view/index.js";
import type { Evidence, Examined, Finding } from "./evidence.js";

type Drain = SurveyedNode & { readonly host: string };

/** Those of the hosts that may still reboot, in their order. */
export function drainsDue(nodes: ReadonlyMap<string, SurveyedNode>, { hosts }: Preview): Drain[] {
  return hosts.flatMap(({ host, standing }) => {
    const node = nodes.get(host);
    return node === undefined || !mayReboot(standing) ? [] : { host, ...node };
  });
}

const mayReboot = (standing: Examined["standing"]): boolean =>
  !["done", "failed", "left"].includes(standing);

const AFTER_TIMEOUT: Readonly<Record<DrainPolicy["afterTimeout"], string>> = {
  stop: "the rollout halts",
  retry: "it is tried again, and the host keeps its place",
  skip: "the host is skipped",
  reboot: "the host reboots with its pods",
};

function findingsOn({ node, drain }: SurveyedNode, { afterTimeout }: DrainPolicy): Finding[] {
  if (node === null)
    return [
      { result: "remark", text: "it is no node of this cluster, and reboots without a drain" },
    ];
  const findings: Finding[] = [];
  if (!node.isReady) findings.push({ result: "fails", text: "its node is not ready" });
  if (node.isCordoned)
    findings.push({
      result: "remark",
      text: "its node is cordoned, and stays so unless this rollout did that",
    });
  if (drain?.interrupted !== undefined) {
    const text = `its drain leaves ${namesText(drain.interrupted)} without a ready pod for a time`;
    findings.push({ result: "remark", text });
  }
  if (drain === null || drain.verdict === "drains")
    return [...findings, { result: "ok", text: "its node can be drained now" }];
  const result =
    afterTimeout === "reboot" ? "remark" : drain.verdict === "unknown" ? "unknown" : "fails";
  return [...findings, { result, text: outlookText(drain) }];
}

/** Hosts that would reboot under their pods. */
function undrained({ config, examined, listsNodes }: Evidence): Finding[] {
  if (config.policy.before?.some(({ command }) => /drain/i.test(command))) return [];
  const text = "it is a node of Kubernetes, and reboots without a drain unless you add --context";
  return examined.flatMap(({ host, standing, premises }): Finding[] => {
    const isNode = listsNodes || (typeof premises !== "string" && premises?.hasPods);
    return isNode && mayReboot(standing) ? [{ result: "remark", text, host }] : [];
  });
}

/** The check of the checklist. */
export function drains(evidence: Evidence): Finding[] {
  const { config, examined } = evidence;
  const { drain: policy } = config;
  if (policy === undefined) return undrained(evidence);
  const due = examined.flatMap(({ host, standing, node }) =>
    node !== null && mayReboot(standing) ? [{ host, node }] : [],
  );
  const findings = due.flatMap(({ host, node }) =>
    findingsOn(node, policy).map((finding) => ({ ...finding, host })),
  );
  if (due.every(({ node }) => (node.drain?.verdict ?? "drains") === "drains")) return findings;
  const text =
    policy.timeout === null
      ? "a host whose drain hangs keeps its place for ever, because reboot.drain has no timeout"
      : `if a drain takes ${formatDuration(policy.timeout)}, ${AFTER_TIMEOUT[policy.afterTimeout]}`;
  return [...findings, { result: "remark", text }];
}
