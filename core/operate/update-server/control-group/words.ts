import { counted, formatCount } from "../../../text/words/index.js";
import type { Comparison, SilentHosts } from "../state.js";

const MINUTES_PER_DAY = 1_440;

/** Such as "2 of 3 updated hosts kept rebooting". */
export function lossText(silent: SilentHosts, rebooting = 0): string {
  const [lost, hosts] = [silent.lost + (silent.overdue ?? 0), silent.hosts];
  const ways = [];
  if (rebooting === 0 || rebooting < lost) ways.push("fell silent");
  if (rebooting > 0) ways.push("kept rebooting");
  return `${formatCount(lost)} of ${counted(hosts, "updated host")} ${ways.join(" or ")}`;
}

/** Such as "7 of 31 updated hosts fell silent, all on vmware; of the others, 2 of 969". */
export function comparisonText(comparison: Comparison): string {
  const { updated, others, usual } = comparison;
  const own = lossText(updated, comparison.rebooting) + platformText(comparison);
  // Near the end of a rollout, the others are mostly those that were gone before their turn.
  if (others.hosts - others.lost >= updated.hosts)
    return `${own}; of the others, ${formatCount(others.lost)} of ${formatCount(others.hosts)}`;
  const days = Math.ceil(usual.minutes / MINUTES_PER_DAY);
  return `${own}; without the release, ${formatCount(usual.lost)} in ${counted(days, "host-day")}`;
}

/** Names a platform that has far more than its share of the losses. */
function platformText({ updated, byPlatform: [worst] }: Comparison): string {
  if (!worst?.platform || worst.updated.lost < 2) return "";
  const { lost, hosts } = worst.updated;
  if (lost * (updated.hosts - hosts) <= 2 * (updated.lost - lost) * hosts) return "";
  return `, ${lost === updated.lost ? "all" : formatCount(lost)} on ${worst.platform}`;
}
