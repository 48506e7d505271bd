import {
  type Property,
  type RunVerdict,
  type Subject,
  type Tested,
  THIS_THREAD,
} from "../../sim/runs/index.js";
import type { FaultPlan } from "../../sim/scenario/index.js";
import { uncaughtLines, type Zero } from "../report/index.js";
import { Tally } from "../search/index.js";
import { checkedPlan, reportOn, whyUndecided, withChosen } from "./check.js";
import { type CheckOptions, type Cluster, PropertyViolation, warn } from "./cluster.js";
import { withFittedFaults } from "./during.js";

/** The options of `check` that apply to a series. */
type SeriesOptions = Pick<CheckOptions, "bug" | "out" | "rules" | "date">;

interface Run {
  readonly subject: Subject;
  readonly verdict: RunVerdict;
  readonly isUpdateImplied: boolean;
}

/** Single runs of different clusters, with one verdict on what they have tested. A plan of null is that of the seed. */
export class ClusterSeries {
  readonly #runs: Run[] = [];
  readonly #dropped = new Map<string, Zero>();
  /** The programs that were seen to run and repeat. That takes two more runs, so it is done once. */
  readonly #tried = new Set<string>();
  readonly #subjects = new WeakMap<Cluster, Promise<Subject>>();

  constructor(private readonly options: SeriesOptions) {}

  get runs(): number {
    return this.#runs.length;
  }

  /** Executes a run that counts for the verdict, and returns whether it violated nothing. */
  async add(cluster: Cluster, seed: number, plan: FaultPlan | null): Promise<boolean> {
    const programs = JSON.stringify(cluster.scenario.programs ?? []);
    const run = await this.#run(cluster, seed, plan, !this.#tried.has(programs));
    this.#tried.add(programs);
    this.#runs.push(run);
    for (const zero of cluster.dropped()) this.#dropped.set(zero.text, zero);
    return !run.verdict.failed;
  }

  /** The same for a run that does not count. */
  async holds(cluster: Cluster, seed: number, plan: FaultPlan | null): Promise<boolean> {
    return !(await this.#run(cluster, seed, plan, false)).verdict.failed;
  }

  /** Repeats a failed run, and returns the error of its check. */
  explain(cluster: Cluster, seed: number, plan: FaultPlan | null): Promise<unknown> {
    const unrepeated = `seed ${seed} failed, but not when that run was repeated; a property must not keep state between runs`;
    return cluster.check({ ...this.options, seed, faults: plan ?? "all" }).then(
      () => new Error(unrepeated),
      (error: unknown) => error,
    );
  }

  /**
   * Prints the warnings of runs that all passed, and returns their counts.
   *
   * @throws PropertyViolation if they tested nothing
   */
  async conclude(): Promise<Tested> {
    const tally = tallyOf(this.#runs);
    const isUpdateImplied = this.#runs.some((run) => run.isUpdateImplied);
    const calls = {
      isUpdateImplied,
      dropped: [...this.#dropped.values()],
      rules: this.options.rules,
    };
    const report = await reportOn({ tally, findings: [], doubts: tally.doubts }, "complete", calls);
    const errors = uncaughtLines(report.tested);
    if (report.judgement.verdict !== "passed") {
      throw new PropertyViolation([whyUndecided(report), ...errors].join("\n"), report);
    }
    warn([...report.warnings, ...errors], {});
    return report.tested;
  }

  async #run(
    cluster: Cluster,
    seed: number,
    given: FaultPlan | null,
    triesPrograms: boolean,
  ): Promise<Run> {
    const subject = await this.#subjects.getOrInsertComputed(cluster, () => {
      const own = cluster.subject(this.options.bug);
      return withFittedFaults({ ...own, scenario: withChosen(own.scenario, this.options) });
    });
    const plan = given === null ? null : checkedPlan(subject.scenario, given);
    const task = { ...subject, seed, plan, ends: "failure", triesPrograms } as const;
    const verdict = await THIS_THREAD.run(task);
    const { isUpdateImplied } = cluster;
    if (plan === null) return { subject, verdict, isUpdateImplied };
    // The caller has asked for these faults, so the default budget must not excuse those that miss.
    const scenario = { ...subject.scenario, faults: { kind: "plan", plan } } as const;
    return { subject: { ...subject, scenario }, verdict, isUpdateImplied };
  }
}

/** Adds up runs as if one cluster had the properties of all. */
function tallyOf(runs: readonly Run[]): Tally {
  const scenarios = runs.map(({ subject }) => subject.scenario);
  // What keeps a fault from the largest cluster keeps it from the others too.
  const largest = scenarios.reduce((a, b) => (b.hosts.length > a.hosts.length ? b : a));
  const allowUntested = scenarios.flatMap((each) => each.allowUntested ?? []);
  const all = new Map(runs.flatMap(({ subject }) => [...keyedProperties(subject)]));
  const tally = new Tally({
    scenario: { ...largest, allowUntested },
    properties: { list: [...all.values()], modules: null },
  });
  for (const run of runs) tally.add(renumbered(run, all));
  return tally;
}

/** Each cluster has functions of its own, so a property is known by its kind and name. */
function keyedProperties({ properties }: Subject): Map<string, Property> {
  const list = properties?.list ?? [];
  return new Map(
    list.map((each) => {
      const namesakes = list.filter(({ kind, name }) => kind === each.kind && name === each.name);
      return [`${namesakes.indexOf(each)} ${each.kind} ${each.name}`, each];
    }),
  );
}

/** Moves the counts of a run's properties to their positions among all properties. */
function renumbered({ subject, verdict }: Run, all: ReadonlyMap<string, Property>): RunVerdict {
  const { tested, coverage } = verdict;
  if (tested === undefined || coverage === undefined) return verdict;
  const own = [...keyedProperties(subject).keys()];
  const absent = { judged: 0, satisfied: 0, pending: 0, inputs: [] };
  const properties = [...all].map(
    ([key, { kind, name }]) => tested.properties[own.indexOf(key)] ?? { kind, name, ...absent },
  );
  const reached = [...all.keys()].flatMap((key, i) =>
    coverage.reached.includes(own.indexOf(key)) ? i : [],
  );
  return { ...verdict, tested: { ...tested, properties }, coverage: { ...coverage, reached } };
}
