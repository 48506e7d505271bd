import { type Command, InvalidArgumentError, Option } from "commander";
import { type Micros, SECOND } from "../../../core/kernel/index.js";
import {
  type DrainOptions,
  KUBECTL_DRAIN,
  parseSelector,
  type Selector,
} from "../../../core/models/kubernetes/index.js";
import type { Limit } from "../../../core/operate/plan/index.js";
import { readDuration } from "../../../sim/scenario/index.js";
import type { DataFlags } from "../../terminal/data.js";
import { type AcceptFlags, acceptOption } from "./accept.js";
import type { InventoryFlags } from "./inventory.js";
import { addLimit } from "./limits.js";

export interface DrainFlags extends AcceptFlags, DataFlags, InventoryFlags {
  readonly node?: readonly string[];
  readonly selector?: Selector;
  readonly together?: true;
  /** Only the plugin sets these two. The first means that the answer is about one command of kubectl, which drains its nodes in turn. */
  readonly predictsKubectl?: true;
  readonly refusesDaemonSets?: true;
  readonly force?: true;
  readonly deleteEmptydirData?: true;
  readonly disableEviction?: true;
  readonly skipWaitForDelete?: true;
  readonly skipWaitForDeleteTimeout?: number;
  readonly podSelector?: Selector;
  readonly timeout?: Micros;
  readonly gracePeriod?: number;
  readonly released?: readonly string[];
  readonly require?: readonly Extract<Limit, { kind: "outages" }>[];
  readonly gate?: true;
  readonly verify?: true;
  readonly html?: string;
}

export const list = (text: string, before: readonly string[] = []): string[] => {
  const names = text.split(",").map((name) => name.trim());
  if (names.includes("")) throw new InvalidArgumentError("expected names, separated by commas.");
  return [...before, ...names];
};

function invalid(expected: string): never {
  throw new InvalidArgumentError(`expected ${expected}.`);
}

const selector = (text: string): Selector =>
  parseSelector(text) ?? invalid("a label selector such as app=web");

const seconds = (text: string): number =>
  /^-?\d{1,9}$/.test(text) ? Number(text) : invalid("a number of seconds");

const time = (text: string): Micros =>
  text === "0" ? 0 : (readDuration(text) ?? invalid("a time such as 90s or 5m"));

function outages(text: string, before: readonly Limit[] = []): readonly Limit[] {
  return text.startsWith("outages")
    ? addLimit(text, before)
    : invalid("outages=NUMBER, such as outages=0");
}

/** Adds the flags that `orrery plan drain` and `kubectl orrery drain` share. Those of `kubectl drain` come first. A gate needs no `--gate`. */
export function drainOptions(command: Command, { isGate = false } = {}): Command {
  command
    .option("-l, --selector <labels>", "only the nodes with these labels", selector)
    .option("--force", "also evict pods without a controller")
    .option("--delete-emptydir-data", "also evict pods with an emptyDir")
    .option("--ignore-daemonsets", "leave the pods of DaemonSets, as plan drain always does")
    .option("--pod-selector <labels>", "evict only the pods with these labels", selector)
    .option("--disable-eviction", "delete pods without asking their budgets")
    .option("--skip-wait-for-delete", "don't wait for pods that never finish terminating")
    .option("--skip-wait-for-delete-timeout <seconds>", "the same, if it is above 0", seconds)
    .option("--timeout <time>", "fail if pods take this long to leave a node", time)
    .option(
      "--grace-period <seconds>",
      "end preStop hooks after this time; 0 waits for none",
      seconds,
    )
    .option("--released <budgets>", "budgets that an operator lifts, such as storage/*", list);
  if (!isGate)
    command.option(
      "--gate",
      "take the flags of the cluster's own controller, and also fail while etcd, storage or a workload cannot spare a node",
    );
  return command
    .addOption(
      new Option(
        "--require <limit>",
        "outages=N: fail if more workloads than N lose their last ready pod",
      ).argParser(outages),
    )
    .addOption(acceptOption());
}

/** @param nowMs - the time since 1970, which only matters for a live cluster */
export function optionsOf(flags: DrainFlags, nowMs: number): DrainOptions {
  const { context, skipWaitForDeleteTimeout: skipSeconds = 0 } = flags;
  return {
    ...KUBECTL_DRAIN,
    force: flags.force === true,
    deleteEmptyDirData: flags.deleteEmptydirData === true,
    disableEviction: flags.disableEviction === true,
    skipsStuckPods: flags.skipWaitForDelete === true || skipAfterOf(flags) !== null,
    podSelector: flags.podSelector ?? [],
    ...(context !== undefined && { daemonSets: "ignored" }),
    ...(flags.refusesDaemonSets && { daemonSets: "refused" }),
    ...(context !== undefined && skipSeconds > 0 && { skipsBeforeMs: nowMs - skipSeconds * 1_000 }),
    ...(flags.gracePeriod === 0 && { removesAtOnce: true }),
    ...(flags.predictsKubectl && { isSequential: true }),
  };
}

/** How long kubectl waits for a pod after its grace period; null if it waits until the drain times out. */
export function skipAfterOf({
  skipWaitForDeleteTimeout = 0,
  timeout = 0,
}: DrainFlags): Micros | null {
  const wait = skipWaitForDeleteTimeout * SECOND;
  return wait > 0 && (timeout <= 0 || wait < timeout) ? wait : null;
}

/** As in kubectl, a negative value leaves each pod its own. */
export const graceOf = ({ gracePeriod = -1 }: DrainFlags): Micros | null =>
  gracePeriod < 0 ? null : gracePeriod * SECOND;
