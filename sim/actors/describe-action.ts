import { type Action, holdsNodes } from "../scenario/index.js";
import type { World } from "../world/index.js";

/** Returns the action for the log, with node names instead of indexes. */
export function describeAction(
  action: Action,
  world: Pick<World, "name">,
): Record<string, unknown> {
  const { kind, ...rest } = action;
  const named = Object.entries(rest).map(([key, value]): [string, unknown] => {
    if (!holdsNodes(action, key) || value === null) return [key, value];
    const name = (node: unknown) => world.name(Number(node));
    return [key, Array.isArray(value) ? value.map(name) : name(value)];
  });
  return { do: kind, ...Object.fromEntries(named) };
}
