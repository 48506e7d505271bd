import { type Generator, MILLISECOND, type Micros, SECOND } from "../../../core/kernel/index.js";
import {
  type ActionName,
  createPod,
  type KubeletEffect,
  type KubeletStimulus,
  nextDue,
  type PodState,
  type PodStatus,
  stepPod,
} from "../../../core/models/kubelet/index.js";
import { drawFrom, type PodContainer } from "../../scenario/index.js";
import { SIGNALS } from "../linux/index.js";
import type { Ending, Process, ProgramRun } from "../runtime/index.js";
import { act, type Target } from "./actions.js";
import type { Causes } from "./causes.js";
import { expand, staticVariablesOf, variablesOf } from "./environment.js";
import type { Sandbox } from "./sandbox.js";
import type { Services } from "./services.js";
import type { Volumes } from "./volumes.js";

/** The times of a kubelet and its runtime, with all images on the node. docs/internals/figures.md has their measurements. */
const TIMES = {
  sandbox: { low: 500 * MILLISECOND, high: SECOND },
  /** From the deletion in the API until the kubelet acts. */
  watch: { low: 15 * MILLISECOND, high: 100 * MILLISECOND },
  /** From the end of the last container until the API has no such pod. */
  teardown: { low: 300 * MILLISECOND, high: 1_400 * MILLISECOND },
  /** `backOffPeriod` in kubelet.go, with its jitter. */
  retry: { low: 10 * SECOND, high: 15 * SECOND },
} as const;

/** As a shell, and Kubernetes, report an end by a signal. */
function exitCodeOf(ending: Ending): number {
  if ("code" in ending) return ending.code;
  return 128 + SIGNALS.indexOf("signal" in ending ? ending.signal : "SIGKILL");
}

/** What all workers of a run share. */
export interface Surroundings {
  readonly run: ProgramRun;
  readonly volumes: Volumes;
  readonly causes: Causes;
  readonly services: Services;
  /** Whether the API still has this pod. */
  isPresent(sandbox: Sandbox): boolean;
  report(worker: PodWorker): void;
  /** The state of a container may have changed. */
  stepped(worker: PodWorker): void;
}

/** Does what the kubelet's machine decides for one pod, during one boot of its node. */
export class PodWorker {
  /** What the API was told last. */
  status: PodStatus = "unready";
  /** What keeps its volumes from being mounted. */
  obstacle: string | null = null;
  readonly state: PodState;
  readonly #kubelet: Process;
  /** By container, its latest start. */
  readonly #targets = new Map<number, Target>();
  readonly #random: Generator;
  #wakeAt: Micros = Infinity;

  constructor(
    readonly sandbox: Sandbox,
    private readonly around: Surroundings,
  ) {
    const { run } = around;
    this.#random = run.generator(`kubelet ${sandbox.address}`);
    this.#kubelet = run.daemon(sandbox.node);
    around.causes.began(sandbox);
    this.state = createPod(sandbox.workload, {
      relistOffset: drawFrom(this.#random, { low: 0, high: SECOND - 1 }),
      retryPeriod: drawFrom(this.#random, TIMES.retry),
    });
    this.#after(drawFrom(this.#random, TIMES.sandbox), () => this.#mount());
  }

  get processes(): Process[] {
    return [...this.#targets.values()].flatMap(({ process }) => (process.isAlive ? process : []));
  }

  /** For how long a readiness probe has failed without a break. */
  get unreadyFor(): Micros {
    const times = this.state.containers.map(({ probers: { readinessProbe: prober } }, i) => {
      const period = this.sandbox.workload.containers[i]?.readinessProbe?.periodSeconds ?? 0;
      return prober?.lastResult === false ? prober.resultRun * period * SECOND : 0;
    });
    return Math.max(...times);
  }

  terminate(): void {
    if (this.sandbox.isTerminating) return;
    this.sandbox.isTerminating = true;
    this.around.causes.stopping(this.sandbox);
    this.#after(drawFrom(this.#random, TIMES.watch), () => this.#step({ kind: "deleted" }));
  }

  ended(process: Process, ending: Ending): void {
    for (const [container, target] of this.#targets)
      if (target.process === process)
        this.#after(0, () => this.#step({ kind: "exited", container, code: exitCodeOf(ending) }));
  }

  /** The task waits while the node is paused, and is dropped if it has gone down. */
  #after(delay: Micros, task: () => void): void {
    this.#kubelet.enter(() => this.sandbox.isOpen && task(), this.around.run.at + delay);
  }

  #mount(): void {
    const { sandbox, around } = this;
    if (sandbox.isTerminating) return;
    this.obstacle = around.volumes.obstacleOf(sandbox, around.isPresent);
    if (this.obstacle !== null) {
      this.#after(SECOND, () => this.#mount());
      return;
    }
    around.causes.removedVolumes(sandbox, around.volumes.emptyMemory(sandbox), "boot");
    around.volumes.mount(sandbox);
    this.#step({ kind: "sandbox-ready" });
  }

  #step(stimulus: KubeletStimulus): void {
    const { sandbox, state } = this;
    const { at } = this.around.run;
    if (!sandbox.isOpen) return;
    for (const effect of stepPod(sandbox.workload, state, stimulus, at)) this.#perform(effect);
    this.around.stepped(this);
    const due = nextDue(sandbox.workload, state);
    if (due >= this.#wakeAt) return;
    this.#wakeAt = due;
    this.#after(due - at, () => {
      if (this.#wakeAt !== due) return;
      this.#wakeAt = Infinity;
      this.#step({ kind: "time" });
    });
  }

  #perform(effect: KubeletEffect): void {
    if (effect.kind === "status") {
      this.#report(effect.status);
      return;
    }
    const { container: index } = effect;
    const container = this.sandbox.workload.containers[index] as PodContainer;
    if (effect.kind === "start") this.#targets.set(index, this.#start(container));
    const target = this.#targets.get(index) as Target;
    if (effect.kind === "event") this.around.causes.event(this.sandbox, container, effect.event);
    if (effect.kind === "signal") target.process.kill(effect.signal);
    if (effect.kind !== "act") return;
    const { action, start, limit } = effect;
    const spec = container[action];
    if (spec === undefined) throw new Error(`${container.name} has no ${action}`);
    const own =
      spec.action.kind === "exec"
        ? {
            ...spec.action,
            command: this.#expanded(spec.action.command, action, container),
          }
        : spec.action;
    act(target, own, limit, (problem) =>
      this.#step({ kind: "acted", container: index, start, action, problem }),
    );
  }

  /** The command of a probe or a hook, as the runtime gets it. */
  #expanded(command: readonly string[], action: ActionName, container: PodContainer): string[] {
    if (action === "postStart" || action === "preStop") return [...command];
    const variables = staticVariablesOf(container);
    return command.map((word) => expand(word, variables));
  }

  #report(status: PodStatus): void {
    const { sandbox, around } = this;
    const tell = (): void => {
      this.status = status;
      if (status === "ready") around.causes.ready(sandbox);
      around.report(this);
    };
    if (status !== "gone") {
      tell();
      return;
    }
    this.#after(drawFrom(this.#random, TIMES.teardown), () => {
      sandbox.isOpen = false;
      around.causes.removedVolumes(sandbox, around.volumes.unmount(sandbox), "pod");
      tell();
    });
  }

  #start(container: PodContainer): Target {
    const { sandbox } = this;
    const { run, volumes } = this.around;
    const { command, workingDir, user, stopSignal } = container;
    const { fsGroup, supplementalGroups, sharesProcesses } = sandbox.workload;
    const variables = variablesOf(run, sandbox, container, this.around.services.all);
    this.around.causes.began(sandbox, container);
    const expanded = (words: readonly string[]): string[] =>
      words.map((word) => expand(word, variables));
    const process = run.startContainer(sandbox, {
      unit: `${sandbox.name}/${container.name}`,
      program: container.program,
      args: expanded(container.args),
      settings: {
        hostname: sandbox.hostname,
        environment: variables,
        volumes: volumes.mountsOf(sandbox, container, variables),
        group_add: [fsGroup ?? [], supplementalGroups].flat().map(String),
        // The kubelet ignores that of the image.
        healthcheck: { test: ["NONE"] },
        ...(command && { entrypoint: expanded(command) }),
        ...(workingDir && { working_dir: workingDir }),
        ...(user && { user }),
        ...(stopSignal && { stop_signal: stopSignal }),
        ...(sharesProcesses && { init: true }),
        ...(container.hasReadOnlyRoot && { read_only: true }),
      },
    });
    return { kubelet: this.#kubelet, process, random: this.#random, variables };
  }
}
