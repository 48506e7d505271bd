import { spawnSync } from "node:child_process";
import { Command, Option } from "commander";
import { capacityCommand } from "../commands/plan/capacity.js";
import { planDrain } from "../commands/plan/drain.js";
import { type DrainFlags, drainOptions } from "../commands/plan/drain-flags.js";
import { clusterWords, logInAsPod, serviceAccountOption } from "../commands/plan/inventory.js";
import { rolloutCommand } from "../commands/plan/rollout.js";
import { isInPod } from "../flags/service-account.js";
import { declareOutputs } from "../output/index.js";
import { EXIT } from "../terminal/exit.js";
import { packageVersion } from "../terminal/package.js";
import { addKubectlFlags } from "./flags.js";

interface PluginFlags extends DrainFlags {
  readonly each?: boolean;
  readonly ignoreDaemonsets?: boolean;
  readonly dryRun?: string;
}

/** `kubectl orrery`: the commands of `orrery plan` for the current context, with kubectl's flags. */
export function pluginProgram(): Command {
  const program = new Command("kubectl orrery")
    .description("predict drains, rollouts and capacity of the current context; changes nothing")
    .version(packageVersion(), "-V, --version", "print the version")
    .exitOverride(({ exitCode }) => process.exit(exitCode === 0 ? EXIT.done : EXIT.badInput));
  for (const command of [drainCommand(), rolloutCommand(), capacityCommand()]) {
    command
      .addOption(
        new Option("-o, --output <format>", "print data in this format").choices(["json", "yaml"]),
      )
      .option("--kubeconfig <file>", "the configuration of kubectl")
      .hook("preAction", useCluster)
      .copyInheritedSettings(program)
      .showHelpAfterError(`Run 'kubectl orrery ${command.name()} --help' for usage.`);
    addKubectlFlags(command);
    program.addCommand(command);
  }
  return program;
}

function drainCommand(): Command {
  const command = new Command("drain")
    .description("say whether kubectl drain with these arguments would finish, and what would help")
    .argument(
      "[node...]",
      "the nodes, which are cordoned together and drained in turn (default: all, each by itself)",
    );
  drainOptions(command)
    .option("--each", "judge each of the chosen nodes by itself")
    .addOption(
      new Option("--dry-run [strategy]", "server: the same as --verify")
        .choices(["none", "client", "server"])
        .preset("client"),
    )
    .option(
      "--verify",
      "ask the server by dry run to evict each pod and to create each replacement",
    )
    .option("--context <name>", "the cluster (default: the current context)")
    .addOption(serviceAccountOption())
    .hook("preAction", logInAsPod)
    .option("--html <file>", "also write a page with every node, which needs no network")
    .addHelpText(
      "after",
      `
With nodes or --selector, the exit code is kubectl's: 0 if the drain would finish, and 1 if it would not or may not.
Without them, and with --each or --gate, the properties and exit codes are those of orrery plan drain.

Examples:
  kubectl orrery drain
  kubectl orrery drain node-1 --ignore-daemonsets --delete-emptydir-data
  kubectl orrery drain -l topology.kubernetes.io/zone=a --ignore-daemonsets -o json`,
    )
    .action(predictDrain);
  return declareOutputs(command, { html: "page" });
}

async function predictDrain(
  nodes: string[],
  { dryRun = "none", each, ignoreDaemonsets, ...flags }: PluginFlags,
): Promise<void> {
  // A survey of each node is no command of kubectl, so it needs no --ignore-daemonsets.
  const isCommand = !each && (nodes.length > 0 || flags.selector !== undefined);
  if (dryRun !== "none")
    console.error(
      "warning: the answer is for the real drain, which can fail where --dry-run succeeds",
    );
  await planDrain([], {
    ...flags,
    ...(nodes.length > 0 && { node: nodes.map((name) => name.replace(/^no(?:des?)?\//, "")) }),
    ...(isCommand && { together: true, predictsKubectl: true }),
    ...(ignoreDaemonsets === false && { refusesDaemonSets: true }),
    ...(dryRun === "server" && { verify: true }),
  });
  if (!isCommand) return;
  // Scripts rely on the exit code of these two forms, which 0.2.0 accepted.
  if (ignoreDaemonsets === undefined)
    console.error(
      "warning: the answer assumes --ignore-daemonsets, which kubectl drain needs if a node has a pod of a DaemonSet",
    );
  if (nodes.length > 0 && (flags.selector ?? []).length > 0)
    console.error("warning: kubectl drain fails with both a node and --selector. Pass only one.");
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
  else if (clusterWords(command.opts()).length > 0) command.setOptionValue("context", "");
  else if (isInPod()) logInAsPod(command.setOptionValue("serviceAccount", true));
  else {
    const reason =
      error === undefined ? stderr.trim().replace(/^error: /, "") : "kubectl is not on the PATH";
    command.error(`error: ${reason}. Pass --context, or see kubectl config get-contexts.`);
  }
}
