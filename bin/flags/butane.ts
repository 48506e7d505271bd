import { scenarioOfConfig } from "../../check/butane/index.js";
import type { Settings } from "../../check/cluster/index.js";
import type { Scenario } from "../../sim/scenario/index.js";
import { fileKind } from "../input/file-kind.js";
import { keepInput, statusOf } from "../output/index.js";
import { accept } from "../terminal/refuse.js";
import { hasClient, type Options, pairsOf, workloadOf } from "./options.js";
import { loadCode, withFlags } from "./scenario.js";

/** Moves a config that is the only argument of a command to `--butane`. Returns the arguments that are left. */
export function withConfig<Given extends Options>(
  paths: readonly string[],
  options: Given,
): [paths: readonly string[], options: Given] {
  const [path, other] = paths;
  if (path === undefined || (other ?? options.butane) !== undefined) return [paths, options];
  const isFile = statusOf(path)?.isFile() === true;
  const kind = isFile ? fileKind(path) : null;
  return kind === "butane" || kind === "ignition"
    ? [[], { ...options, butane: path }]
    : [paths, options];
}

/** Opens `--butane`. Ends the program if it can't. */
export function openConfig(flags: Options, faults: Settings | "default"): Promise<Scenario> {
  const { butane: path = "", without, copies, filesDir, rollout, client } = flags;
  const images = pairsOf(flags.images);
  for (const input of [path, Object.values(images), rollout ?? [], client ?? []].flat())
    keepInput(input);
  const isOrderly = rollout !== undefined && faults === "default" && !flags.withFaults;
  const workload = workloadOf(flags);
  const scenario = scenarioOfConfig(path, {
    images,
    without,
    copies,
    filesDir,
    policy: rollout,
    ...flags.limits,
    workload: hasClient(flags) ? workload : undefined,
    faults: isOrderly ? "none" : faults,
  });
  return loadCode(withFlags(accept(scenario), flags));
}
