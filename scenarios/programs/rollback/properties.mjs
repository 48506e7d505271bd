import { unique } from "orrery";

export const always = { "no number is issued twice": unique("issued") };

export const eventually = {
  "every copy issues numbers": (now) => {
    const recent = now.said("issued").filter(({ seconds }) => seconds > now.seconds - 5);
    return new Set(recent.map(({ who }) => who)).size === 3;
  },
};
