export const always = {
  "a copy reads its own write, or a later one": (now) =>
    now.said("read").every(({ value }) => value.seen >= value.written),
};
export const sometimes = { "settings are read": (now) => now.said("read").length >= 5 };
