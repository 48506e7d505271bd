export const always = {
  "the lock has one holder": (now) => now.said("holders").every(({ value }) => value === 1),
};
