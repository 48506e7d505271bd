import { Command } from "commander";
import { BUGS } from "../../../sim/scenario/index.js";
import { conclude } from "../../terminal/exit.js";

/** `orrery bugs [WORD…]`: lists the deliberate bugs that `--bug` switches on. */
export function bugsCommand(): Command {
  return new Command("bugs")
    .description("list the deliberate bugs that --bug switches on, to see whether checks find them")
    .argument("[words...]", "print only bugs whose name or description contains all these words")
    .addHelpText(
      "after",
      `
Examples:
  orrery bugs vote
  orrery check etcd-histories --bug etcd-stale-read`,
    )
    .action((words: readonly string[]) => {
      const wanted = words.map((word) => word.toLowerCase());
      const found = Object.entries<string>(BUGS).filter(([name, meaning]) => {
        const text = `${name} ${meaning}`.toLowerCase();
        return wanted.every((word) => text.includes(word));
      });
      for (const [name, meaning] of found) console.log(`${name}\n    ${meaning}`);
      if (found.length > 0) return;
      console.error(`no bug has ${words.join(" and ")} in its name or description`);
      conclude("failed");
    });
}
