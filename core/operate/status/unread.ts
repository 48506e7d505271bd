/** The parts of a status that a look can miss, and their names in messages. Logs up to 0.9.0 hold these names. */
export const PART_NAMES = {
  version: "version",
  slots: "slots",
  updates: "updates",
  updateEngine: "update-engine",
  units: "units",
  baseline: "running services",
  nextBoot: "what a reboot would lose",
  etcd: "etcd",
  otherMembers: "other clusters of etcd",
  lock: "lock",
  inhibitors: "inhibitor locks",
  rollout: "the last rollout",
} as const;

export type StatusPart = keyof typeof PART_NAMES;

/** The reason for each part that could not be read, such as `{ slots: "needs root" }`. */
export type Unread = Readonly<Partial<Record<StatusPart, string>>>;

/** Lines such as `slots: needs root`, for the given parts or for all. */
export function describeUnread(
  { unread = {} }: { readonly unread?: Unread },
  parts: readonly StatusPart[] = Object.keys(unread) as StatusPart[],
): string[] {
  return parts
    .filter((part) => part in unread)
    .map((part) => `${PART_NAMES[part]}: ${unread[part]}`);
}

/** Why it is open whether an update waits; undefined if that is known. */
export const unreadUpdates = (status: { readonly unread?: Unread }): string | undefined =>
  describeUnread(status, ["slots", "updates"])[0];
