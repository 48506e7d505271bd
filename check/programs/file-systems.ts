/** Lets a search try both file systems, and finds out on which of them a failure happens. */

import type { Runner, Subject, Tested } from "../../sim/runs/index.js";
import { sameFailure } from "../../sim/runs/index.js";
import {
  dependenciesOf,
  FILE_SYSTEMS,
  fileSystemChoiceOf,
  fileSystemOf,
  isFileCall,
  runsGoTests,
  type Scenario,
} from "../../sim/scenario/index.js";
import type { ShrunkFailure, Tally } from "../search/index.js";
import { type Search, unlessAborted } from "../search/index.js";
import { withAuditAt } from "./early-audit.js";
import { type CheckFinding, toldFailures } from "./findings.js";

/** Unless the user has chosen one. */
export function* onBothFileSystems(subjects: Iterable<Subject>): Iterable<Subject> {
  for (const subject of subjects) {
    const { scenario } = subject;
    const isOpen =
      scenario.programs !== undefined &&
      scenario.fileSystem === undefined &&
      !runsGoTests(scenario);
    yield isOpen ? { ...subject, scenario: { ...scenario, fileSystem: "both" } } : subject;
  }
}

export const changesFiles = ({ programs }: Tested): boolean =>
  programs.some(({ points }) => points?.some(({ name }) => isFileCall(name)));

/** Repeats each failure that gets a story on the other file system. */
export async function comparedOnFileSystems(
  { again, limits }: Search,
  tally: Tally,
  given: readonly CheckFinding[],
): Promise<readonly CheckFinding[]> {
  if (again === null) return given;
  const findings = [...given];
  for (const told of toldFailures({ findings: given })) {
    const compared = withFileSystems(again, tally, told.failure, limits.signal);
    const failure = (await unlessAborted(compared, limits)) ?? told.failure;
    findings[given.indexOf(told)] = { ...told, failure };
  }
  return findings;
}

/** Repeats a failure on the other file system, if that could matter: they differ only in what a power loss takes. */
export async function withFileSystems(
  runner: Runner,
  { subject, tested }: Tally,
  failure: ShrunkFailure,
  signal?: AbortSignal,
): Promise<ShrunkFailure> {
  const scenario = withAuditAt(subject.scenario, failure.auditAt);
  const {
    verdict,
    shrunk: { plan },
  } = failure;
  const own = fileSystemOf(fileSystemChoiceOf(scenario), verdict.seed, plan);
  const mayLosePower =
    plan.faults.some(
      (fault) => fault.kind.startsWith("crash") || ("crash" in fault && fault.crash),
    ) ||
    scenario.timeline.some(({ action }) => action.kind !== "upgrade-program") ||
    scenario.update !== null;
  // The file calls of dependencies are not counted.
  const hasFiles = changesFiles(tested) || dependenciesOf(scenario).length > 0;
  if (!mayLosePower || !hasFiles) return failure;
  const failing = [own];
  for (const fileSystem of FILE_SYSTEMS.filter((each) => each !== own)) {
    const task = { ...subject, scenario: { ...scenario, fileSystem }, seed: verdict.seed, plan };
    if (sameFailure(await runner.run({ ...task, ends: "failure" }, signal), verdict))
      failing.push(fileSystem);
  }
  return { ...failure, fileSystems: failing, flags: `${failure.flags} --file-system ${own}` };
}

/** The scenario with which the reproduction of a failure runs. */
export function scenarioOfFailure(
  checked: Scenario,
  { fileSystems, auditAt }: Pick<ShrunkFailure, "fileSystems" | "auditAt">,
): Scenario {
  const scenario = withAuditAt(checked, auditAt);
  const { fileSystem: chosen, ...rest } = scenario;
  if (fileSystems !== undefined) return { ...rest, fileSystem: fileSystems[0] };
  return chosen === "both" ? rest : scenario;
}
