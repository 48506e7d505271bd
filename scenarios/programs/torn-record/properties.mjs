export const eventually = {
  "every copy stores readings": (now) => {
    const recent = now.said("stored").filter(({ seconds }) => seconds > now.seconds - 5);
    return new Set(recent.map(({ who }) => who)).size === 3;
  },
};
