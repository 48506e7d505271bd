import { spawnSync } from "node:child_process";
import { Command, Option } from "commander";
import { capacityCommand } from "../commands/plan/capacity.js";
import { planDrain } from "../commands/plan/drain.js";
import { type DrainFlags, drainOptions } from "../commands/plan/drain-flags.js";
import { rolloutCommand } from "../commands/plan/rollout.js";
import { addFormerNames } from "../flags/renamed.js";
import { declareOutputs } from "../output/index.js";
import { EXIT } from "../terminal/exit.js";
import { packageVersion } from "../terminal/package.js";

interface PluginFlags extends DrainFlags {
  readonly each?: true;
  readonly dryRun?: string;
}

/** `kubectl orrery`: the commands of `orrery plan` for the current context, with kubectl's flags. */
export function pluginProgram(): Command {
  const program = new Command("kubectl orrery")
    .description("predict drains, rollouts and capacity of the current context; changes nothing")
    .version(packageVersion(), "-V, --version", "print the version")
    .exitOverride(({ exitCode }) => process.exit(exitCode === 0 ? EXIT.held : EXIT.badInput));
  for (const command of [drainCommand(), rolloutCommand(), capacityCommand()]) {
    command
      .addOption(
        new Option("-o, --output <format>", "print data in this format").choices(["json", "yaml"]),
      )
      .option("--kubeconfig <file>", "the configuration of kubectl")
      .hook("preAction", useCluster)
      .copyInheritedSettings(program)
      .showHelpAfterError(`Run 'kubectl orrery ${command.name()} --help' for usage.`);
    addFormerNames(command);
    program.addCommand(command);
  }
  return program;
}

function drainCommand(): Command {
  const command = new Command("drain")
    .description("say whether kubectl drain with these arguments would finish, and what would help")
    .argument("[node...]", "the nodes, which are drained together (default: all, each by itself)");
  drainOptions(command)
    .option("--each", "judge each of the chosen nodes by itself")
    .addOption(
      new Option(
        "--dry-run [strategy]",
        "server: also ask the server, as --verify of orrery plan drain does",
      )
        .choices(["none", "client", "server"])
        .preset("client"),
    )
    .option("--chunk-size <n>", "has no effect; lists are read in chunks of 500")
    .option("--context <name>", "the cluster (default: the current context)")
    .option("--html <file>", "also write a page with every node, which needs no network")
    .addHelpText(
      "after",
      `
The exit code is 1 unless the drain would finish.

Examples:
  kubectl orrery drain
  kubectl orrery drain node-1 --ignore-daemonsets --delete-emptydir-data
  kubectl orrery drain -l topology.kubernetes.io/zone=a -o json`,
    )
    .action((nodes: string[], { dryRun, each, ...flags }: PluginFlags) => {
      // kubectl cordons all nodes before it drains the first, so no pod moves between them.
      const isTogether = !each && (nodes.length > 0 || flags.selector !== undefined);
      return planDrain([], {
        ...flags,
        ...(nodes.length > 0 && { node: nodes.map((name) => name.replace(/^no(?:des?)?\//, "")) }),
        ...(isTogether && { together: true }),
        ...(dryRun === "server" && { verify: true }),
      });
    });
  return declareOutputs(command, { html: "page" });
}

/** Turns kubectl's flags into those of `orrery plan`. The context is named once, so that all listings are of one cluster. */
function useCluster(command: Command): void {
  const { context, kubeconfig, output } = command.opts<Record<string, string | undefined>>();
  if (output !== undefined) command.setOptionValue("json", true).setOptionValue("format", output);
  if (kubeconfig !== undefined) process.env.KUBECONFIG = kubeconfig;
  if (context !== undefined) return;
  const { error, status, stderr, stdout } = spawnSync("kubectl", ["config", "current-context"], {
    encoding: "utf8",
  });
  if (status === 0) command.setOptionValue("context", stdout.trim());
  else {
    const reason =
      error === undefined ? stderr.trim().replace(/^error: /, "") : "kubectl is not on the PATH";
    command.error(`error: ${reason}. Pass --context, or see kubectl config get-contexts.`);
  }
}
