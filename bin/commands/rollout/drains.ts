import { surveyNodes } from "../../../adapters/rollout/index.js";
import type { DrainVerdict } from "../../../core/kubernetes/index.js";
import type { DrainPolicy, HostLook, Preview } from "../../../core/rollout/index.js";
import type { SurveyedNode } from "../../../core/status/index.js";
import { counted, formatDuration, printable } from "../../../core/view/index.js";
import { refuse } from "../../flags/live.js";
import { printJson } from "./text.js";

type Drain = SurveyedNode & { readonly host: string };

/** Returns the nodes of the hosts. @throws FlagError if one is unknown, or if the context is that of another cluster */
export async function forecastDrains(
  context: string,
  looks: readonly HostLook[],
  { force, deleteEmptyDirData }: DrainPolicy,
): Promise<Map<string, SurveyedNode>> {
  const readings = looks.map(({ reading }) => reading);
  const nodes = await surveyNodes(context, readings, { force, deleteEmptyDirData });
  const advice = "Nothing was changed. Check what kubectl get nodes shows with this context";
  for (const [host, { error }] of nodes) {
    if (error !== "")
      refuse("E_CONNECT", "--context", JSON.stringify(error), `the node of ${host}`, advice);
  }
  if ([...nodes.values()].every(({ node }) => node === null)) {
    refuse("E_FLAG", "--context", "a cluster without any of the hosts", "their cluster", advice);
  }
  return nodes;
}

/** Those of the hosts that may still reboot, in their order. */
export function drainsDue(nodes: ReadonlyMap<string, SurveyedNode>, { hosts }: Preview): Drain[] {
  return hosts.flatMap(({ host, standing }) => {
    const node = nodes.get(host);
    return node === undefined || standing === "done" || standing === "failed"
      ? []
      : { host, ...node };
  });
}

const isDoubtful = ({ drain }: Drain): boolean => drain !== null && drain.verdict !== "drains";

/** Whether Kubernetes may keep the rollout from being done. */
export const mayHang = (drains: readonly Drain[], { afterTimeout }: DrainPolicy): boolean =>
  drains.some(
    (each) => each.node?.isReady === false || (isDoubtful(each) && afterTimeout !== "reboot"),
  );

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

function remarksOn({ node, drain }: Drain): string[] {
  if (node === null) return ["it is no node of this cluster, and reboots without a drain"];
  return [
    node.isReady ? "" : "its node is not ready",
    node.isCordoned ? "its node is cordoned, and stays so unless this rollout did that" : "",
    drain === null || drain.verdict === "drains"
      ? ""
      : `${VERDICTS[drain.verdict]}: ${drain.reasons.join("; ")}`,
  ].filter(Boolean);
}

export function printDrains(drains: readonly Drain[], policy: DrainPolicy, json: boolean): void {
  if (json) {
    printJson({ kind: "drains", hosts: drains });
    return;
  }
  const nodes = drains.filter(({ node }) => node !== null);
  const good = nodes.filter((each) => !isDoubtful(each)).length;
  const { timeout, afterTimeout } = policy;
  const rule =
    timeout === null
      ? "A host whose drain hangs keeps its place for ever, because reboot.drain has no timeout."
      : `If a drain takes ${formatDuration(timeout)}, ${AFTER_TIMEOUT[afterTimeout]}.`;
  const lines = [
    `Drains: ${good} of ${counted(nodes.length, "node")} can be drained now. The rehearsal doesn't include drains.`,
    ...drains.flatMap((each) => remarksOn(each).map((remark) => `  ${each.host}: ${remark}`)),
    ...(good < nodes.length ? [rule] : []),
  ];
  console.log(`\n${lines.map(printable).join("\n")}`);
}
