import type { ProgramDoubts, Runner, RunVerdict, Subject } from "../../sim/runs/index.js";
import type { Choices, FaultPlan } from "../../sim/scenario/index.js";
import { Accepted } from "./accepted.js";
import { type Finding, mainFailureOf, type SeedFinding } from "./findings.js";
import type { SeedOptions, SeedResult } from "./seeds.js";
import type { ShrinkLimits } from "./shrink/shrink.js";
import { Tally } from "./tally.js";

/** Where the runs of a search are executed. */
export interface Runners {
  /** Runs each seed once. */
  readonly seeds: Runner;
  /** Runs a failure again, with fewer faults. Null if runs do not repeat. */
  readonly again: Runner | null;
}

/** With the scenario as the user has given it, this determines a run. */
export interface Repetition extends Choices {
  readonly seed: number;
  readonly plan: FaultPlan;
}

/** A run that failed in an earlier check. */
export interface KeptFailure extends Repetition {
  onVerdict(verdict: RunVerdict): void;
}

export interface SearchLimits extends SeedOptions, Omit<ShrinkLimits, "signal"> {
  /** Whether to see that the user's code runs and repeats: in the first seed, and in one that fails. */
  readonly triesPrograms?: boolean;
  /** Whether there is only one subject. The others are opened while the first ones run. */
  readonly hasOneSubject?: boolean;
  /** Runs of the only subject that precede its seeds. */
  readonly earlier?: readonly KeptFailure[];
  /** Called with a failure that repeats, before it is shrunk. */
  readonly onFailure?: ((verdict: RunVerdict) => void) | undefined;
  /** The names of known findings, which neither fail nor end the search. */
  readonly accepted?: readonly string[] | undefined;
}

/** What a search has found out about one subject. */
export interface SearchRow<Found extends Finding = Finding> {
  readonly tally: Tally;
  /** With doubts, no failure counts. */
  readonly findings: readonly (Found | SeedFinding)[];
  /** Why the runs say nothing about the user's code; null if they do. */
  readonly doubts: ProgramDoubts | null;
}

/** A search that is under way: its subjects, and what was found. Whatever else a phase must remember, it keeps itself. */
export class Search<Limits extends SearchLimits = SearchLimits, Found extends Finding = Finding>
  implements Runners
{
  readonly seeds: Runner;
  readonly again: Runner | null;
  /** A phase that shows what an accepted name covers replaces it. */
  accepted: Accepted;
  #subjects: Iterable<Subject> = [];
  #found: SeedResult = { tallies: [], failed: -1, failedAfterMs: null };
  #tookMs = 0;
  #hasGivenUp = false;
  /** By the position of their subject, in the order in which they were found. */
  readonly #findings = new Map<number, (Found | SeedFinding)[]>();
  readonly #doubts = new Map<Tally, ProgramDoubts | null>();

  constructor(
    { seeds, again }: Runners,
    subjects: Iterable<Subject>,
    readonly limits: Limits,
    readonly beganMs: number,
  ) {
    this.seeds = seeds;
    this.again = again;
    this.accepted = new Accepted(limits.accepted ?? []);
    this.replaceSubjects(subjects);
  }

  get subjects(): Iterable<Subject> {
    return this.#subjects;
  }

  /** Undefined in a suite. */
  get onlySubject(): Subject | undefined {
    const [only] = this.limits.hasOneSubject ? this.#subjects : [];
    return only;
  }

  /** The runs that count. */
  get found(): SeedResult {
    return this.#found;
  }

  /** Real time until the last of those had ended, in ms. */
  get tookMs(): number {
    return this.#tookMs;
  }

  /** Whether the search has the one failure that it was asked for. */
  get isDecided(): boolean {
    if (this.limits.keepGoing === true) return false;
    // A failed seed becomes a finding only once it is shrunk.
    if (this.#found.failed >= 0 || this.#hasGivenUp) return true;
    return mainFailureOf({ findings: [...this.#findings.values()].flat() }) !== null;
  }

  /** The later phases get these. */
  replaceSubjects(subjects: Iterable<Subject>): void {
    this.#subjects = this.limits.hasOneSubject ? [...subjects] : subjects;
  }

  /** Notes the runs that count, and the time so far. */
  count(found: SeedResult = this.#found): void {
    this.#found = found;
    this.#tookMs = Date.now() - this.beganMs;
  }

  /** Counts these runs in place of any seeds. */
  countOnly(subject: Subject, verdicts: readonly RunVerdict[]): void {
    const tally = new Tally(subject);
    for (const verdict of verdicts) tally.add(verdict);
    const hasFailed = tally.firstFailed !== null;
    const failedAfterMs = hasFailed ? Date.now() - this.beganMs : null;
    this.count({ tallies: [tally], failed: hasFailed ? 0 : -1, failedAfterMs });
  }

  /** A phase adds each name once, and an accepted name is added once in all. @param tally - absent with one subject */
  add(finding: Found | SeedFinding, tally?: Tally): void {
    const known = this.#findings.getOrInsert(this.#positionOf(tally), []);
    const isSame = ({ name, phase }: Finding): boolean =>
      name === finding.name && (finding.isAccepted || phase === finding.phase);
    if (!known.some(isSame)) known.push(finding);
  }

  /** Overrules the doubts of a subject's seeds. */
  setDoubts(tally: Tally, doubts: ProgramDoubts | null): void {
    this.#doubts.set(tally, doubts);
  }

  /** Ends the search as a failure would, because further runs would say nothing. */
  giveUp(): void {
    this.#hasGivenUp = true;
  }

  /** @param tally - absent with one subject */
  findingsOf(tally?: Tally): readonly (Found | SeedFinding)[] {
    return this.#findings.get(this.#positionOf(tally)) ?? [];
  }

  rowOf(tally: Tally): SearchRow<Found> {
    const doubts = this.#doubts.get(tally);
    const findings = this.findingsOf(tally);
    return { tally, findings, doubts: doubts === undefined ? tally.doubts : doubts };
  }

  #positionOf(tally: Tally | undefined): number {
    return tally === undefined ? 0 : this.#found.tallies.indexOf(tally);
  }
}
