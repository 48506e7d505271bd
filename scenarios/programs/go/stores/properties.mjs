import { unique } from "orrery";

export const always = { "no record is lost": unique("stored") };
export const eventually = {
  "work goes on": (now) => now.said("stored").some(({ seconds }) => seconds > 60),
};
