import { unique } from "orrery";

export const always = { "no number is issued twice": unique("issued") };

export const eventually = {
  "numbers are issued": (now) => now.said("issued").at(-1)?.seconds > now.seconds - 10,
};
