export const always = {
  "a lease lasts 5 s from its renewal": (now) =>
    now.said("lost-after").every(({ value }) => value >= 5),
};

export const sometimes = { "leases are renewed": (now) => now.said("renewed").length > 50 };

// In place of the default faults: one sync takes longer than an election and a lease together.
export const faults = { "slow-disk": { count: 1, for: "4s..6s", delay: "10s..15s" } };
