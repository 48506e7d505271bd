export const eventually = {
  "every copy stores readings": (now) => {
    const recent = now.said("stored").filter(({ seconds }) => seconds > now.seconds - 5);
    return new Set(recent.map(({ who }) => who)).size === 3;
  },
};

// The default faults seldom cut the power of a program's host.
export const faults = { crash: { count: "1..3", for: "1s..5s", hosts: ["app"] } };
