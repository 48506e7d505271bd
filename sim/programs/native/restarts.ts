/**
 * Decides, as Docker would, whether a container of Compose is started again after it has ended. A fault starts again what it has
 * stopped. Unless the policy is `always`, the unit has `Restart=on-failure`, so the status that systemd gets carries the decision.
 */
import { type LogRecord, type Micros, SECOND } from "../../../core/kernel/index.js";
import {
  type Fault,
  hasTrials,
  jobsOf,
  restartsAfter,
  type ServiceSpec,
  startTimeOf,
  versionOn,
} from "../../scenario/index.js";
import type { Ending, SimulatedProcess } from "../runtime/index.js";

const STAYS_DOWN: Ending = { reason: "exit", code: 0 };
const RESTARTS: Ending = { reason: "exit", code: 1 };

/** A server may end on purpose at an error that these inject. */
const INJECT_ERRORS: readonly Fault["kind"][] = [
  "disk-error",
  "disk-full",
  "fail-at-call",
  "crash-after-call",
];

/** Docker's delay doubles from `first` to `longest`, and begins anew once a container has run for `healthy`. */
const BACKOFF = { first: SECOND / 10, longest: 60 * SECOND, healthy: 10 * SECOND } as const;

/** Counts the restarts that Docker would have made. Those of the simulation come each second, which would use up a limit too soon. */
export class Retries {
  count = 0;
  #delay: Micros = 0;
  #dueAt: Micros = 0;

  /** Notes the failure of a process. Returns false if Docker would not have started that process yet. */
  fail(at: Micros, uptime: Micros): boolean {
    if (uptime >= BACKOFF.healthy) this.#delay = 0;
    else if (at < this.#dueAt) return false;
    this.#delay = Math.min(this.#delay * 2 || BACKOFF.first, BACKOFF.longest);
    this.#dueAt = at + this.#delay;
    this.count++;
    return true;
  }
}

export class Restarts {
  readonly #retries = new Map<string, Retries>();
  /** By node, when `docker compose up` has last created the container. */
  readonly #createdAt = new Map<number, Micros>();
  /** When it has last replaced one in an upgrade. */
  #upAt: Micros = 0;
  /** The hosts whose present process has got an injected error. */
  readonly #struck = new Set<string>();

  fact({ kind, at, host, data }: LogRecord): void {
    if (kind === "program.replaced") this.#upAt = at;
    if (kind === "program.struck" || kind === "program.file-failed") this.#struck.add(host);
    if (kind !== "fault.begin") return;
    // Only the simulator records this kind.
    const { fault } = data as { readonly fault: Fault };
    if (fault.kind === "recreate-container")
      this.#createdAt.set(fault.host, fault.at + fault.duration);
  }

  /** Call it when a container starts. */
  watch(owner: SimulatedProcess): void {
    const { scenario } = owner.run.simulation;
    const version = versionOn(owner.run.simulation, owner.node);
    const service = version?.services?.find(({ host }) => host === owner.host);
    if (service === undefined || service.restart === "always" || owner.unit === "") return;
    if (jobsOf(version).includes(owner.host)) return;
    this.#struck.delete(owner.host);
    let isStopped = false;
    owner.events.on("SIGTERM", () => {
      isStopped = true;
    });
    owner.statusForUnit = (ending) => {
      // The SIGTERM of a trial stands for a deployment. systemd knows of any other, and waits for the end of its fault.
      if (isStopped) return hasTrials(scenario) ? RESTARTS : ending;
      if (!("code" in ending) || this.#isSpared(owner)) return ending;
      if (this.#restarts(owner, service, ending.code !== 0)) return ending;
      const { policy, retries } = service;
      owner.run.record(owner.host, "program.left-down", {
        after: "exit",
        policy: retries === undefined ? policy : `${policy}:${retries}`,
        code: ending.code,
      });
      return STAYS_DOWN;
    };
  }

  /** Code takes no simulated time, so the races of a first start end differently here, and are not held against a container. */
  #isSpared({ run, node, host }: SimulatedProcess): boolean {
    const { scenario, activeFaults } = run.simulation;
    if (run.at <= (this.#createdAt.get(node) ?? this.#upAt) + startTimeOf(scenario)) return true;
    const injects = (fault: Fault): boolean =>
      INJECT_ERRORS.includes(fault.kind) && "host" in fault && fault.host === node;
    return this.#struck.has(host) || [...activeFaults.values()].some(injects);
  }

  #restarts(owner: SimulatedProcess, service: ServiceSpec, hasFailed: boolean): boolean {
    if (!restartsAfter(service, hasFailed)) return false;
    // Docker counts anew after a boot.
    const key = `${owner.host} ${owner.run.simulation.hosts[owner.node]?.boots}`;
    const retries = this.#retries.getOrInsertComputed(key, () => new Retries());
    return (
      !retries.fail(owner.run.at, owner.uptime) || retries.count <= (service.retries ?? Infinity)
    );
  }
}
