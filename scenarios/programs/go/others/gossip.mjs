export const eventually = {
  "all see all": (now) => now.programs.filter(({ members }) => members === 3).length === 3,
};
