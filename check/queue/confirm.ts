import type { Runner, RunTask, RunVerdict } from "../../sim/runs/index.js";

/** Repeats a run that has failed on a worker. It counts only if it fails here too, because programs read the libraries and files of their machine. */
export async function confirmFailure(
  local: Pick<Runner, "run">,
  task: RunTask,
  remote: RunVerdict,
  signal?: AbortSignal,
): Promise<RunVerdict> {
  const own = await local.run(task, signal);
  if (own.failed) return own;
  // A program that is not deterministic would explain it without any difference between the machines.
  const hasPrograms = task.scenario.programs !== undefined;
  const tried = hasPrograms ? await local.run({ ...task, triesPrograms: true }, signal) : own;
  if (tried.doubts?.difference != null) return tried;
  const untested = [
    `The worker reported: ${remote.first?.detail || remote.broken.join(", ")}`,
    "Give all machines the same programs, libraries and files, or check without --queue.",
  ];
  return { ...own, doubts: { difference: null, untested, unrepeatedSeed: task.seed } };
}
