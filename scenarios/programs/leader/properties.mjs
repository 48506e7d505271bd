import { oneLeader } from "orrery";

export const always = { "there is at most one scheduler": oneLeader("leads") };
export const sometimes = {
  "a scheduler is elected": (now) => now.programs.some(({ leads }) => leads === true),
};
