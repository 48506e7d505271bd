import { Command } from "commander";
import type { Kubectl } from "../../../adapters/clients/kubernetes/index.js";
import {
  COLLECT_COMMAND,
  UNLISTED_BUDGETS,
  type WholeInventory,
} from "../../../adapters/inventory/index.js";
import {
  dryRuns,
  verificationOf,
  withReplacements,
  withVerdicts,
} from "../../../adapters/twin/dry-run/index.js";
import {
  DRAIN_PROPERTIES_HELP,
  drainProperties,
  startProperties,
} from "../../../check/plan/index.js";
import type { Judgement, Micros } from "../../../core/kernel/index.js";
import { globMatches, judgeProperties } from "../../../core/kernel/index.js";
import {
  type Budget,
  type DrainForecast,
  drainForecast,
  isModelled,
  type Snapshot,
  selects,
  withDrainTimes,
  withReleasedBudgets,
  withRemedies,
  withSwitchovers,
  withTimeLimit,
  withWaits,
} from "../../../core/models/kubernetes/index.js";
import { judgementText, printable } from "../../../core/view/index.js";
import { nearest } from "../../../sim/scenario/index.js";
import { drainPage, drainText, fitted, type InputRemarks } from "../../../viz/plan/index.js";
import { declareOutputs, saveOutput } from "../../output/index.js";
import { dataText, formatOption } from "../../terminal/data.js";
import { conclude } from "../../terminal/exit.js";
import { shellLine } from "../../terminal/invocation.js";
import { withProgress } from "../../terminal/progress.js";
import { refuseIn } from "../../terminal/refuse.js";
import { outputWidth } from "../../terminal/width.js";
import { EXIT_CODES_HELP } from "./accept.js";
import {
  type DrainFlags,
  drainOptions,
  graceOf,
  list,
  optionsOf,
  skipAfterOf,
} from "./drain-flags.js";
import { gateOf, shutsGate, withoutGatePods, withStorage } from "./gate.js";
import {
  clusterOf,
  clusterWords,
  fetchInventory,
  inventoryOptions,
  openInventory,
  originRows,
} from "./inventory.js";

const UNTIMED =
  "how long pods take beyond what their probes, hooks and earlier starts show, which may also use up --timeout";

/** `orrery plan drain INVENTORY`. */
export function drainCommand(): Command {
  const command = new Command("drain")
    .summary("say which Kubernetes nodes can be drained, and what blocks the others")
    .description(
      "say for each Kubernetes node whether kubectl drain would finish, which pod blocks it, why, and what would help",
    );
  inventoryOptions(command)
    .option("--node <names>", "only these nodes, separated by commas; * is a wildcard", list)
    .option("--together", "drain the nodes at the same time, instead of each by itself");
  drainOptions(command)
    .option(
      "--verify",
      "with --context: ask the server by dry run to evict each pod and to create each replacement; changes nothing",
    )
    .option("--json", "print the answer as JSON")
    .addOption(formatOption())
    .option("--html <file>", "also write a page with every node, which needs no network")
    .addHelpText(
      "after",
      `${DRAIN_PROPERTIES_HELP}

${EXIT_CODES_HELP}

Examples:
  kubectl get nodes,pods,pdb,pv,pvc -A -o json > cluster.json
  orrery plan drain cluster.json --delete-emptydir-data
  orrery plan drain cluster.json --node 'zone-a-*' --together
  orrery plan drain --context prod --node node-1 --verify
  orrery plan drain --service-account --gate
  helm template web ./chart | orrery plan drain cluster.json -`,
    )
    .action(planDrain);
  return declareOutputs(command, { html: "page" });
}

export async function planDrain(paths: string[], typed: DrainFlags): Promise<void> {
  if (typed.verify) checkVerify(paths, typed);
  const kubectl = typed.verify ? clusterOf(typed) : null;
  const inventory = openInventory(paths, {
    ...typed,
    ...(await fetchInventory(paths, typed, kubectl)),
  });
  const { forecast, input, judgement, text } = await judgeDrains(inventory, typed, kubectl);
  if (typed.html !== undefined) {
    saveOutput({
      path: typed.html,
      kind: "page",
      content: drainPage(forecast, input, judgement, originRows(paths, typed)),
    });
  }
  console.log(typed.json ? dataText({ ...judgement, ...forecast, ...input }, typed) : text());
  // kubectl has no code for an unknown result, and the plugin's code stands in for it.
  const hasCodesOfKubectl = typed.predictsKubectl === true && typed.gate === undefined;
  conclude(hasCodesOfKubectl && judgement.verdict === "unknown" ? "failed" : judgement.verdict);
}

/** The forecast of some drains, with its verdict. */
interface JudgedDrains {
  readonly forecast: DrainForecast;
  readonly input: InputRemarks;
  readonly judgement: Judgement;
  /** The report for people. */
  text(): string;
}

/**
 * Forecasts the drains that the flags ask for. Ends the program if the flags don't fit the inventory.
 *
 * @param kubectl - for `--verify`; it is closed afterwards
 */
export async function judgeDrains(
  inventory: WholeInventory,
  typed: DrainFlags,
  kubectl: Kubectl | null,
): Promise<JudgedDrains> {
  const { changes = [], doubts = [], hosts, leftOut, unchecked = [] } = inventory;
  const gate = typed.gate ? gateOf(inventory, typed) : null;
  const flags = gate?.flags ?? typed;
  const kubernetes =
    gate && inventory.kubernetes ? withoutGatePods(inventory.kubernetes) : inventory.kubernetes;
  const allLacking = gate
    ? [...gate.doubts, ...doubts, ...unchecked].filter((doubt) => shutsGate(doubt, flags))
    : doubts.filter(({ about }) => about !== "policy");
  if (kubernetes === undefined) {
    const found = `${hosts.length} hosts without objects of Kubernetes`;
    const advice = "Save the output of: kubectl get nodes,pods,pdb,pv,pvc -A -o json";
    refuseIn("inventory", found, "nodes with their pods and budgets", advice);
  }
  const budgets = kubernetes.budgets.map(({ name }) => name);
  const released = (flags.released ?? []).map((name): { name: string; after: Micros } => {
    for (const id of matching("--released", name, budgets)) {
      const budget = kubernetes.budgets[id] as Budget;
      if (!isModelled(budget)) continue;
      const why = `${printable(budget.name)}: ${budget.operator?.rule}`;
      console.error(`warning: --released doesn't apply to ${why}`);
    }
    return { name, after: 0 };
  });
  const nodes = chosenNodes(kubernetes, flags);
  const lacking = allLacking.filter(
    (doubt) => doubt !== UNLISTED_BUDGETS || dependsOnBudgets(kubernetes, nodes, flags),
  );
  const options = optionsOf(flags, Date.now());
  if ((flags.skipWaitForDeleteTimeout ?? 0) > 0 && !options.skipsStuckPods)
    console.error(
      "warning: --timeout ends the drain before --skip-wait-for-delete-timeout ends a wait",
    );
  const runs =
    kubectl === null
      ? []
      : await withProgress("asking the server by dry run", (progress) =>
          dryRuns(kubectl, kubernetes, nodes, options, progress),
        );
  kubectl?.close();
  const snapshot = withReleasedBudgets(withReplacements(kubernetes, runs), released);
  const simulated = await withProgress("simulating drains", (progress) =>
    drainForecast(
      snapshot,
      flags.together === true ? [nodes] : nodes.map((node) => [node]),
      options,
      lacking.map(({ reason }) => reason),
      progress,
    ),
  );
  const verified = withVerdicts(withSwitchovers(simulated, snapshot), runs);
  const untimed = inContext(withRemedies(verified, snapshot), flags);
  const { timeout = 0 } = flags;
  const limited =
    timeout > 0
      ? withTimeLimit(untimed, snapshot, timeout, graceOf(flags), skipAfterOf(flags))
      : untimed;
  const timed = withDrainTimes(limited, snapshot, timeout, graceOf(flags));
  const forecast = gate ? withWaits(timed, snapshot, Date.now()) : timed;
  const outages = forecast.workloads.filter(({ interruptedBy }) => interruptedBy.length > 0).length;
  // A node that runs out of memory kills pods, but one sample doesn't prove that it will.
  const mayOverflow = forecast.drains.some(({ overflows }) => overflows !== undefined);
  const limits = flags.require?.map((limit) => ({
    limit,
    holds: outages <= limit.workloads && !mayOverflow,
    isUnknown: outages <= limit.workloads && mayOverflow,
  }));
  // A doubt without a kind is about a change that was not applied. The simulation then answers another question.
  const gaps = lacking.flatMap(({ kind, reason }) => (kind === undefined ? [] : reason));
  const ofDaemonSets = doubts.filter(({ kind }) => options.daemonSets && kind === "daemonset");
  const input: InputRemarks = {
    ...(gaps.length > 0 && { gaps }),
    leftOut: timeout > 0 ? [...leftOut, UNTIMED] : leftOut,
    changes,
    unchecked: [...unchecked, ...ofDaemonSets].flatMap((each) =>
      lacking.includes(each) ? [] : each.reason,
    ),
    ...(gate && { controller: gate.controller }),
    ...(limits !== undefined && { limits }),
    collect: COLLECT_COMMAND,
    ...(kubectl !== null && { verification: verificationOf(runs) }),
  };
  const properties = drainProperties(forecast, input, flags);
  const drained = forecast.drains.flatMap((drain) => drain.nodes);
  if (!gate && !flags.predictsKubectl)
    properties.push(...startProperties(inventory, ["move"], drained));
  const judgement = judgeProperties(
    gate ? withStorage(properties, snapshot, forecast) : properties,
    flags.accept,
  );
  const text = (): string =>
    fitted(
      `${judgementText(judgement)}\n${drainText(forecast, input, rehearsalOf(flags))}`,
      outputWidth(),
    );
  return { forecast, input, judgement, text };
}

function rehearsalOf({ context }: DrainFlags): string | undefined {
  if (!context) return undefined;
  return printable(
    shellLine("orrery", "check", "--context", context, "--namespace", "NAME", "--read", "GET /"),
  );
}

/** The user's current context may be another cluster, so a printed command names the one that was read. */
function inContext(forecast: DrainForecast, flags: DrainFlags): DrainForecast {
  if (flags.context === undefined) return forecast;
  const drains = forecast.drains.map(({ remedy, ...drain }) => {
    const commands = remedy?.commands.map((words) => [...words, ...clusterWords(flags)]) ?? [];
    return remedy === undefined ? drain : { ...drain, remedy: { ...remedy, commands } };
  });
  return { ...forecast, drains };
}

/** Ends the program unless the plan is about the cluster as its server has it. */
function checkVerify(paths: readonly string[], { context }: DrainFlags): void {
  if (context === undefined) {
    const advice = "Pass --context NAME in place of the files. See kubectl config get-contexts.";
    refuseIn("--verify", "no --context", "a cluster whose API server can be asked", advice);
  }
  if (paths.length > 0) {
    const advice = "The server doesn't know their changes. Leave out the files or --verify.";
    refuseIn("--verify", "files beside --context", "only the cluster", advice);
  }
}

function chosenNodes(
  { nodes }: Snapshot,
  { node: patterns = ["*"], selector = [] }: DrainFlags,
): number[] {
  const names = nodes.map(({ name }) => name);
  const named = new Set(patterns.flatMap((pattern) => matching("--node", pattern, names)));
  const chosen = [...named].filter((id) => selects(selector, nodes[id]?.labels ?? {}));
  if (chosen.length > 0) return chosen;
  const advice = "See kubectl get nodes --show-labels.";
  return refuseIn("--selector", "labels that no node has", "labels of some nodes", advice);
}

/** The numbers of the names that match. Ends the program if there is none. */
function matching(flag: string, pattern: string, names: readonly string[]): number[] {
  const found = [...names.keys()].filter((i) => globMatches(pattern, names[i] as string));
  if (found.length > 0) return found;
  const meant = nearest(pattern, names);
  const advice = meant === null ? "Correct the name." : `Did you mean ${meant}?`;
  return refuseIn(flag, JSON.stringify(pattern), "a name from the inventory", advice);
}

/** A budget can refuse an eviction. It also shows that a StatefulSet needs a majority, which a gate does not judge. */
function dependsOnBudgets(
  { owners, pods }: Snapshot,
  nodes: readonly number[],
  { disableEviction, gate }: DrainFlags,
): boolean {
  const drained = new Set(nodes);
  return pods.some(({ node, owner }) => {
    if (node === null || !drained.has(node)) return false;
    const kind = owner === null ? undefined : owners[owner]?.kind;
    if (disableEviction) return kind === "StatefulSet" && !gate;
    return kind !== "DaemonSet" && kind !== "Node";
  });
}
