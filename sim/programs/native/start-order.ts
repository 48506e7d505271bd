import { type LogRecord, type Micros, SECOND } from "../../../core/kernel/index.js";
import { fieldsOf, textOf } from "../../../core/view/index.js";
import { jobsOf, type ServiceSpec, startTimeOf, versionOn } from "../../scenario/index.js";
import { hasReturned } from "../files/index.js";
import { ProgramNetwork } from "../net/index.js";
import type { SimulatedProcess } from "../runtime/index.js";
import { StartFailure } from "./container.js";
import { tryToStart } from "./start.js";

/** As in Compose. */
const POLL: Micros = SECOND / 2;
/** Beyond the time for the start. Compose would wait for ever, but a run must not pass with a service that has never begun. */
const PATIENCE: Micros = 20 * SECOND;

/** A container that has begun. */
interface Progress {
  readonly owner: SimulatedProcess;
  health: string;
  isStopped: boolean;
  hasCompleted: boolean;
}

type Need = ServiceSpec["needs"][number];

const CONDITIONS: Record<
  Need["condition"],
  { readonly goal: string; holds(other: Progress): boolean }
> = {
  service_started: { goal: "started", holds: () => true },
  service_healthy: {
    goal: "become healthy",
    holds: ({ health, owner }) => health === "healthy" && owner.isAlive,
  },
  service_completed_successfully: { goal: "completed", holds: ({ hasCompleted }) => hasCompleted },
};

const isJob = ({ run, node, host }: SimulatedProcess): boolean =>
  jobsOf(versionOn(run.simulation, node)).includes(host);

/** A server that gives up with the status 0 has not completed anything. A job may open a port too, but only in the first start. */
function isServer(owner: SimulatedProcess): boolean {
  const { at, simulation } = owner.run;
  return (
    at > startTimeOf(simulation.scenario) &&
    !isJob(owner) &&
    ProgramNetwork.of(owner).openedPorts.some(({ host }) => host === owner.host)
  );
}

/** What `docker compose up` does. It orders only the first start of a container, because Docker restarts containers without Compose. */
export class StartOrder {
  readonly #begun = new Map<string, Progress>();
  /** In a warm start, the hosts whose jobs have completed before the run; otherwise null. */
  #earlierJobs: ReadonlySet<string> | null = null;
  /** When the latest `up` began. */
  #upAt: Micros = 0;

  beginAfter(jobs: ReadonlySet<string>): void {
    this.#earlierJobs = jobs;
  }

  /** The hosts whose jobs will not run again. Null unless all other containers are up. */
  completedJobs(services: readonly ServiceSpec[]): Set<string> | null {
    const jobs = new Set<string>();
    for (const { host, restart } of services) {
      const progress = this.#begun.get(host);
      if (progress?.hasCompleted && restart !== "always") jobs.add(host);
      else if (!progress?.owner.isAlive || progress.health === "unhealthy") return null;
    }
    return jobs;
  }

  fact({ kind, at, host, data }: LogRecord): void {
    if (kind === "program.replaced") {
      this.#begun.delete(host);
      [this.#earlierJobs, this.#upAt] = [null, at];
    }
    const progress = this.#begun.get(host);
    if (progress === undefined) return;
    if (kind === "program.health") progress.health = textOf(fieldsOf(data), "status");
    if (kind === "program.ended" && fieldsOf(data).code === 0 && !progress.isStopped)
      progress.hasCompleted ||= !isServer(progress.owner);
    // As with the release of a Procfile, a rollback goes on without a migration that refuses the newer database.
    if (kind === "program.ended" && isJob(progress.owner) && hasReturned(progress.owner))
      progress.hasCompleted = true;
  }

  /** Within a turn, calls `begin` now or when the dependencies allow it. */
  admit(owner: SimulatedProcess, begin: () => void): void {
    const service = versionOn(owner.run.simulation, owner.node)?.services?.find(
      ({ host }) => host === owner.host,
    );
    const earlier = this.#begun.get(owner.host);
    const start = (): void => {
      const progress = {
        owner,
        health: "",
        isStopped: false,
        hasCompleted: earlier?.hasCompleted ?? false,
      };
      this.#begun.set(owner.host, progress);
      owner.events.on("SIGTERM", () => {
        progress.isStopped = true;
      });
      if (earlier === undefined && this.#earlierJobs !== null) owner.note("program.prepared", {});
      // Such a job has still waited for its dependencies, because others wait for those through it.
      if (this.#earlierJobs?.has(owner.host)) owner.end({ reason: "exit", code: 0 });
      else begin();
    };
    if (service === undefined) begin();
    else if (earlier === undefined) this.#await(owner, service.needs, start);
    // A reboot does not repeat a job, which might erase the data.
    else if (earlier.hasCompleted && service.restart !== "always")
      owner.end({ reason: "exit", code: 0 });
    else start();
  }

  #await(owner: SimulatedProcess, needs: readonly Need[], start: () => void, noted?: Need): void {
    const open = needs.filter(({ host, condition }) => {
      const other = this.#begun.get(host);
      return other === undefined || !CONDITIONS[condition].holds(other);
    });
    const [need] = open;
    if (need === undefined) {
      if (noted !== undefined) owner.note("program.released", {});
      start();
      return;
    }
    const { run } = owner;
    const { goal } = CONDITIONS[need.condition];
    if (run.at > this.#upAt + startTimeOf(run.simulation.scenario) + PATIENCE)
      throw new StartFailure(`its dependency ${need.host} has not ${goal}`);
    if (need !== noted) owner.note("program.held", { dependency: need.host, goal });
    owner.enter(
      () => tryToStart(owner, () => this.#await(owner, open, start, need)),
      run.at + POLL,
    );
  }
}
