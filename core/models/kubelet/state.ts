import { type Micros, SECOND } from "../../kernel/index.js";

export const PROBES = ["startupProbe", "livenessProbe", "readinessProbe"] as const;
export type ProbeName = (typeof PROBES)[number];
export type ActionName = ProbeName | "postStart" | "preStop";

/** The fields of a probe in a manifest, with their defaults filled in. */
export interface ProbeRules {
  readonly initialDelaySeconds: number;
  readonly periodSeconds: number;
  readonly timeoutSeconds: number;
  readonly successThreshold: number;
  readonly failureThreshold: number;
  readonly terminationGracePeriodSeconds?: number | undefined;
}

/** The machine only asks whether a container has a hook, because its caller runs it. */
export interface ContainerRules
  extends Readonly<Partial<Record<ProbeName, ProbeRules | undefined>>> {
  /** A sidecar is an init container with `restartPolicy: Always`. */
  readonly role: "init" | "sidecar" | "main";
  readonly postStart?: object | undefined;
  readonly preStop?: object | undefined;
}

export interface PodRules {
  /** The init containers and sidecars in their order, and then the others. */
  readonly containers: readonly ContainerRules[];
  readonly restartPolicy: "Always" | "OnFailure" | "Never";
  readonly terminationGracePeriodSeconds: number;
}

/** `container` is an index. `start` counts its starts from 1, so that the result of an earlier one is ignored. */
export type KubeletStimulus =
  /** The volumes are mounted, and the pod has its address. */
  | { readonly kind: "sandbox-ready" }
  /** The time of `nextDue` has come. */
  | { readonly kind: "time" }
  | { readonly kind: "deleted" }
  | { readonly kind: "exited"; readonly container: number; readonly code: number }
  | {
      readonly kind: "acted";
      readonly container: number;
      readonly start: number;
      readonly action: ActionName;
      /** "" if it has succeeded. */
      readonly problem: string;
    };

/** `ended`: all containers are done, and none will be restarted. `gone`: the pod was deleted, and all containers have stopped. */
export type PodStatus = "unready" | "ready" | "ended" | "gone";

/** What `kubectl describe` would show among the pod's warnings. */
export type KubeletEvent =
  | { readonly reason: "probe-failed"; readonly action: ProbeName; readonly problem: string }
  | { readonly reason: "hook-failed"; readonly action: ActionName; readonly problem: string }
  | { readonly reason: "killed"; readonly action: ActionName; readonly problem: string }
  | { readonly reason: "grace-expired"; readonly seconds: number }
  | { readonly reason: "exited"; readonly code: number };

export type KubeletEffect =
  | { readonly kind: "start"; readonly container: number }
  /** Run a probe or a hook, and answer with `acted`. One that takes longer than `limit` has failed. */
  | {
      readonly kind: "act";
      readonly container: number;
      readonly start: number;
      readonly action: ActionName;
      readonly limit: Micros | null;
    }
  /** SIGTERM stands for the stop signal of the image. */
  | { readonly kind: "signal"; readonly container: number; readonly signal: "SIGTERM" | "SIGKILL" }
  | { readonly kind: "status"; readonly status: PodStatus }
  | { readonly kind: "event"; readonly container: number; readonly event: KubeletEvent };

/** The worker of one probe. It belongs to the pod, so a restart of the container does not move its ticks. */
export interface Prober {
  tickAt: Micros;
  /** Whether it probes as soon as it is free, and counts its period from then on. */
  isTriggered: boolean;
  /** Whether it has looked at the container since that started. */
  hasSeen: boolean;
  isBusy: boolean;
  lastResult: boolean | null;
  /** How many results in a row were equal to the last one. */
  resultRun: number;
}

/** A container on its way down. */
export interface Stop {
  stage: "hook" | "turn" | "signalled" | "killed";
  /** When the stage began, and when it is over at the latest. */
  since: Micros;
  dueAt: Micros;
  readonly graceSeconds: number;
  secondsLeft: number;
}

export interface ContainerState {
  /** In `post-start` its process runs already. */
  phase: "waiting" | "post-start" | "running" | "exited";
  starts: number;
  startedAt: Micros;
  /** The latest exit. It stays while the next process runs. */
  exitedAt: Micros | null;
  exitCode: number;
  /** Whether the pod's status has the present phase. */
  isNoticed: boolean;
  /** Whether it has passed its startup probe, or has none. */
  hasStarted: boolean;
  isReady: boolean;
  /** The probe that has failed too often. The next sync kills the container. */
  failure: { readonly action: ProbeName; readonly problem: string } | null;
  stop: Stop | null;
  /** The wait before its next restart, and when that was last raised. */
  backOff: Micros;
  backOffAt: Micros;
  readonly probers: Partial<Record<ProbeName, Prober>>;
}

/** What a sync has decided to do. A start has the exit that the sync knew of, which decides on its back-off. */
export type Task =
  | { readonly kind: "kill"; readonly container: number }
  | { readonly kind: "start"; readonly container: number; readonly exitedAt: Micros | null };

/** The times that a real kubelet leaves to chance. */
export interface Chance {
  /** The kubelet lists its containers once a second, at this offset. Only then does it notice that one has started or ended. */
  readonly relistOffset: Micros;
  /** After how long a sync that has met a back-off is tried again: 10 to 15 s. */
  readonly retryPeriod: Micros;
}

export interface PodState extends Chance {
  readonly containers: readonly ContainerState[];
  hasSandbox: boolean;
  isDeleted: boolean;
  /** Whether its containers are being stopped for good. */
  isTerminating: boolean;
  /** When a sync is wanted, and when one can begin at the earliest. */
  syncAt: Micros;
  syncFrom: Micros;
  /** What is left of the sync that is under way, or null if none is. */
  tasks: Task[] | null;
  status: PodStatus;
}

export const NEVER: Micros = Number.POSITIVE_INFINITY;

/** One step of the machine. */
export interface Step {
  readonly rules: PodRules;
  readonly pod: PodState;
  readonly now: Micros;
  readonly effects: KubeletEffect[];
}

/** A container within a step. */
export interface Member {
  readonly index: number;
  readonly rules: ContainerRules;
  readonly state: ContainerState;
}

export const membersOf = ({ rules, pod }: Pick<Step, "rules" | "pod">): Member[] =>
  pod.containers.map((state, index) => ({
    index,
    rules: rules.containers[index] as ContainerRules,
    state,
  }));

export const isAlive = ({ state }: Member): boolean =>
  state.phase === "running" || state.phase === "post-start";

export function wantSync({ pod }: Step, at: Micros): void {
  pod.syncAt = Math.min(pod.syncAt, at);
}

const RELIST_PERIOD: Micros = SECOND;

export const nextRelist = ({ pod, now }: Step): Micros =>
  now + RELIST_PERIOD - ((now + RELIST_PERIOD - pod.relistOffset) % RELIST_PERIOD);

export function createPod(rules: PodRules, chance: Chance): PodState {
  const prober = (): Prober => ({
    tickAt: 0,
    isTriggered: false,
    hasSeen: false,
    isBusy: false,
    lastResult: null,
    resultRun: 0,
  });
  return {
    containers: rules.containers.map((container) => ({
      phase: "waiting",
      starts: 0,
      startedAt: 0,
      exitedAt: null,
      exitCode: 0,
      isNoticed: true,
      hasStarted: false,
      isReady: false,
      failure: null,
      stop: null,
      backOff: 0,
      backOffAt: 0,
      probers: Object.fromEntries(
        PROBES.filter((name) => container[name]).map((name) => [name, prober()]),
      ),
    })),
    ...chance,
    hasSandbox: false,
    isDeleted: false,
    isTerminating: false,
    syncAt: NEVER,
    syncFrom: 0,
    tasks: null,
    status: "unready",
  };
}
