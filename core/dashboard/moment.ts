import type { Micros } from "../kernel/index.js";
import type { Group, PolicyVerdict } from "../models/update/index.js";
import type { ServerState } from "../operate/update-server/index.js";

/** A service at one time of its clock. `epoch` is what turns its times into instants. */
export interface Moment {
  readonly state: ServerState;
  readonly now: Micros;
  readonly epoch: Micros;
  /** What the limits of each group say to a host that doesn't count towards them, as far as that was asked. */
  readonly limits?: Map<Group, PolicyVerdict>;
}

/** Returns copies whose times are instants. */
export function dated<Item extends { readonly at: Micros }>(
  { epoch }: Moment,
  items: readonly Item[],
): Item[] {
  return items.map((item) => ({ ...item, at: epoch + item.at }));
}
