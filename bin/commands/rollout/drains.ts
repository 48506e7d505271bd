import { surveyNodes } from "../../../adapters/twin/steps/index.js";
import type { DrainPolicy, HostLook } from "../../../core/operate/rollout/index.js";
import type { SurveyedNode } from "../../../core/operate/status/index.js";
import { refuse } from "../../flags/live.js";

/** Returns the nodes of the hosts. @throws FlagError if one is unknown, or if the context is that of another cluster */
export async function forecastDrains(
  context: string,
  looks: readonly HostLook[],
  policy: DrainPolicy,
): Promise<Map<string, SurveyedNode>> {
  const readings = looks.map(({ reading }) => reading);
  const nodes = await surveyNodes(context, readings, policy);
  const advice = "Nothing was changed. Check what kubectl get nodes shows with this context";
  for (const [host, { error }] of nodes) {
    if (error !== "")
      refuse("E_CONNECT", "--context", JSON.stringify(error), `the node of ${host}`, advice);
  }
  if (nodes.values().every(({ node }) => node === null)) {
    refuse("E_FLAG", "--context", "a cluster without any of the hosts", "their cluster", advice);
  }
  return nodes;
}

/**
 * The hosts that `--accept drain` covers. A drain that begins to hang later was not in the checklist, so it is not accepted. Nor is
 * what a failed listing has hidden.
 */
export function doubtedDrains(nodes: ReadonlyMap<string, SurveyedNode>): string[] {
  return [...nodes].flatMap(([host, { drain }]) =>
    drain === null || drain.verdict === "drains" || drain.isUnread ? [] : host,
  );
}
