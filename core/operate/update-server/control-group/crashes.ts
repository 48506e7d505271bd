/** A host that crashes and comes back is never silent, but its boot ID keeps changing. */

import { HOUR, type Micros } from "../../../kernel/index.js";
import type { HostRecord } from "../state.js";

/** An operator or a power cut may well reboot all hosts once or twice. So many checks still fit into the default soak time. */
const BOOTS_OF_LOOP = 3;

/** A series of boots ends after so long without one, so nightly reboots never add up. */
const STABLE_AFTER: Micros = 6 * HOUR;

/** When a host's crash loop began; null if it is in none. */
export const loopingSince = ({ unexpectedBoots: boots }: HostRecord): Micros | null =>
  boots !== undefined && boots.count >= BOOTS_OF_LOOP ? boots.since : null;

/** Whether a host is in a crash loop that it did not have before its last update. */
export const loopsSinceUpdate = (host: HostRecord): boolean =>
  (loopingSince(host) ?? -Infinity) >= (host.updatedAt ?? Infinity);

/** Follows a host's series of unexpected boots. Call it for each request, with the boot that the request comes from. */
export function countBoot(
  host: HostRecord,
  boot: "same" | "expected" | "unexpected",
  now: Micros,
): void {
  const before = host.unexpectedBoots;
  // A loop outlasts an update, but a single reboot before it must not excuse a loop after it.
  const startsAnew = boot === "expected" && loopingSince(host) === null;
  if (before !== undefined && (host.isShared || startsAnew || now - before.until > STABLE_AFTER))
    delete host.unexpectedBoots;
  if (boot === "same" || host.isShared) return;
  const { count = 0, since = now } = host.unexpectedBoots ?? {};
  if (boot === "unexpected") host.unexpectedBoots = { count: count + 1, since, until: now };
  else if (count > 0) host.unexpectedBoots = { count, since, until: now };
}
