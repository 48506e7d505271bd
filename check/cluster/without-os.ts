import { isGoProgram } from "../../sim/scenario/index.js";
import type { Additions } from "./additions.js";
import type { ClusterOptions } from "./options.js";
import type { Program } from "./programs.js";

/** The options that need no OS. Any other, such as `update` or `timeline`, may refer to one. */
const OPTIONS_WITHOUT_OS: ReadonlySet<string> = new Set<keyof ClusterOptions>([
  "accept",
  "date",
  "duration",
  "etcd",
  "faults",
  "file_system",
  "name",
  "network",
]);

/** Whether a cluster has only programs for Node, and nothing that would use the OS of their hosts. */
export function hasOnlyNodePrograms(options: ClusterOptions, additions: Additions): boolean {
  const { programs, timeline, procfile, workload, rollout, cloudConfigs } = additions;
  const isPlainNode = ({ path, engine, nextPath, spec }: Program): boolean =>
    (engine ?? nextPath ?? spec) === undefined && !isGoProgram(path);
  return (
    options.etcd === false &&
    Object.entries(options).every(
      ([key, value]) => value === undefined || OPTIONS_WITHOUT_OS.has(key),
    ) &&
    (procfile ?? workload ?? rollout ?? cloudConfigs) === undefined &&
    timeline.length === 0 &&
    programs.every(isPlainNode)
  );
}
