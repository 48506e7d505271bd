export const always = {
  "a follower grants the pre-vote of its own leader": (now) =>
    now.said("pre-vote").every(({ value }) => value),
};

export const sometimes = {
  "a leader asks its follower for a pre-vote": (now) => now.said("pre-vote").length > 0,
};
