import { Argument, Command } from "commander";
import { scenarioNames } from "../../input/scenarios.js";
import { bashScript } from "./bash.js";
import { fishScript } from "./fish.js";
import { treeOf } from "./tree.js";
import { zshScript } from "./zsh.js";

const SHELLS = { bash: bashScript, zsh: zshScript, fish: fishScript };

/**
 * `orrery completion SHELL`: prints a completion script for a shell.
 *
 * @param wholeProgram - the program with all its commands
 */
export function completionCommand(wholeProgram: () => Promise<Command>): Command {
  return new Command("completion")
    .description("print a script that completes orrery's commands, options and scenarios")
    .addArgument(new Argument("<shell>", "the shell").choices(Object.keys(SHELLS)))
    .addHelpText(
      "after",
      `
The script completes the command orrery. If you run npx orrery, define an alias: alias orrery='npx orrery'

Examples:
  source <(orrery completion bash)                                      # in ~/.bashrc
  source <(orrery completion zsh)                                       # in ~/.zshrc, after compinit
  orrery completion fish > ~/.config/fish/completions/orrery.fish`,
    )
    .action(async (shell: keyof typeof SHELLS) => {
      const commands = treeOf(await wholeProgram());
      process.stdout.write(SHELLS[shell](commands, scenarioNames()));
    });
}
