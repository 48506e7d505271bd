/** Drives the machine with containers that follow a script, for tests. */
import { type Micros, SECOND } from "../../kernel/index.js";
import { nextDue, stepPod } from "./pod.js";
import {
  type ActionName,
  type ContainerRules,
  createPod,
  type KubeletEffect,
  type KubeletStimulus,
  type PodRules,
} from "./state.js";

/** All times are seconds. */
export interface Script extends ContainerRules {
  readonly name: string;
  /** From its start until it exits by itself. */
  readonly exitsAfter?: number;
  readonly exitCode?: number;
  /** From SIGTERM until it exits. Default: at once. */
  readonly stopsAfter?: number;
  /** How long its hooks take. */
  readonly hookTakes?: number;
  /** @param age - since its start */
  fails?(action: ActionName, age: number): boolean;
}

export interface Play extends Partial<Omit<PodRules, "containers">> {
  readonly containers: readonly Script[];
  readonly deletedAt?: number;
  readonly until?: number;
}

/** Returns what the kubelet does, as `[seconds, words]`. It lists its containers at each half second, and looks at a back-off every 12 s. */
export function play({ deletedAt, until = 100, ...given }: Play): [number, string][] {
  const rules = { restartPolicy: "Always", terminationGracePeriodSeconds: 30, ...given } as const;
  const pod = createPod(rules, { relistOffset: SECOND / 2, retryPeriod: 12 * SECOND });
  const lines: [number, string][] = [];
  let agenda: { at: Micros; stimulus: KubeletStimulus }[] = [];
  let now = 0;
  const after = (seconds: number | undefined, stimulus: KubeletStimulus): void => {
    if (seconds !== undefined) agenda.push({ at: now + seconds * SECOND, stimulus });
  };
  const perform = (effect: KubeletEffect): string => {
    if (effect.kind === "status") return effect.status;
    const { container } = effect;
    const script = rules.containers[container] as Script;
    if (effect.kind === "event") return `${script.name} ${effect.event.reason}`;
    if (effect.kind === "start") {
      after(script.exitsAfter, { kind: "exited", container, code: script.exitCode ?? 0 });
      return `${script.name} starts`;
    }
    if (effect.kind === "signal") {
      const takes = effect.signal === "SIGKILL" ? 0 : (script.stopsAfter ?? 0);
      after(takes, { kind: "exited", container, code: 137 });
      return `${script.name} ${effect.signal}`;
    }
    const { action, start } = effect;
    const age = (now - (pod.containers[container]?.startedAt ?? 0)) / SECOND;
    const problem = script.fails?.(action, age) ? "failed" : "";
    const takes = action.endsWith("Probe") ? 0 : (script.hookTakes ?? 0);
    after(takes, { kind: "acted", container, start, action, problem });
    return `${script.name} ${action}`;
  };
  after(0, { kind: "sandbox-ready" });
  after(deletedAt, { kind: "deleted" });
  for (;;) {
    agenda.sort((a, b) => a.at - b.at);
    const due = nextDue(rules, pod);
    const next = agenda[0] && agenda[0].at <= due ? agenda.shift() : undefined;
    const { at, stimulus } = next ?? { at: due, stimulus: { kind: "time" } };
    if (at > until * SECOND) return lines;
    now = at;
    // A process ends only once.
    if (stimulus.kind === "exited")
      agenda = agenda.filter(
        (each) => each.stimulus.kind !== "exited" || each.stimulus.container !== stimulus.container,
      );
    for (const effect of stepPod(rules, pod, stimulus, now))
      lines.push([now / SECOND, perform(effect)]);
  }
}
