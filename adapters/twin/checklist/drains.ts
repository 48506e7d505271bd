import type { DrainVerdict } from "../../../core/kubernetes/index.js";
import type { DrainPolicy, Preview } from "../../../core/rollout/index.js";
import type { SurveyedNode } from "../../../core/status/index.js";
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

const VERDICTS: Readonly<Record<DrainVerdict, string>> = {
  blocked: "its drain would hang",
  depends: "its drain may hang, depending on the scheduler's choice",
  unknown: "it is unknown whether its drain would end",
  "needs-flags": "its drain would hang without reboot.drain.force or delete_emptydir_data",
  drains: "",
};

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
  if (drain === null || drain.verdict === "drains")
    return [...findings, { result: "ok", text: "its node can be drained now" }];
  const result =
    afterTimeout === "reboot" ? "remark" : drain.verdict === "unknown" ? "unknown" : "fails";
  return [...findings, { result, text: `${VERDICTS[drain.verdict]}: ${drain.reasons.join("; ")}` }];
}

/** The check of the checklist. */
export function drains({ config, examined }: Evidence): Finding[] {
  const { drain: policy } = config;
  if (policy === undefined) return [];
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
