/**
 * Spares the runs of a Compose file, or of a Procfile with added databases or a migration, a costly first start, such as `initdb`. One run makes that start and stops in order, and
 * others begin with its disks. It has a fixed seed, so a run is the same whether its thread has those disks already or not.
 */

import fs from "node:fs";
import { resolve } from "node:path";
import { type LogRecord, MINUTE, type Micros, SECOND } from "../../core/kernel/index.js";
import { fieldsOf } from "../../core/view/index.js";
import { hasRoutes, NO_FAULTS, purposeOf, START, startTimeOf, trialOf } from "../scenario/index.js";
import type { ProgramSetup } from "../simulation/index.js";
import { Disks, type Overlay } from "./files/index.js";
import { type CompiledFiles, compiledIn, inheritCompiled, startOrder } from "./native/index.js";
import { type Checks, outside, type Run } from "./runtime/index.js";
import { beginReleased } from "./steps.js";

/** Only a cold run can show a race of the first start, or a file that it has not synced. */
const COLD_EVERY = 5;
/** A start that writes fewer files is taken to be cheap, and every run makes it. A time would differ by machine. */
const FILES_MIN = 100;
/** After the time for the start: for the stop, or for the client's trial. */
const PATIENCE: Micros = 2 * MINUTE;

/** The lines of a Procfile have no health checks, so they get the time until the default faults begin. */
const LINES_START: Micros = 8 * SECOND;

/** Ends the thread's run, and makes another. */
type Begin = (setup: ProgramSetup, checks?: Checks) => Run;

/** What a first start has left. */
interface Prepared {
  readonly overlays: ReadonlyMap<number, Overlay>;
  /** The hosts whose jobs have completed. */
  readonly jobs: ReadonlySet<string>;
  readonly compiled: CompiledFiles;
}

/** Of one project only, because disks are large. `prepared` is null if its runs are cold. */
let known: {
  readonly key: string;
  readonly prepared: Prepared | null;
  readonly mounted: ReadonlyMap<string, number | undefined>;
  /** By workload, whether it works on these disks. */
  readonly fits: Map<string, boolean>;
} | null = null;

/** Returns the function that begins this run, warm or cold. Other runs may be executed first. */
export async function prepareStart(
  setup: ProgramSetup,
  begin: Begin,
): Promise<(checks?: Checks) => Run> {
  const prepared = mayBeWarm(setup) ? await preparedFor(plainSetupOf(setup), begin) : null;
  return (checks) => (prepared === null ? begin : warmed(begin, prepared))(setup, checks);
}

/** Whether the Procfile only stands for the databases beside the programs of a test. */
const hasOnlyDatabases = ({ procfile }: ProgramSetup["scenario"]): boolean =>
  procfile?.hosts.every((host) => procfile.supplied?.includes(host)) === true;

function mayBeWarm({ scenario, seed, plan }: ProgramSetup): boolean {
  const { procfile, workload, programs = [], timeline, hosts } = scenario;
  const trial = trialOf(scenario);
  // Their first start is not the user's, so no run needs to be cold.
  if (hasOnlyDatabases(scenario)) return true;
  return (
    procfile !== undefined &&
    (procfile.start_ms !== undefined || procfile.migrates === true) &&
    workload !== undefined &&
    // The trials of steps make one long run, which must see what the first start writes. A command expects no rows of a first run.
    (trial === undefined ||
      (workload.steps === undefined && trial.kind === "steps") ||
      (trial.kind === "upgrade" && !hasRoutes(scenario))) &&
    // Another program would do its work twice.
    hosts.every(({ name }) => name === workload.host || procfile.hosts.includes(name)) &&
    (procfile.services === undefined ||
      programs.every(({ container }) => container !== undefined)) &&
    seed % COLD_EVERY !== 0 &&
    [...plan.faults, ...timeline].every(({ at }) => at >= (startTimeOf(scenario) || LINES_START))
  );
}

/** Leaves out all in which the runs of one check differ. */
function plainSetupOf({ scenario, paths, suspects }: ProgramSetup): ProgramSetup {
  const plain: ProgramSetup["scenario"] = {
    ...scenario,
    hosts: scenario.hosts.map((host) =>
      hasOnlyDatabases(scenario) && !scenario.procfile?.hosts.includes(host.name)
        ? { ...host, present: false }
        : host,
    ),
    script: undefined,
    duration: startTimeOf(scenario) + PATIENCE,
    faults: { kind: "plan", plan: NO_FAULTS },
    fileSystem: "ext4",
    rehearsal: undefined,
    timeline: [],
    expect: [],
    workload: scenario.workload && {
      ...scenario.workload,
      purpose: {
        kind: "first-run",
        discovery: purposeOf(scenario.workload, "first-run")?.discovery,
      },
      auditAt: undefined,
      endsWhenKept: undefined,
      suppliablePorts: undefined,
      findsNodeLines: undefined,
      trial: undefined,
    },
  };
  return { scenario: plain, seed: 0, plan: NO_FAULTS, paths, suspects, reseeds: [] };
}

const warmed =
  (begin: Begin, { overlays, jobs, compiled }: Prepared): Begin =>
  (setup, checks) => {
    const run = begin(setup, checks);
    Disks.beginWith(overlays);
    startOrder().beginAfter(jobs);
    beginReleased(run);
    inheritCompiled(run, compiled);
    return run;
  };

async function preparedFor(setup: ProgramSetup, begin: Begin): Promise<Prepared | null> {
  const { workload, ...servers } = setup.scenario;
  const key = JSON.stringify([servers, setup.paths]);
  if (
    known?.key !== key ||
    [...known.mounted].some(([path, time]) => changeTimeOf(path) !== time)
  ) {
    const prepared = await startAndStop(setup, begin);
    const mounted = new Map(
      outside(() => mountedFiles(setup)).map((path) => [path, changeTimeOf(path)]),
    );
    known = { key, prepared, mounted, fits: new Map() };
  }
  const { prepared, fits } = known;
  // The databases of a Procfile sync all that its steps have done. And a search for requests has none to try yet.
  if (prepared === null || servers.procfile?.services === undefined) return prepared;
  if (purposeOf(workload, "first-run")?.discovery !== undefined)
    return prepared.jobs.size === 0 ? prepared : null;
  const client = JSON.stringify(workload);
  fits.set(client, fits.get(client) ?? (await servesClient(setup, warmed(begin, prepared))));
  return fits.get(client) ? prepared : null;
}

/**
 * Returns null if the start is cheap, or if anything goes wrong, which a cold run then shows. The user's server starts too, because many
 * migrate their database by themselves, and would otherwise do so in each run.
 */
async function startAndStop(setup: ProgramSetup, begin: Begin): Promise<Prepared | null> {
  const { date = START, duration } = setup.scenario;
  // It ends before the other runs begin, so that no file or certificate is from their future.
  const scenario = { ...setup.scenario, workload: undefined, date: date - duration };
  const isCompose = scenario.procfile?.services !== undefined;
  let hasFailed = false;
  const record = ({ kind, data }: LogRecord): void => {
    hasFailed ||= !isCompose && kind === "program.ended" && fieldsOf(data).code !== 0;
  };
  const run = begin({ ...setup, scenario }, isCompose ? undefined : { observer: { record } });
  const end = startTimeOf(scenario) + (isCompose ? 0 : LINES_START);
  if (!(await advanceUntil(run, () => hasFailed || run.at >= end)) || hasFailed) return null;
  const jobs = startOrder().completedJobs(scenario.procfile?.services ?? []);
  const overlays = Disks.overlays();
  const written = [...overlays.values()]
    .flatMap((overlay) => [...overlay.tree()])
    .filter(([, node]) => node.data !== null);
  if (jobs === null || (isCompose && written.length < FILES_MIN)) return null;
  for (const { node, unit } of run.processes)
    run.simulation.deliver(node, { kind: "systemctl", verb: "stop", unit }, -1);
  const hasStopped = await advanceUntil(run, () => run.processes.size === 0);
  return hasStopped ? { overlays, jobs, compiled: compiledIn(run) } : null;
}

/** Disks are not enough if a job has set up what a server keeps only in memory. */
async function servesClient(setup: ProgramSetup, begin: Begin): Promise<boolean> {
  let outcome: unknown;
  const record = ({ kind, data }: LogRecord): void => {
    if (kind === "program.audited") outcome = fieldsOf(data).outcome;
  };
  const run = begin(setup, { observer: { record } });
  return (await advanceUntil(run, () => outcome !== undefined)) && outcome === "ready";
}

/** Returns false if the run fails or ends first. */
async function advanceUntil(run: Run, isDone: () => boolean): Promise<boolean> {
  const { simulation } = run;
  while (!isDone()) {
    const isStuck = await new Promise((done) =>
      run.advance(run.at + SECOND, (_, stuck) => done(stuck)),
    );
    if (isStuck || simulation.isStopped || run.at >= simulation.endsAt) return false;
  }
  return true;
}

/** The real files of bind mounts that the present run has seen. A test may change them between two checks. */
function mountedFiles({ scenario: { programs = [], procfile } }: ProgramSetup): string[] {
  const sources = programs
    .flatMap(({ container }) => container?.volumes ?? [])
    .flatMap((mount) => (mount.type === "bind" ? resolve(mount.source) : []));
  if (procfile?.services === undefined)
    sources.push(...(procfile?.folders ?? []).map((folder) => resolve(folder)));
  const overlays = [...Disks.overlays().values()];
  return sources.flatMap((source) => {
    const real = fs.existsSync(source) ? fs.realpathSync(source) : source;
    const seen = overlays
      .flatMap((overlay) => [...overlay.tree()])
      .flatMap(([, node]) => node.real?.path ?? []);
    return [source, ...seen.filter((path) => path.startsWith(`${real}/`))];
  });
}

const changeTimeOf = (path: string): number | undefined =>
  outside(() => (fs.existsSync(path) ? fs.statSync(path).ctimeMs : undefined));
