import type { JudgedProperty, Verdict } from "../../core/kernel/index.js";
import type { Tested } from "../../sim/runs/index.js";
import type { CheckFinding } from "../programs/index.js";
import type { ShrunkFailure, SuiteRow } from "../search/index.js";
import type { CheckRow } from "../subjects/index.js";
import type { Trials } from "../web/phases/index.js";
import type { DrillReport } from "./drills.js";
import type { Finding } from "./finding.js";
import type { ListedFinding } from "./listed.js";
import { routeRows } from "./routes.js";

// `npm run docs:cli` writes the comments of these types, and of the types within them, to schemas/check.schema.json.

type Tally = CheckRow["tally"];
type TrialsResult = NonNullable<Trials["result"]>;

/** What `orrery check --json` prints. */
export interface CheckJson extends Partial<RealTimeTotals> {
  /** The answer, as the exit codes 0, 1 and 3 give it. */
  readonly verdict: Verdict;
  /** The broken and open properties, and those that hold if the search has come to its end. */
  readonly properties: readonly JudgedProperty[];
  /** The verdict in other words: `untested` and `interrupted` are `unknown`. */
  readonly outcome: "passed" | "failed" | "untested" | "interrupted";
  /** Whether a signal ended the check. */
  readonly interrupted: boolean;
  /** The runs of the whole check, without those of the sweep. */
  readonly runs: number;
  /** The events of those runs. */
  readonly events: number;
  /**
   * How many runs reached each situation. With properties or a program, it counts the `sometimes` properties. With
   * several scenarios, it is a list of the situations.
   */
  readonly reached: Readonly<Record<string, number>> | readonly string[];
  /** The situations that no run reached. */
  readonly unreached: readonly string[];
  /** What was tested in all runs, without those of the sweep. `cluster().check({ tested: true })` returns the same object. */
  readonly tested: Tested;
  /** The drills, if there were any. */
  readonly drills: readonly DrillReport[] | undefined;
  /** The trials of requests, if there were any. */
  readonly trials: TrialsJson | undefined;
  /** The trials of routes, if there were any. */
  readonly routes: RoutesJson | undefined;
  /** In a check of a folder, the text of its `orrery.yaml`. */
  readonly optionsFile: string | undefined;
  /** For a folder without a verdict: the command with the one option that is missing. */
  readonly nextCommand: string | undefined;
  /** The sweep, if there was one. */
  readonly sweep: CheckRow["sweep"];
  /** The more careful policies that were tried after a rehearsal had failed. */
  readonly remedies: CheckRow["remedies"];
  /** `ext4`, `xfs` or `both`. */
  readonly fileSystem: string | undefined;
  /** The number of the simulator that has run the programs, as `--rules` takes it. */
  readonly rules: number | undefined;
  /** The day that programs see, as `--date` takes it. */
  readonly date: string | undefined;
  /** Why runs that violated nothing are no pass. */
  readonly untested: readonly string[];
  /** Where two runs of a program differ. Absent if they agree. */
  readonly difference: NonNullable<NonNullable<CheckRow["doubts"]>["difference"]> | undefined;
  /** As in the totals that `check` prints. Empty with several scenarios. */
  readonly measures: Tally["measures"];
  /** The seeds that failed. The sweep has none. */
  readonly failedSeeds: readonly number[];
  /** The seeds in which the check of the clients' history reached its search limit. */
  readonly undecidedSeeds: readonly number[];
  /** Notes that don't change the verdict: harm that has healed, and what chance has left out. */
  readonly warnings: readonly string[];
  /** The verdict of the failed run, and its faults before and after shrinking. */
  readonly failure: ShrunkFailure | null;
  /** What broke; null if nothing did. */
  readonly violated:
    | (ShrunkFailure["first"] & {
        /** The seed of the failed run. */
        readonly seed: number;
      })
    | null;
  /** The command that runs `failure` again. */
  readonly reproduce: string | null;
  /** The explanations of the failures that are told in full. */
  readonly findings: readonly ExplainedFinding[];
  /** Each failure and warning. */
  readonly allFindings: readonly FindingJson[];
  /** Of a pass: each phase that has not run. */
  readonly notRun: NonNullable<CheckRow["notRun"]>;
  /** The files of `--out`. Null without it, and if it keeps only a log. */
  readonly written: WrittenFailure | null;
  /** The log that `--out` has written. */
  readonly log: string | null;
  /** Only with several scenarios: a row for each. */
  readonly scenarios?: readonly ScenarioJson[];
  /** Only with several scenarios: the real time until the first failure, in ms. */
  readonly failedAfterMs?: number | null;
}

/** A failure that is told in full. */
export interface ExplainedFinding extends Finding {
  /** As in `allFindings`. */
  readonly name: string;
  /** The command that runs it again. */
  readonly reproduce: string;
  /** The name of its drill. */
  readonly drill?: string;
}

/** A failure or a warning, in brief. */
interface FindingJson
  extends Pick<ListedFinding, "name" | "level" | "phase" | "text" | "isAccepted" | "reproduce"> {
  /** The name without `: warning`, as `drills` has it. */
  readonly plainName: string;
}

/** One of several scenarios. */
interface ScenarioJson
  extends Partial<SuiteRow>,
    Pick<CheckJson, "reproduce" | "findings" | "written"> {
  /** Its name or path. */
  readonly scenario: string;
  /** What its runs have tested. */
  readonly tested: Tested;
}

/** The trials of requests. If the servers have not worked, only `limit` can be present. */
interface TrialsJson extends Partial<TrialsResult> {
  /** Why the trials say nothing, although the servers work. */
  readonly limit: string | undefined;
}

/** The trials of routes. */
type RoutesJson = Omit<TrialsJson, "routes"> & {
  /** Each route, with an outcome as a drill has. */
  readonly routes: readonly RouteJson[] | undefined;
};

/** The trials of one route. */
type RouteJson = NonNullable<TrialsResult["routes"]>[number] &
  Partial<Pick<DrillReport, "outcome" | "text" | "isWarning" | "isAccepted">>;

/** What was written to the folder of `--out`. Paths begin with the folder. */
export interface WrittenFailure {
  /** The log of the failed run. */
  readonly log: string;
  /** The smaller scenario. */
  readonly scenario: string;
  /** The test for `node --test`. */
  readonly test: string;
  /** Hosts of the written scenario. */
  readonly hosts: readonly string[];
  /** Length of the run, in µs. */
  readonly duration: number;
  /** Whether the test passes without the deliberate bugs; null if there are none. */
  readonly passesWithoutBugs: boolean | null;
  /** The command that runs the written scenario. */
  readonly reproduce: string;
}

/** What only runs of real processes have. */
export interface RealTimeTotals {
  /** Only with `--exec`: the claims that the processes made. */
  readonly claims: number;
  /** Only with `--exec`: the faults that they met. */
  readonly faults: number;
  /** Only with `--exec`: limits of the check that are no reason to fail, in sentences. */
  readonly notes: readonly string[];
}

/** The field `routes` of `--json`. Each route has the mark of its row in the table. */
export function routesJson(
  { result, limit }: Pick<Trials, "result" | "limit">,
  findings: readonly CheckFinding[],
): RoutesJson {
  const rows = routeRows(result, findings);
  return {
    ...result,
    routes: result?.routes?.map((route, i) => ({ ...route, ...rows[i] })),
    limit,
  };
}
