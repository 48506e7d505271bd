export const eventually = {
  "every job that was put comes out"(now) {
    const got = new Set(now.said("got").map(({ value }) => value));
    return now
      .said("put")
      .every(({ value, seconds }) => got.has(value) || seconds > now.seconds - 15);
  },
};
