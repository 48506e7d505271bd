/** What a run of trials has found. It is plain JSON, because it is the data of a fact. */
import type { Micros } from "../../../core/kernel/index.js";

export interface TrialRow {
  /** When it happened. */
  readonly at: Micros;
  /** The request, statement or fault in words. */
  readonly text: string;
}

/** A trial that has ended as no execution without faults does. */
export interface TrialFinding {
  /** As `--trial` takes it. */
  readonly trial: string;
  /** Present if it was found in a recorded request. Its `trial` is then its name. */
  readonly route?: string;
  /** Present if a drill of an upgrade has found it: the name of that drill, and whether a command before a server has failed. */
  readonly row?: string;
  /** With `row`: whether a command that runs before a server has failed. */
  readonly isOfStep?: boolean;
  /** Of a warning with `row`: the next version shows other data, which only the user can tell from a loss. */
  readonly mayBeMeant?: true;
  /** What went wrong, in one line. */
  readonly what: string;
  /** The fault or the race, with its statement and the user's line. */
  readonly cause: string;
  /** The requests, the statements and the fault, in their order. */
  readonly rows: readonly TrialRow[];
  /** In lines: the wrong views beside right ones, or what the servers have printed. */
  readonly evidence: readonly string[];
  /** The fields without which the state would be right. Absent unless they are few. */
  readonly ignore?: readonly string[];
  /** For how long the state was seen to stay wrong. */
  readonly lasted?: Micros;
  /** Present if so many executions might have the same effect without any fault. */
  readonly executions?: number;
  /** Present in a search if the service has not recovered, which ends the trials. */
  readonly staysDown?: true;
  /** Present with `staysDown` if its trial was a race or has ended a server, and so has not struck a connection. */
  readonly sparesConnections?: true;
}

/** What has become of one route. */
export interface RouteResult {
  /** Such as `POST /orders/{id}`. */
  readonly name: string;
  /** Its place among all routes, by their first requests. */
  readonly position: number;
  /** The number of its trials. */
  readonly trials: number;
  /** Differences of rows that no read shows. */
  readonly notes: readonly string[];
  /** Present if no read shows its effect, so that most differences can only be notes. */
  readonly isUnseen?: true;
  /** What its trials do not cover. Each follows "but". */
  readonly gaps?: readonly string[];
  /** Why the trials say nothing about it. It follows "because". */
  readonly untested?: string;
  /** Present if that reason is the deadline. */
  readonly isLeft?: true;
}

/** A route while the run goes on. */
export interface RouteProgress {
  /** What the report says of it if the check is interrupted now. */
  readonly row: RouteResult;
  /** Whether it gets no further trial. */
  readonly hasEnded: boolean;
  /** The kinds of its findings. Only the end of the run shows whether they heal. */
  readonly found: readonly string[];
}

/** A drill of an upgrade, or a table that none has tested. */
export interface DeployRow {
  /** Such as `old comes back`. */
  readonly name: string;
  /** `unknown` means no verdict. */
  readonly outcome: "passed" | "failed" | "unknown" | "not-run";
  /** The result in a few words. */
  readonly text: string;
  /** Present if it has passed, but `text` is a warning. */
  readonly isWarning?: true;
  /** Present for a table that no drill has tested. */
  readonly isUntested?: true;
}

/** The names of the drills of an upgrade. */
export const DEPLOY_DRILLS = {
  new: "new replaces old",
  again: "new starts again",
  old: "old comes back",
  killed: "the migration is killed",
} as const;

export interface TrialsResult {
  /** Present for the drills of an upgrade. Those after a failure are missing. */
  readonly deploy?: readonly DeployRow[];
  /** Present if the requests were recorded: the routes that store something or were refused. */
  readonly routes?: readonly RouteResult[];
  /** The recorded routes that have changed no row. */
  readonly rowless?: readonly string[];
  /** Present if a route keeps its rows in an SQLite without symbols, so that its races were not tested. */
  readonly hasUnseenStatements?: true;
  /** The trials that have run, including `missed` and `unrepeated`. */
  readonly trials: number;
  /** Trials that missed their point. */
  readonly missed: number;
  /** Trials whose finding did not repeat with a new key. */
  readonly unrepeated: number;
  /** The number of the last trial that has run. */
  readonly last?: number | undefined;
  /** Trials that have not run. */
  readonly left: number;
  /** Of one execution of all steps. */
  readonly statements: number;
  /** The file calls of that execution. */
  readonly fileCalls: number;
  /** The fields of the views whose values were not compared. */
  readonly varying: readonly string[];
  /** What else a pass does not cover, in sentences. */
  readonly gaps: readonly string[];
  /** Present in a search: the fixed limits that have left points without a trial, in sentences. Ordinary services meet them. */
  readonly bounds?: readonly string[];
  /** The trials that have failed. */
  readonly failures: readonly TrialFinding[];
  /** The trials whose finding is only a warning. */
  readonly warnings: readonly TrialFinding[];
  /** Present if a start makes a lasting change, as a migration does. */
  readonly writesAtStart?: true;
  /** The kills of the first start, and its writes that got none. */
  readonly start?:
    | {
        /** The kills that were tried. */
        readonly kills: number;
        /** The writes that got no kill. */
        readonly left: number;
      }
    | undefined;
}

/** Equal for the findings of one kind in one step, however long they have lasted. */
export const gistOf = ({ what }: TrialFinding): string => what.replace(/, for up to .*/, "");

/** The result before any trial has run. */
export const NO_TRIALS: TrialsResult = {
  trials: 0,
  missed: 0,
  unrepeated: 0,
  left: 0,
  statements: 0,
  fileCalls: 0,
  varying: [],
  gaps: [],
  failures: [],
  warnings: [],
};
