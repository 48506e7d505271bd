import { counted, type PropertyInput, printable } from "../../core/view/index.js";
import type {
  Tested,
  TestedAssertion,
  TestedEnding,
  TestedFault,
  TestedHistories,
  TestedInput,
  TestedProgram,
  TestedProperty,
  TestedTransactions,
} from "../../sim/runs/index.js";

/** Most errors of a program, and empty inputs of a property, that are printed. */
const LISTED_MAX = 5;

/** Inputs as a property writes them. */
const INPUTS: Readonly<Record<PropertyInput, (name: string) => string>> = {
  cluster: () => "the cluster",
  programs: () => "programs",
  field: (name) => `programs[].${name}`,
  said: (name) => `said("${name}")`,
  states: (name) => `states(${name})`,
  running: (name) => `running("${name}")`,
  stored: (name) => `stored("${name}")`,
  keys: () => "keys",
  lockHolders: () => "lockHolders",
  "ready-made": (name) => name,
  operations: (name) => name,
};

/** Tells what runs have tested. Properties of kind `sometimes` are left out, because every report lists them. */
export function testedLines({
  runs,
  faults,
  steps,
  programs,
  properties,
  histories,
  workload,
  rollouts,
  assertions,
}: Tested): string[] {
  if (runs === 0) return [];
  const isOrderly = rollouts !== undefined && faults.length === 0;
  return [
    ...(isOrderly ? [] : faultLines(faults)),
    ...stepLines(steps),
    ...rolloutLines(programs),
    ...programs.flatMap(({ points, ...program }) =>
      programLines(
        { ...program, name: titleOf(program), ...(points && !isOrderly && { points }) },
        workload !== undefined,
      ),
    ),
    ...(workload === undefined || workload.onlyReads
      ? []
      : [
          `${counted(workload.confirmed, "confirmed write")}; all were read back after the ${rollouts ? "rollout" : "faults"} ${inRuns(workload.audited)}`,
        ]),
    ...(workload?.commands === undefined
      ? []
      : [
          `${counted(workload.commands.calls, "call")} of operate; ${workload.commands.succeeded} succeeded`,
        ]),
    ...(workload?.transactions === undefined ? [] : [transactionLine(workload.transactions)]),
    ...(assertions === undefined ? [] : [assertionLine(assertions)]),
    ...(histories === null ? [] : [historyLine(histories)]),
    ...properties.filter(({ kind }) => kind !== "sometimes").map(propertyLine),
  ].map(printable);
}

/** The uncaught errors of programs with their places, for reports that leave out the other counts. */
export function uncaughtLines({ programs }: Tested): string[] {
  return programs.flatMap(({ name, endings }) =>
    limited(
      endings
        .filter(({ reason }) => reason === "error")
        .flatMap(errorLines)
        .map((line) => printable(`${name} had an uncaught error ${line}`)),
    ),
  );
}

/** A line that a shell runs goes by its host, because `sh` would tell the reader nothing. */
export const titleOf = ({ name, shellHosts }: TestedProgram): string =>
  shellHosts?.join(" and ") ?? name;

/** `in 3 runs`, or `in no run`. */
export function inRuns(count = 0): string {
  return count === 0 ? "in no run" : `in ${counted(count, "run")}`;
}

function transactionLine({ committed, aborted, unknown, audited }: TestedTransactions): string {
  return `${counted(committed, "transaction")} committed, ${aborted} aborted, ${unknown} with an unknown outcome; all lists were read back ${inRuns(audited)}`;
}

function assertionLine(assertions: readonly TestedAssertion[]): string {
  const reached = assertions.filter((each) => each.reached > 0);
  return `the programs reached ${reached.length} of ${counted(assertions.length, "assertion")} that they reported`;
}

function faultLines(faults: readonly TestedFault[]): string[] {
  const struck = faults.flatMap(({ kind, struck }) => (struck > 0 ? `${struck} ${kind}` : []));
  const missed = faults.filter(({ struck }) => struck === 0);
  const groups = [...new Set(missed.map(whyMissed))].map((why) => {
    const kinds = missed.filter((fault) => whyMissed(fault) === why).map(({ kind }) => kind);
    return `${kinds.join(", ")} (${why})`;
  });
  return [
    `faults that struck: ${struck.join(", ") || "none"}`,
    ...(groups.length === 0 ? [] : [`not tested: ${groups.join("; ")}`]),
  ];
}

/** Tells which kinds of steps the nemesis of hosts has struck. */
export function stepLines(steps: Tested["steps"]): string[] {
  if (!steps?.length) return [];
  const missed = steps.filter(({ struck }) => struck === 0).map(({ fact }) => fact);
  const share = `${steps.length - missed.length} of ${counted(steps.length, "kind")} of steps`;
  return [
    `faults came right after ${share}${missed.length === 0 ? "" : `, but never after ${missed.sort().join(", ")}`}`,
  ];
}

function whyMissed({ wanted, planned }: TestedFault): string {
  if (wanted === 0) return "not chosen by any seed";
  return planned === 0 ? "none fit the fault budget" : "found no target";
}

function rolloutLines(programs: readonly TestedProgram[]): string[] {
  const [upgrades, rollbacks] = (["upgrade", "rollback"] as const).map((word) =>
    programs
      .flatMap(({ name, [`${word}s` as const]: count }) =>
        count === undefined ? [] : `${counted(count, word)} to ${name}`,
      )
      .join(", "),
  );
  return upgrades === "" ? [] : [`versions: ${upgrades}; ${rollbacks || "no rollback"}`];
}

function programLines(
  { name, started, said, endings, points, lacked }: TestedProgram,
  hasClient: boolean,
): string[] {
  const ways = new Map<string, number>();
  for (const ending of endings) {
    const way = wayOf(ending);
    ways.set(way, (ways.get(way) ?? 0) + ending.count);
  }
  const ended = [...ways].map(([way, count]) => `${count} ${way}`).join(", ") || "none ended";
  return [
    `${name}: ${counted(started, "process", "processes")}${hasClient && said === 0 ? "" : ` made ${counted(said, "claim")}`}; ${ended}`,
    ...limited(endings.flatMap(errorLines)).map((line) => `  ${line}`),
    ...(points === undefined ? [] : [`  ${pointLine(points)}`]),
    ...(lacked === undefined ? [] : [`  it did without ${limited(lacked).join(", ")}`]),
  ];
}

function pointLine(points: NonNullable<TestedProgram["points"]>): string {
  const missed = points.filter(({ struck }) => struck === 0).map(({ name }) => `"${name}"`);
  const share = `${points.length - missed.length} of ${counted(points.length, "I/O point")}`;
  return `faults struck at ${share}${missed.length === 0 ? "" : `; not at ${limited(missed).join(", ")}`}`;
}

function wayOf({ reason, detail }: TestedEnding): string {
  switch (reason) {
    case "exit":
      return `exited with ${detail}`;
    case "error":
      return "had an uncaught error";
    case "signal":
      return `ended by ${detail}`;
    case "host-down":
      return "ended with the host";
    default:
      return "killed";
  }
}

function errorLines({ reason, detail, count, seed, error, lastLine }: TestedEnding): string[] {
  const when = count === 1 ? `in seed ${seed}` : `${count} times, first in seed ${seed}`;
  if (reason === "error") return [`${when}: ${error}`];
  const hasGivenUp = reason === "exit" && detail !== "0" && lastLine !== "";
  return hasGivenUp ? [`${when}: exit status ${detail} after "${lastLine}"`] : [];
}

function historyLine({ decided, undecided, requests, succeeded, reads }: TestedHistories): string {
  const verdicts = `${decided} decided${undecided === 0 ? "" : `, ${undecided} undecided`}`;
  return `client histories: ${verdicts}; ${succeeded} of ${counted(requests, "request")} succeeded, with ${counted(reads, "read")}`;
}

function propertyLine({ kind, name, judged, satisfied, pending, inputs }: TestedProperty): string {
  const empty = emptyInputs(inputs);
  return [
    `${name}: ${judged === 0 ? "had nothing to judge" : `judged ${inRuns(judged)}`}`,
    ...(empty.length === 0 ? [] : [`always empty: ${empty.join(", ")}`]),
    ...(satisfied === 0 && pending > 0 ? [`never ${kind !== "never"}`] : []),
    ...(pending === 0 ? [] : [`${counted(pending, "run")} ended during an exception`]),
  ].join("; ");
}

/** An input as a property writes it. */
export function inputText({ kind, name }: TestedInput): string {
  return INPUTS[kind](name);
}

/** The first of the inputs that were empty in all runs. */
export function emptyInputs(inputs: readonly TestedInput[]): readonly string[] {
  return limited(inputs.filter(({ found }) => found === 0).map(inputText));
}

/** The first items of a list, and how many follow. */
export function limited(items: readonly string[]): readonly string[] {
  const more = items.length - LISTED_MAX;
  return more <= 0 ? items : [...items.slice(0, LISTED_MAX), `and ${more} more (see --json)`];
}
