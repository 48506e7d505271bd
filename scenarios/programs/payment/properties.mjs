export const always = {
  "no order is booked twice": (now) => now.said("booked").every(({ value }) => value.times === 1),
};

export const eventually = {
  "payments go on": (now) => now.said("paid").at(-1)?.seconds > now.seconds - 10,
};
