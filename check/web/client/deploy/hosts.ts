/** Changes the version of a Procfile or a Compose file. All servers that change are stopped, and then started. */
import type { HostStimulus } from "../../../../core/host/index.js";
import { type LogRecord, MINUTE, type Micros, SECOND } from "../../../../core/kernel/index.js";
import { counted, fieldsOf, listNames } from "../../../../core/view/index.js";
import { forgetRelease } from "../../../../sim/programs/steps.js";
import {
  dependenciesOf,
  dropInOf,
  jobsOf,
  type NextVersion,
  type Scenario,
  SERVER_UNIT,
  startTimeOf,
} from "../../../../sim/scenario/index.js";
import type { Client, Lives } from "../../../client/index.js";
import { type Change, type Platform, type Target, within } from "./platform.js";

/** Longer than any usual `stop_grace_period`. */
const STOP_MAX: Micros = 10 * MINUTE;
/** Beyond the time for a first start. */
const START_MAX: Micros = 2 * MINUTE;

export class Hosts implements Platform {
  hints: string[] = [];
  /** How the old version's migration has refused the newer database. */
  #refusal: string | undefined;
  /** In a rollback, the jobs of the old version. */
  #returnedJobs: readonly string[] = [];
  /** The hosts whose server has followed its steps, since the latest deploy began. */
  readonly #released = new Set<string>();
  readonly #changed: readonly string[];
  readonly #scenario: Scenario;

  constructor(
    private readonly client: Client,
    private readonly lives: Lives,
    private readonly next: NextVersion,
  ) {
    this.#scenario = client.process.run.simulation.scenario;
    this.#changed = Object.keys(next.units);
  }

  get differs(): boolean {
    return this.#changed.length > 0;
  }

  get warning(): string | undefined {
    const { exit } = this.lives.aftermath;
    return this.#refusal ?? (exit && `${exit}; it works only because it was started again`);
  }

  fact({ kind, host, data }: LogRecord): void {
    const { isLast, hasFailed, files, folder, code } = fieldsOf(data);
    if (kind === "program.step" && isLast) this.#released.add(host);
    if (kind === "program.removed" && files)
      this.hints.push(
        `${host} kept ${counted(Number(files), "file")} in ${folder}, which is no volume`,
      );
    const isOfJob = kind === "program.ended" && code !== 0 && this.#returnedJobs.includes(host);
    if (isOfJob || (kind === "program.step" && hasFailed))
      this.#refusal ??= `it works only without its migration, which refuses the newer database: ${this.lives.lastWordsOf(host)}`;
  }

  #tell(host: string, stimulus: HostStimulus): void {
    const { run } = this.client.process;
    run.operate({ kind: "stimulus", node: run.simulation.nodeNamed(host), stimulus });
  }

  async #stop(hosts: readonly string[]): Promise<void> {
    for (const host of hosts)
      this.#tell(host, { kind: "systemctl", verb: "stop", unit: SERVER_UNIT });
    await this.client.sleep(SECOND / 10);
    await within(this.client, STOP_MAX, () => !hosts.some((host) => this.lives.isRunning(host)));
  }

  async stopWorkers(): Promise<boolean> {
    const others = [
      ...this.client.network.openedPorts.map(({ host }) => host),
      ...dependenciesOf(this.#scenario),
    ];
    const workers = this.#changed.filter(
      (host) => !others.includes(host) && this.lives.isRunning(host),
    );
    await this.#stop(workers);
    return workers.length > 0;
  }

  async deploy(target: Target): Promise<Change> {
    const { client, lives, next } = this;
    const { run } = client.process;
    const version = target === "old" ? this.#scenario.procfile : next;
    const hosts = this.#changed.filter((host) => version?.hosts.includes(host));
    const what = `${listNames(hosts)} ${hosts.length === 1 ? "was" : "were"} replaced`;
    await this.#stop(this.#changed);
    [this.hints, this.#refusal] = [[], undefined];
    this.#returnedJobs = target === "old" ? jobsOf(version) : [];
    this.#released.clear();
    for (const host of this.#changed) {
      const text = target === "old" ? "" : (next.units[host] ?? "");
      run.record(host, "program.replaced", {
        unit: SERVER_UNIT,
        version: target === "old" ? "old" : "new",
      });
      forgetRelease(run.daemon(run.simulation.nodeNamed(host)));
      this.#tell(host, { kind: "install-file", path: dropInOf(SERVER_UNIT), text });
      this.#tell(host, { kind: "systemctl", verb: "daemon-reload", unit: "" });
    }
    await client.sleep(SECOND / 10);
    const time = startTimeOf(this.#scenario) + START_MAX;
    const hasRelease = (host: string): boolean =>
      version?.starts?.some((each) => each.host === host && each.steps.some(({ once }) => once)) ===
      true;
    // A platform runs the release once. Here each entry has its own disk, and so repeats it, but not beside the first.
    const [first] = hosts.filter(
      (host) => hasRelease(host) && !dependenciesOf(this.#scenario).includes(host),
    );
    const later = hosts.filter((host) => hasRelease(host) && host !== first);
    const start = (all: readonly string[]): void => {
      for (const host of all)
        this.#tell(host, { kind: "systemctl", verb: "start", unit: SERVER_UNIT });
    };
    const early = hosts.filter((host) => !later.includes(host));
    start(early);
    if (first !== undefined)
      await within(
        client,
        time,
        () => this.#released.has(first) || lives.stuckAmong(early) !== undefined,
      );
    const started = lives.stuckAmong(early) ? early : hosts;
    start(started.filter((host) => later.includes(host)));
    await within(
      client,
      time,
      () =>
        started.every((host) => lives.hasStarted(host)) || lives.stuckAmong(started) !== undefined,
    );
    const late = lives.stuckAmong(started) ?? started.find((host) => !lives.hasStarted(host));
    return late === undefined ? { what } : { what, ...lives.whyNotStarted(late) };
  }
}
