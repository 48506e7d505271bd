// Each start of a store says whether it has found data.
export const always = {
  "a store that had data is never empty": (now) => {
    const starts = now.said("found");
    const hadData = (who, before) =>
      starts.slice(0, before).some((start) => start.who === who && start.value);
    return starts.every(({ who, value }, index) => value || !hadData(who, index));
  },
};
