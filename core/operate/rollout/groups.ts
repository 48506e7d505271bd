import type { Group } from "../../rules/policy/index.js";
import { counted, listNames } from "../../text/words/index.js";
import type { DriverState } from "./state.js";
import type { Tracked } from "./tracked.js";

export function groupsOf({ config }: DriverState, host: Tracked): Group[] {
  return config.policy.groups?.filter(({ machines }) => machines.includes(host.name)) ?? [];
}

/** Says why a group needs a host; "" if none does. */
export function groupProblem(
  state: DriverState,
  host: Tracked,
  isDown: (other: Tracked) => boolean,
): string {
  for (const { name, machines, min } of groupsOf(state, host)) {
    const names = new Set(machines);
    const others = state.hosts.filter((other) => other.name !== host.name && names.has(other.name));
    const down = others.filter(isDown);
    const left = others.length - down.length;
    if (left >= min) continue;
    const sum = `${name} needs ${counted(min, "healthy host")}, and would have ${left}`;
    const ill = down.find(({ health }) => health?.outage != null);
    const reason = ill === undefined ? "" : `; on ${ill.name}, ${ill.health?.outage?.detail}`;
    const out = listNames(down.map((other) => other.name));
    return down.length === 0 ? sum : `${sum} (not in service: ${out}${reason})`;
  }
  return "";
}
