import type { Judgement } from "../../core/kernel/index.js";
import type { CapacityForecast } from "../../core/operate/capacity/index.js";
import { counted, verdictHead, verdictLine } from "../../core/view/index.js";

/** The first line of `orrery plan capacity`. If the options ask a question that has a yes or a no, its sentence begins with that word. */
export function capacityVerdict(forecast: CapacityForecast, judgement: Judgement): string {
  const { properties, verdict } = judgement;
  const line = verdictLine(judgement);
  const claim = claimOf(forecast);
  // The verdict of a search is about other nodes than the user has, and that of growth about other pods.
  if (claim === "" || verdict === "unknown" || forecast.found || forecast.growth) return line;
  const head = `${verdictHead(judgement)}: `;
  const reason = line.slice(head.length);
  if (verdict === "failed") {
    const [first] = properties.filter(({ isAccepted, state }) => state === "broken" && !isAccepted);
    // Pods that wait today are no answer to what was asked.
    if (first?.name === "pending") return line;
    return reason.startsWith("no ") ? line : `${head}no, ${reason}`;
  }
  // Without pods, only a part of the question was judged.
  if (forecast.pods === 0) return line;
  const proviso = properties.some(({ isAccepted }) => isAccepted) ? "apart from that, " : "";
  return `${head}yes, ${proviso}${claim}: ${reason}`;
}

/** What a yes means. Empty if the options only ask for numbers. */
function claimOf({ losses, resize, rolling }: CapacityForecast): string {
  const removed = resize?.removed.length ?? 0;
  const claims = [
    removed > 0 && `${counted(removed, "host")} can be removed`,
    losses.length > 0 && `any one ${losses.map(({ domain }) => domain).join(" or ")} can be lost`,
    rolling !== null && `${counted(rolling.asked, "host")} at a time can be updated`,
  ];
  const claim = claims.filter(Boolean).join(" and ");
  const added = resize?.added.length ?? 0;
  return claim !== "" && added > 0 ? `with ${counted(added, "new host")}, ${claim}` : claim;
}
