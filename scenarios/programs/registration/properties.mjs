export const eventually = {
  "each living server is registered": (now) =>
    now.programs.every(({ name }) => now.stored(`servers/${name}`).length === 1),
};
export const sometimes = { "servers register": (now) => now.said("registered").length >= 3 };
