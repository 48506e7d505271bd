// A job whose worker ends before the commit must come back.
export const eventually = {
  "each job that was taken is done": (now) => {
    const done = new Set(now.said("done").map(({ value }) => value));
    return now
      .said("taken")
      .every(({ value, seconds }) => done.has(value) || seconds > now.seconds - 30);
  },
};
