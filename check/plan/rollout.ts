import type { JudgedProperty } from "../../core/kernel/index.js";
import type { LimitResult, RolloutForecast } from "../../core/operate/plan/index.js";
import { namesText, plural } from "../../core/view/index.js";
import { isSureHang } from "../../sim/plan/index.js";
import {
  groupsDownClause,
  hangClause,
  limitText,
  NO_MEMBERS,
  quorumClause,
  replicasDownClause,
  shortfallClause,
} from "../../viz/plan/index.js";
import { CLAIMS, property } from "./property.js";
import { STARTS_HELP } from "./starts.js";

export const ROLLOUT_PROPERTIES_HELP = `
Properties, besides the limits:
  may-begin     Kubernetes' rules of version skew, and the checks of the platform, allow the upgrade
  ends          no drain hangs in any run
  all-hosts     every host gets the release
  quorum        etcd keeps its quorum in every run, if the inventory names members
  in-service    no group of hosts, and no workload with several replicas, is down as a whole
  unplaced      each evicted pod has a place once the hosts are back
  stays-down    no workload stays down once the hosts are back
${STARTS_HELP}`;

/**
 * Judges a rollout by the default properties, and by the limits of `--require`.
 *
 * @param doubts - what the input is known to lack
 */
export function rolloutProperties(
  forecast: RolloutForecast,
  doubts: readonly string[],
): JudgedProperty[] {
  const { hangs, limits, quorum, unfinishedPpm, unknown, verdict } = forecast;
  const [doubt] = doubts;
  const hang = verdict === "unknown" ? hangs.find(isSureHang) : hangs[0];
  const isIncomplete = unfinishedPpm > 0 && hangs.length === 0;
  const properties = [
    property("ends", {
      harm: hang && hangClause(forecast, hang),
      doubt: verdict === "unknown" ? unknown[0] : undefined,
      claim: isIncomplete ? "no drain hangs" : "the rollout ends",
    }),
  ];
  // It has a name of its own, so that accepting a paused host doesn't hide a hang.
  if (isIncomplete)
    properties.push({ name: "all-hosts", state: "broken", detail: shortfallClause(forecast) });
  if (quorum !== null && !limits.some(({ limit }) => limit.kind === "quorum")) {
    const harm = quorum.lostPpm > 0 ? quorumClause(quorum, forecast) : undefined;
    properties.push(property("quorum", { harm, doubt, claim: CLAIMS.quorum }));
  }
  return [
    ...properties,
    ...serviceProperties(forecast),
    ...podProperties(forecast, doubt),
    ...limits.map((result) => limitProperty(forecast, result)),
  ];
}

/** As for the driver, one host or one replica is no group. A limit of `outages` takes the place of the rule for workloads. */
function serviceProperties({
  groupsDown,
  interrupted = [],
  limits,
}: RolloutForecast): JudgedProperty[] {
  const hasLimit = limits.some(({ limit }) => limit.kind === "outages");
  const workloads = hasLimit ? [] : interrupted.filter(({ replicas }) => replicas > 1);
  const harm = groupsDown?.length ? groupsDownClause(groupsDown) : replicasDownClause(workloads);
  if (groupsDown === undefined && harm === undefined) return [];
  return [property("in-service", { harm, claim: "each group keeps a host" })];
}

/** Only a controller that drains shows what happens to pods. What heals when a host is back is no harm. */
function podProperties(
  { aftermath, troubles }: RolloutForecast,
  doubt: string | undefined,
): JudgedProperty[] {
  if (aftermath === undefined) return [];
  const { down, unplaced } = aftermath;
  const lost = troubles.flatMap(({ kind, pods }) =>
    kind === "lost" ? pods.map(({ pod }) => pod) : [],
  );
  let outage: string | undefined;
  if (down.length > 0)
    outage = `${namesText(down)} ${plural(down.length, "stays", "stay")} down after the rollout`;
  else if (lost.length > 0) outage = `no controller replaces ${namesText(lost)} after the drain`;
  const homeless = `${namesText(unplaced)} ${plural(unplaced.length, "has", "have")} no place after the rollout`;
  return [
    property("unplaced", {
      harm: unplaced.length > 0 ? homeless : undefined,
      doubt,
      claim: CLAIMS.unplaced,
    }),
    property("stays-down", { harm: outage, doubt, claim: CLAIMS["stays-down"] }),
  ];
}

function limitProperty(
  forecast: RolloutForecast,
  { holds, isUnknown, limit }: LimitResult,
): JudgedProperty {
  const { quorum, unknown } = forecast;
  const name = limit.kind;
  if (holds) return { name, state: "held", detail: limitText(limit) };
  if (!isUnknown) {
    const isQuorum = name === "quorum" && quorum !== null;
    const detail = isQuorum
      ? quorumClause(quorum, forecast)
      : `the limit "${limitText(limit)}" is not met`;
    return { name, state: "broken", detail };
  }
  if (name === "quorum" && quorum === null) return { name, state: "open", detail: NO_MEMBERS };
  const unseen =
    forecast.hangs.length > 0
      ? "a hang hides the rest of the rollout"
      : "the plan drains no pods, so it cannot count outages";
  return { name, state: "open", detail: unknown[0] ?? unseen };
}
