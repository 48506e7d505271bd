import type { Micros } from "../../kernel/index.js";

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

/** The worker of one probe. Its ticks belong to the pod, so a restart of the container does not move them. */
export interface Prober {
  tickAt: Micros;
  /** Whether it probes as soon as it is free, without waiting for a tick. */
  isTriggered: boolean;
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
  /** When it started, or when it exited. */
  changedAt: Micros;
  exitCode: number;
  /** Whether the pod's status has the present phase. */
  isNoticed: boolean;
  /** Whether it has passed its startup probe, or has none. */
  hasStarted: boolean;
  isReady: boolean;
  stop: Stop | null;
  /** The wait before its next restart, and when that was last raised. */
  backOff: Micros;
  backOffAt: Micros;
  readonly probers: Partial<Record<ProbeName, Prober>>;
}

export interface PodState {
  readonly containers: readonly ContainerState[];
  /** The kubelet lists its containers once a second, at this offset. Only then does it notice that one has started or ended. */
  readonly relistOffset: Micros;
  hasSandbox: boolean;
  isDeleted: boolean;
  /** Whether its containers are being stopped for good. */
  isTerminating: boolean;
  syncAt: Micros;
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

/** @param now - when the kubelet learns of the pod. Its probes tick from then on */
export function createPod(rules: PodRules, now: Micros, relistOffset: Micros): PodState {
  const prober = (): Prober => ({
    tickAt: now,
    isTriggered: false,
    isBusy: false,
    lastResult: null,
    resultRun: 0,
  });
  return {
    containers: rules.containers.map((container) => ({
      phase: "waiting",
      starts: 0,
      changedAt: now,
      exitCode: 0,
      isNoticed: true,
      hasStarted: false,
      isReady: false,
      stop: null,
      backOff: 0,
      backOffAt: now,
      probers: Object.fromEntries(
        PROBES.filter((name) => container[name]).map((name) => [name, prober()]),
      ),
    })),
    relistOffset,
    hasSandbox: false,
    isDeleted: false,
    isTerminating: false,
    syncAt: NEVER,
    status: "unready",
  };
}
