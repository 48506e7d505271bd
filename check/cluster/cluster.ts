import type { DaemonDefinition } from "../../core/host/index.js";
import { formatDiagnostic, type Parsed } from "../../core/kernel/index.js";
import { printable } from "../../core/view/index.js";
import {
  type Predicate,
  type Property,
  type PropertyKind,
  type PropertyOptions,
  property,
  type Subject,
  type Tested,
} from "../../sim/runs/index.js";
import {
  BUGS,
  type BugName,
  choicesOf,
  clientMistake,
  fieldsOfChoices,
  nearest,
  type Scenario,
  wordsOfChoices,
} from "../../sim/scenario/index.js";
import { keepCompiledCode } from "../../sim/threads/index.js";
import { type ComposeOptions, readComposeVersions } from "../compose/index.js";
import type { ProcfileOptions } from "../procfile/index.js";
import type { StartOptions } from "../project/index.js";
import { remedyLines, uncaughtLines, type Zero } from "../report/index.js";
import type { Additions } from "./additions.js";
import { discardsResult, framesAbove } from "./call-site.js";
import {
  againOf,
  checkProperties,
  type PropertyFailure,
  type PropertyReport,
  type Seeds,
  storyOf,
  whyUndecided,
} from "./check.js";
import { type DaemonOptions, daemonOf, requestEntries } from "./daemons.js";
import { testOf } from "./during.js";
import { removeOldLog, saveLog } from "./failure-log.js";
import { earlyFailureNotes } from "./failure-notes.js";
import type { ClusterOptions } from "./options.js";
import { type ProgramOptions, pathOf, programOf } from "./programs.js";
import { printPass, progressPrinter } from "./progress.js";
import type { RolloutOptions } from "./rollout.js";
import { accepted, type ScenarioFile, scenarioOf } from "./scenario-file.js";
import { type Servers, serversOf, serversOfCompose, type WorkloadOptions } from "./servers.js";
import { refuseUnknownOptions } from "./unknown-options.js";
import { readAction, type TimelineAction } from "./words.js";
import type { World } from "./world.js";

/** Options of `check`. */
export interface CheckOptions extends Seeds {
  /** Deliberate bugs to switch on, to see that the properties find them. `orrery bugs` lists them. */
  readonly bug?: BugName | readonly BugName[];
  /**
   * True: a check that passes resolves with what it has tested. By default it resolves with nothing, because fast-check
   * takes a returned object for a failure, and the types of `node:test` refuse one.
   */
  readonly tested?: boolean;
  /** A folder for the log of a failure, `failure.orlog`, which replaces an earlier one. */
  readonly out?: string | URL | undefined;
}

/** Those of `CheckOptions`, and the `signal` that `checkProperties` takes. */
const CHECK_OPTIONS = {
  seeds: true,
  for: true,
  from: true,
  seed: true,
  faults: true,
  rules: true,
  date: true,
  fileSystem: true,
  maxWrites: true,
  trial: true,
  auditAt: true,
  spinAt: true,
  wholeSweep: true,
  workers: true,
  bug: true,
  tested: true,
  out: true,
  signal: true,
} as const;

const PROCFILE_OPTIONS = {
  program: true,
  native: true,
  environment: true,
  upgradeTo: true,
  rollback: true,
  prepare: true,
  databases: true,
  dotenv: true,
  ports: true,
  keepsEntries: true,
} as const;

const COMPOSE_OPTIONS = {
  images: true,
  without: true,
  publish: true,
  environment: true,
  overrides: true,
  prepare: true,
  ports: true,
  upgradeTo: true,
  rollback: true,
} as const;

/** The properties and tests that any check has had. */
const checked = new WeakSet<object>();

/** The warnings of Procfiles and of checks of one seed. fast-check makes a hundred such calls, and once is enough. */
const warned = new Set<string>();

/** A violated property. The message tells what happened and how to repeat it. */
export class PropertyViolation extends Error {
  override readonly name = "PropertyViolation";
  /** Private, because a test runner prints each public field of an error below its message. */
  readonly #report: PropertyReport;

  constructor(message: string, report: PropertyReport) {
    super(message);
    this.#report = report;
  }

  /** What was violated, or what was not tested. */
  get report(): PropertyReport {
    return this.#report;
  }
}

/**
 * A simulated cluster with properties. Each method returns a new one, so that several tests can begin with the same
 * cluster.
 */
export class Cluster {
  readonly #options: ClusterOptions;
  readonly #additions: Additions;
  readonly #properties: readonly Property[];
  /** The properties and tests of all clusters that stem from the same call of `cluster()`, with their calls. */
  #written = new Map<object, Readonly<Record<"call" | "name" | "frames", string>>>();
  #file: ReturnType<typeof scenarioOf> | null = null;

  /** Use `cluster()`. */
  constructor(
    options: ClusterOptions,
    additions: Additions = { units: [], timeline: [], programs: [] },
    properties: readonly Property[] = [],
  ) {
    this.#options = options;
    this.#additions = additions;
    this.#properties = properties;
  }

  /** Declares a unit for fleet. The timeline can start it. */
  unit(name: string, text: string): Cluster {
    const units = [...this.#additions.units, { name, text }];
    return this.#next(this.#options, { ...this.#additions, units }, this.#properties);
  }

  /**
   * Runs a JavaScript program of your own as a unit, in copies on hosts of their own. docs/guides/programs.md has an example.
   *
   * @param unit - such as `worker.service`, whose hosts are `worker-1`, `worker-2`, …
   * @param file - path or URL of a script, or of a module whose default export is called with `{ name, hosts, say }`
   */
  program(unit: string, file: string | URL, options: ProgramOptions = {}): Cluster {
    const programs = [...this.#additions.programs, programOf(unit, file, options)];
    return this.#next(this.#options, { ...this.#additions, programs }, this.#properties);
  }

  /**
   * Adds the installed server of a database, on a host that is named after its kind. It syncs each commit, takes any password, and is
   * prepared once for all runs. Programs start after it, and find it by `DATABASE_URL`, `REDIS_URL` or `MONGODB_URI`.
   *
   * @param kind - `postgres`, `redis`, `mysql` or `mongodb`, or a URL that also names the user and the database
   */
  database(kind: string): Cluster {
    const databases = [...(this.#additions.databases ?? []), String(kind)];
    return this.#next(this.#options, { ...this.#additions, databases }, this.#properties);
  }

  /**
   * Runs a reducer of your own as a daemon, in copies on hosts of their own. Properties read its states with `now.states(definition)`.
   * docs/guides/reducer.md has an example.
   *
   * @throws TypeError if the definition or an option is wrong
   */
  daemon<State, Message, Stored, Request>(
    definition: DaemonDefinition<State, Message, Stored, Request>,
    options: DaemonOptions<NoInfer<Request>> = {},
  ): Cluster {
    const { daemons = [], timeline } = this.#additions;
    const added = daemonOf(definition as unknown as DaemonDefinition, options);
    const additions = {
      ...this.#additions,
      daemons: [...daemons, added],
      timeline: [...timeline, ...requestEntries(added)],
    };
    return this.#next(this.#options, additions, this.#properties);
  }

  /**
   * Runs each line of a Procfile on a host of its own, without the simulated etcd. docs/guides/servers.md has an example.
   *
   * @throws TypeError with the line that cannot run
   */
  procfile(file: string | URL, options: ProcfileOptions = {}): Cluster {
    refuseUnknownOptions("procfile", options, PROCFILE_OPTIONS);
    return this.lines(file, options);
  }

  /** @internal The same for the command, which has further options. */
  lines(file: string | URL, options: StartOptions): Cluster {
    return this.#withServers("procfile", serversOf(pathOf(file), options), options.environment);
  }

  /**
   * Runs each container of a Compose file on a host of its own, without the simulated etcd. See docs/reference/containers.md.
   *
   * @throws TypeError with the lines that cannot run
   */
  compose(file: string | URL, options: ComposeOptions = {}): Cluster {
    refuseUnknownOptions("compose", options, COMPOSE_OPTIONS);
    const path = pathOf(file);
    const read = readComposeVersions(path, options);
    return this.#withServers(
      "compose",
      read.ok ? { ...read, value: serversOfCompose(path, read.value) } : read,
      options.environment,
    );
  }

  #withServers(
    call: string,
    read: Parsed<Servers>,
    environment: Additions["environment"],
  ): Cluster {
    if (this.#additions.procfile !== undefined)
      throw new TypeError(`${call}: a cluster can have only one Procfile or Compose file`);
    const servers = accepted(read);
    for (const warning of read.ok ? read.warnings.map(formatDiagnostic) : []) {
      if (!warned.has(warning)) console.warn(warning);
      warned.add(warning);
    }
    const programs = [...this.#additions.programs, ...servers.programs];
    return this.#next(
      { ...this.#options, etcd: false },
      { ...this.#additions, ...servers, programs, environment },
      this.#properties,
    );
  }

  /** Adds the built-in client. A check then fails if a confirmed write is lost, or if the service takes no writes after the faults. */
  workload(workload: WorkloadOptions): Cluster {
    return this.#next(this.#options, { ...this.#additions, workload }, this.#properties);
  }

  /**
   * Rehearses an OS rollout by a policy file on the hosts of the programs. There are then no faults, unless the cluster has the
   * option `faults`.
   */
  rollout(policy: string | URL, options: RolloutOptions = {}): Cluster {
    refuseUnknownOptions("rollout", options, { outage: true, failures: true });
    return this.#next(
      this.#options,
      { ...this.#additions, rollout: { ...options, policy } },
      this.#properties,
    );
  }

  /**
   * Adds something that an operator does, such as `start web.service`, `reboot host-1` or `partition host-1`.
   *
   * @param at - time from the start of the run, such as `10s`
   * @param action - words, or an entry of a scenario's `timeline` without `at`
   * @throws TypeError that lists the actions, if this is none
   */
  at(at: string, action: string | TimelineAction): Cluster {
    const call = `at(${JSON.stringify(at)}, ${JSON.stringify(action)})`;
    const entry = { at, action: typeof action === "string" ? readAction(action) : action, call };
    const timeline = [...this.#additions.timeline, entry];
    return this.#next(this.#options, { ...this.#additions, timeline }, this.#properties);
  }

  /**
   * Adds a test that acts in each run: it calls programs, waits for conditions, and makes faults. A run ends with it, and fails if it
   * throws. It must await only the calls of `world`, and keep no state between runs. See docs/reference/during.md.
   */
  during(body: (world: World) => unknown): Cluster {
    if (typeof body !== "function")
      throw new TypeError('during needs a function, such as async (world) => world.sleep("1s")');
    if (this.#additions.during !== undefined)
      throw new TypeError("during: a cluster can have only one test; use Promise.all within it");
    this.#written.set(body, { call: "during", name: "the test", frames: framesAbove(this.during) });
    return this.#next(this.#options, { ...this.#additions, during: body }, this.#properties);
  }

  /** Adds a property that must be true at any time, except for shorter times than `within`. */
  always(name: string, holds: Predicate, options: PropertyOptions = {}): Cluster {
    return this.#with("always", name, holds, options);
  }

  /** Adds a property that must be true at no time, except for shorter times than `within`. */
  never(name: string, holds: Predicate, options: PropertyOptions = {}): Cluster {
    return this.#with("never", name, holds, options);
  }

  /** Adds a property that must be true at some time of at least one run. It shows that a test reaches its case. */
  sometimes(name: string, holds: Predicate): Cluster {
    return this.#with("sometimes", name, holds, {});
  }

  /** Adds a property that must be true after the faults of each run. A run that ends before then goes on, for up to `within`. */
  eventually(name: string, holds: Predicate, options: PropertyOptions = {}): Cluster {
    return this.#with("eventually", name, holds, options);
  }

  #next(options: ClusterOptions, additions: Additions, properties: readonly Property[]): Cluster {
    const next = new Cluster(options, additions, properties);
    next.#written = this.#written;
    return next;
  }

  #with(kind: PropertyKind, name: string, holds: Predicate, options: PropertyOptions): Cluster {
    const added = property(kind, name, holds, options);
    refuseUnknownOptions(`${kind}(${JSON.stringify(name)})`, options, { within: true });
    this.#written.set(added, { call: kind, name, frames: framesAbove(this[kind]) });
    return this.#next(this.#options, this.#additions, [...this.#properties, added]);
  }

  /** The scenario, for the functions of `orrery/sim` and `orrery/property-tests`. It lacks the properties. */
  get scenario(): Scenario {
    return this.#load().scenario;
  }

  /** The text of the scenario. `orrery run` and `orrery check` take it as a file. */
  toString(): string {
    return this.#load().text;
  }

  /**
   * Runs the cluster with many seeds, each with other faults and other timing. Return the promise from your test.
   *
   * It rejects with a `PropertyViolation` if a property, an invariant or an expectation is violated, or if the
   * runs left a property unjudged. The message then begins with "Could not tell". An unknown option is a `TypeError`.
   */
  check(options: CheckOptions & { readonly tested: true }): Promise<Tested>;
  /** The same check, which resolves with nothing. */
  check(options?: CheckOptions): Promise<void>;
  check(options: CheckOptions = {}): Promise<unknown> {
    // The place of this call, which is lost once the promise waits.
    return this.#check(options, framesAbove(this.check));
  }

  async #check(options: CheckOptions, place: string): Promise<Tested | undefined> {
    refuseUnknownOptions("check", options, CHECK_OPTIONS);
    const { bug = [], tested = false, out, ...seeds } = options;
    const bugs = knownBugs(bug);
    const file = this.#load();
    const { scenario, properties } = this.subject(bugs);
    const report = await checkProperties(
      scenario,
      properties?.list ?? [],
      {
        ...seeds,
        isUpdateImplied: file.isUpdateImplied,
        dropped: this.dropped(),
      },
      progressPrinter(),
    );
    // Vitest and Jest kill their workers.
    keepCompiledCode();
    const { failure } = report;
    const errors = uncaughtLines(report.tested);
    if (report.judgement.verdict === "passed") {
      warn([...this.#clientWarnings(), ...report.warnings, ...errors], seeds);
      if (seeds.seed === undefined) printPass(scenario, report.tested);
      if (out !== undefined) removeOldLog(out);
      return tested ? report.tested : undefined;
    }
    const notes = failure === null ? [] : earlyFailureNotes(scenario, failure, report.tested);
    const message = [
      failure === null ? whyUndecided(report) : storyOf(scenario, failure),
      ...notes.flatMap((note) => ["", printable(note)]),
      ...(errors.length === 0 ? [] : ["", ...errors]),
      ...(report.remedies === undefined ? [] : ["", ...remedyLines(report.remedies)]),
      ...(failure === null ? [] : ["", ...repetition(file, scenario, failure, bugs)]),
      ...(failure === null || out === undefined ? [] : ["", ...saveLog(out, scenario, failure)]),
    ].join("\n");
    const violation = new PropertyViolation(message, report);
    violation.stack = `${violation.name}: ${message}\n${place}`;
    throw violation;
  }

  /** @internal What a check runs. From now on its properties count as checked. */
  subject(bug: CheckOptions["bug"] = []): Subject {
    const { scenario } = this;
    const { during } = this.#additions;
    const test = during === undefined ? [] : [testOf(during, this.#options, this.#additions)];
    for (const each of this.#properties) checked.add(each);
    if (during !== undefined) checked.add(during);
    return {
      scenario: { ...scenario, bugs: [...scenario.bugs, ...knownBugs(bug)].sort() },
      properties: { list: [...this.#properties, ...test], modules: null },
    };
  }

  /** @internal */
  get isUpdateImplied(): boolean {
    return this.#load().isUpdateImplied;
  }

  /** @internal The properties that were added in a statement of their own. */
  dropped(): Zero[] {
    return [...this.#written]
      .filter(([each, { frames }]) => !checked.has(each) && discardsResult(frames))
      .map(([, { call, name }]) => ({
        name,
        text: `"${name}" is not part of this check, because ${call}() returns a new cluster; call check() on that one`,
        isOpen: true,
        isProven: true,
      }));
  }

  /** What the command would refuse, but the library has accepted in a release. */
  #clientWarnings(): string[] {
    const { client, ...requests } = this.#additions.workload ?? {};
    const mistake = clientMistake({ ...requests, client: client?.toString() }, String);
    return mistake?.wasAccepted ? [`workload: ${mistake.key} needs ${mistake.needs}`] : [];
  }

  #load(): ReturnType<typeof scenarioOf> {
    this.#file ??= scenarioOf(this.#options, this.#additions);
    return this.#file;
  }
}

/** Prints the warnings of a check that has passed. */
export function warn(warnings: readonly string[], { seed }: Seeds): void {
  for (const warning of warnings) {
    if (seed === undefined || !warned.has(warning)) console.warn(`warning: ${warning}`);
    if (seed !== undefined) warned.add(warning);
  }
}

/** Says how to repeat a failure: in a test, and with `orrery run` if the cluster is a scenario file. */
function repetition(
  { path }: ScenarioFile,
  scenario: Scenario,
  failure: PropertyFailure,
  bugs: readonly BugName[],
): string[] {
  const { faults, options } = againOf(scenario, failure);
  const choices = failure.scenario ? choicesOf(failure.scenario) : {};
  const fields = {
    seed: failure.seed,
    ...(faults === null ? {} : { faults }),
    ...fieldsOfChoices(choices),
    ...(bugs.length === 0 ? {} : { bug: bugs.length === 1 ? bugs[0] : bugs }),
  };
  const written = Object.entries(fields).map(([key, value]) => `${key}: ${JSON.stringify(value)}`);
  const lines = ["Run it again:", `  .check({ ${written.join(", ")} })`];
  if (path === null) return lines;
  const words = [
    path,
    ...options,
    ...wordsOfChoices(choices),
    ...bugs.flatMap((name) => ["--bug", name]),
  ];
  const quoted = words.map((word) => (/^[\w./,=-]+$/.test(word) ? word : `'${word}'`));
  return [...lines, `  orrery run ${quoted.join(" ")}`];
}

function knownBugs(bug: BugName | readonly BugName[]): BugName[] {
  return (typeof bug === "string" ? [bug] : bug).map(knownBug);
}

function knownBug(name: string): BugName {
  const names = Object.keys(BUGS) as BugName[];
  const known = names.find((one) => one === name);
  if (known !== undefined) return known;
  const meant = nearest(name, names);
  const advice = meant === null ? `these exist: ${names.join(", ")}` : `did you mean ${meant}?`;
  throw new TypeError(`there is no bug "${name}"; ${advice}`);
}

/**
 * Describes a cluster to test: hosts with etcd and fleet, or those of a scenario file.
 *
 * @param options - number of hosts and settings, or the path of a scenario file
 */
export function cluster(options: ClusterOptions | string | URL = {}): Cluster {
  const isScenario = typeof options === "string" || options instanceof URL;
  return new Cluster(isScenario ? { scenario: options } : options);
}
