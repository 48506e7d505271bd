import { Observable, takeWhile } from "rxjs";
import type { RehearsedTime } from "../../../core/checks/compare/index.js";
import { MINUTE } from "../../../core/kernel/index.js";
import type {
  HostEffect,
  NodeEffect,
  RolloutConfig,
  RolloutFact,
  RolloutStimulus,
  rolloutDriver,
} from "../../../core/operate/rollout/index.js";
import { type LiveClock, LiveWorld, type Recorder } from "../../live/index.js";
import { HostRecorder } from "../status/index.js";
import type { DrivenHost, DrivenNodes } from "../steps/index.js";
import { readJournals } from "./journals.js";

/** `program` in the logs of rollouts. */
export const ROLLOUT_PROGRAM = "orrery rollout";

export interface RolloutRun {
  readonly hosts: readonly DrivenHost[];
  readonly nodes: DrivenNodes | null;
  /** `rolloutDriver`, or a machine that watches it. */
  readonly machine: typeof rolloutDriver;
  readonly config: RolloutConfig;
  /** It is only stored, for `orrery compare`. */
  readonly rehearsedTime?: RehearsedTime | null;
  readonly recorder: Recorder;
  readonly clock: LiveClock;
  /** What operators ask for: to stop, pause, resume or abort. */
  readonly requests: Observable<RolloutStimulus>;
}

/**
 * Runs the controller on real hosts while there is a subscriber, and emits its facts. The last is `rollout.ended`.
 *
 * The log is no subscriber, because each effect must be in it before it is carried out. If it can't be written, the
 * controller stops and the observable fails.
 */
export function runRollout(run: RolloutRun): Observable<RolloutFact> {
  const { hosts, nodes, machine, config, recorder, clock, requests } = run;
  const byName = new Map(hosts.map((host) => [host.name, host]));
  return new Observable<RolloutFact>((subscriber) => {
    const fail = (error: unknown): void => subscriber.error(error);
    const world = new LiveWorld(recorder, clock, fail);
    subscriber.add(() => world.stop());
    const perform = (effect: HostEffect | NodeEffect, cause: number): void => {
      const began = clock.now();
      const replied =
        effect.kind === "node" ? nodes?.perform(effect) : byName.get(effect.host)?.perform(effect);
      replied
        ?.then((reply) => {
          if (reply?.kind === "looked") watcher.saw(reply.reading, began);
          if (reply !== null) driver.deliver(reply, cause);
        })
        .catch(fail);
    };
    world.started(
      ROLLOUT_PROGRAM,
      new Date(),
      run.rehearsedTime ? { rehearsed: run.rehearsedTime } : {},
    );
    // The facts about hosts are those of `orrery observe`, so that the same readers understand them.
    const watcher = new HostRecorder(world, config.hosts, { gapFrom: 5 * MINUTE });
    const journals: Promise<void>[] = [];
    const heard = (fact: RolloutFact): void => {
      const failed = fact.kind === "rollout.failed" ? byName.get(fact.host) : undefined;
      if (fact.kind === "rollout.failed" && failed !== undefined) {
        const deliver = (read: RolloutStimulus[]): void => {
          for (const journal of read) driver.deliver(journal, null);
        };
        journals.push(readJournals(failed, fact.detail).then(deliver).catch(fail));
      }
      if (fact.kind !== "rollout.ended" || journals.length === 0) subscriber.next(fact);
      else void Promise.all(journals).then(() => subscriber.next(fact));
    };
    const driver = world.run("", machine, config, perform, heard);
    driver.deliver({ kind: "start" }, null);
    return requests.subscribe((stimulus) => driver.deliver(stimulus, null));
  }).pipe(takeWhile(({ kind }) => kind !== "rollout.ended", true));
}
