import { setTimeout as sleep } from "node:timers/promises";
import { reservePorts } from "../../adapters/protocols/etcd/index.js";
import { isServing, ServedCluster, withoutEnd } from "../../adapters/serve/cluster/index.js";
import { reportError } from "../../adapters/terminal/index.js";
import { type LogHeader, type LogRecord, type Micros, SECOND } from "../../core/kernel/index.js";
import { drawFaultPlan } from "../../sim/faults/index.js";
import { type Property, PropertyMonitor } from "../../sim/runs/index.js";
import { runsEtcd, type Scenario } from "../../sim/scenario/index.js";
import { prolongationMaxOf } from "../../sim/simulation/index.js";
import { Copy } from "./copy.js";
import { Faults } from "./faults.js";
import { Leases } from "./leases.js";
import { Line } from "./line.js";
import { ProcessGroups } from "./processes.js";

const COPIES = 3;

const TICK_MS = 50;

/** Longest simulated time for the cluster to start. */
const START_MAX: Micros = 300 * SECOND;

/** Properties read all claims after each one, so a run with more would no longer keep up with real time. */
const CLAIMS_MAX = 20_000;

/** A command does not work if each copy has ended so often before the first claim. */
const EXITS_MAX = 3;

/** What to run. */
export interface RealRunOptions {
  readonly command: string;
  readonly scenario: Scenario;
  readonly properties: readonly Property[];
  readonly seed: number;
  /** From the start of the copies. */
  readonly length: Micros;
  /** TTLs of the leases that copies have asked for. The run adds to them. */
  readonly ttls: Set<Micros>;
  readonly signal: AbortSignal | undefined;
  readonly onTick: (run: RealRun) => void;
}

/** One run of real processes against a new cluster. Its last third has no faults, for properties of kind `eventually`. */
export class RealRun {
  readonly header: LogHeader;
  readonly records: LogRecord[] = [];
  readonly monitor: PropertyMonitor;
  readonly copies: Copy[] = [];
  claims = 0;
  faults: Faults | null = null;
  /** Why the run could not be carried out; null if it could. */
  refusal: string | null = null;

  readonly #options: RealRunOptions;
  readonly #leases: Leases;
  readonly #cluster: ServedCluster;
  readonly #memberPorts: readonly number[];
  #from: Micros = 0;
  #second: Micros = 0;
  #isOver = false;
  /** Thrown in a callback, by a property or the simulation. */
  #error: unknown = null;

  private constructor(options: RealRunOptions, ports: readonly number[]) {
    const { seed, properties } = options;
    const plan = drawFaultPlan(options.scenario, seed);
    const scenario = withoutEnd(options.scenario);
    const origin = { scenario, seed, plan } as const;
    this.#options = options;
    this.#leases = new Leases(options.ttls);
    this.#memberPorts = scenario.hosts.filter(runsEtcd).flatMap(({ index }) => ports[index] ?? []);
    this.header = { orrery: 1, kind: "run", origin: { program: "serve", ...origin } };
    this.#cluster = new ServedCluster({
      ...origin,
      speed: 1,
      ports,
      fleetPort: 0,
      discoveryPort: 0,
      updatePort: 0,
      observer: { causes: true, record: (record) => this.#take(record) },
      onError: reportError,
      failed: (error) => {
        this.#error ??= error;
      },
    });
    this.monitor = new PropertyMonitor(
      this.header,
      // Real time is dear, so a run waits for an `eventually` no longer than it has lasted.
      properties.map((each) =>
        each.kind === "eventually"
          ? { ...each, within: Math.min(each.within, options.scenario.duration) }
          : each,
      ),
      this.#cluster.world.simulation.hosts,
    );
  }

  /** Runs until the end, the first violation or the signal. No process is left when it returns or throws. */
  static async carryOut(options: RealRunOptions): Promise<RealRun> {
    const run = new RealRun(options, await reservePorts(options.scenario.hosts.map(() => 0)));
    const groups = new ProcessGroups();
    process.on("uncaughtException", run.#caught);
    try {
      if (run.#boot()) await run.#watch(groups);
      else run.refusal = `etcd does not start in the scenario ${options.scenario.name}`;
    } finally {
      run.#isOver = true;
      for (const copy of run.copies) copy.kill();
      await groups.close();
      for (const { line } of run.copies) line.close();
      await run.#cluster.stop();
      // The connections report their ends a little later.
      await sleep(TICK_MS);
      process.off("uncaughtException", run.#caught);
    }
    run.#cluster.world.simulation.finish();
    return run;
  }

  /** Time since the start of the copies. */
  get elapsed(): Micros {
    return this.#cluster.world.simulation.at - this.#from;
  }

  /** Runs the cluster as fast as possible until all members follow a leader. Returns whether they do. */
  #boot(): boolean {
    const { simulation } = this.#cluster.world;
    const members = simulation.scenario.hosts.filter((host) => host.present && runsEtcd(host));
    const isUp = () =>
      this.monitor.view.leader !== null &&
      members.every(({ index }) => isServing(simulation.hosts[index]));
    while (!isUp() && simulation.at < START_MAX) simulation.advance(simulation.at + SECOND);
    return isUp();
  }

  async #watch(groups: ProcessGroups): Promise<void> {
    const { command, seed, length, signal, onTick } = this.#options;
    const { world } = this.#cluster;
    this.#cluster.start();
    // The members' ports must be open before the lines take any free ones.
    await sleep(TICK_MS);
    for (let n = 1; n <= COPIES; n++) {
      const [name, line] = [`app-${n}`, await Line.open(this.#memberPorts)];
      const onFact = (kind: string, data: unknown) => this.#record(name, kind, data);
      this.copies.push(new Copy(name, line, command, groups, onFact));
    }
    for (const copy of this.copies) copy.start();
    this.#from = world.simulation.at;
    const window = {
      from: this.#from + Math.min(3 * SECOND, Math.floor(length / 5)),
      until: this.#from + Math.floor((length * 2) / 3),
    };
    this.faults = new Faults(world, this.copies, this.#leases, seed, window);
    while (this.elapsed < length) {
      await sleep(TICK_MS);
      this.#judge();
      if (this.#error !== null) throw this.#error;
      if (this.claims === 0 && this.copies.every(({ exits }) => exits.length >= EXITS_MAX)) return;
      if (signal?.aborted === true || this.#isDecided) return;
      this.faults.advance(world.simulation.at);
      onTick(this);
    }
    if (this.claims === 0) return;
    this.monitor.finish(world.simulation.at, prolongationMaxOf(this.#options.scenario));
    while (this.monitor.undecidedUntil !== null && signal?.aborted !== true && !this.#isDecided) {
      await sleep(TICK_MS);
      this.#judge();
      onTick(this);
    }
    if (this.#error !== null) throw this.#error;
  }

  /** Node's HTTP/2 fails an assertion if it ends a connection during a write. That concerns no other connection. */
  readonly #caught = (error: NodeJS.ErrnoException): void => {
    const isOfConnection =
      error.code === "ERR_INTERNAL_ASSERTION" && error.stack?.includes("js_stream_socket") === true;
    if (!isOfConnection) this.#error ??= error;
  };

  get #isDecided(): boolean {
    return this.monitor.broken !== null || this.refusal !== null || this.#error !== null;
  }

  #take(record: LogRecord): void {
    this.records.push(record);
    this.monitor.record(record);
    this.#leases.note(record, this.copies);
  }

  #record(host: string, fact: string, data: unknown): void {
    if (this.#isOver || this.#isDecided) return;
    if (fact === "program.said" && ++this.claims > CLAIMS_MAX) {
      this.refusal = `the copies made more than ${CLAIMS_MAX} claims in one run; let them say less`;
      return;
    }
    this.#cluster.world.intervene({ kind: "fact", host, fact, data });
    if (fact !== "program.printed") this.#judge();
  }

  #judge(): void {
    const { at } = this.#cluster.world.simulation;
    const second = at - (at % SECOND);
    try {
      this.monitor.settle(at);
      // The monitor evaluates at full seconds even if nothing has happened.
      if (second > this.#second) this.monitor.settle(second);
      this.#second = second;
    } catch (error) {
      this.#error ??= error;
    }
  }
}
