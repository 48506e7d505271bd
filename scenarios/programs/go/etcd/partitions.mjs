// In place of the default faults: a member is cut off for so long that it needs a snapshot.
export const faults = { partition: { count: 2, for: "12s..15s" } };
