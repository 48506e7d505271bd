import type { Micros } from "../../../core/kernel/index.js";
import { type Html, plain, tag } from "../../page/index.js";
import type { Incident } from "./incident.js";
import { statesAt } from "./states.js";

const GROUPS = [
  ["cluster", "Cluster"],
  ["work", "Work"],
  ["host", "Hosts"],
  ["unit", "Units"],
] as const;

/** Lists what the lanes show at a moment. */
export function stateList(incident: Incident, at: Micros, isUnfolded: boolean): Html {
  // At its end, a log still has the state before.
  const states = statesAt(incident, Math.min(at, incident.end - 1), isUnfolded);
  const groups = GROUPS.map(([group, title]) => {
    const rows = states
      .filter((state) => state.group === group)
      .map(({ isBad, name, text }) => {
        const words = tag("dd", { class: isBad ? "bad" : undefined }, plain(text || "–"));
        return `${tag("dt", {}, plain(name))}${words}`;
      });
    return rows.length === 0 ? "" : `${tag("h3", {}, title)}${tag("dl", {}, ...rows)}`;
  });
  return groups.join("");
}
