import { LiveWorld, Recorder, realClock } from "../../../adapters/live/index.js";
import type { DrivenHost, DrivenNodes, Image } from "../../../adapters/rollout/index.js";
import { HostRecorder } from "../../../adapters/status/index.js";
import { MINUTE } from "../../../core/kernel/index.js";
import {
  type HostEffect,
  type NodeEffect,
  type RolloutConfig,
  type RolloutEnded,
  type RolloutFact,
  rolloutDriver,
} from "../../../core/rollout/index.js";
import { openRecording, type Recording } from "../../flags/recording.js";
import { Interruption } from "../../terminal/interruption.js";
import { imageName } from "./image.js";
import type { RolloutPage } from "./page.js";
import { exitCodeOf, printEnd, printFact } from "./text.js";

const PROGRAM = "orrery rollout";

export function openRolloutLog(
  path: string,
  hosts: readonly string[],
  image: Image | null,
): Recording {
  const origin = {
    program: PROGRAM,
    started: new Date().toISOString(),
    hosts,
    image: imageName(image),
  };
  return openRecording(path, origin, () => {});
}

/** Runs the controller on real hosts. Each effect is in the log before it is carried out. Resolves to the exit code. */
export async function apply(
  hosts: readonly DrivenHost[],
  nodes: DrivenNodes | null,
  config: RolloutConfig,
  recording: Recording,
  path: string,
  json: boolean,
  page: RolloutPage | null = null,
): Promise<number> {
  const recorder = new Recorder(recording.sink, recording.seq, recording.at);
  const byName = new Map(hosts.map((host) => [host.name, host]));
  const interruption = new Interruption();
  const ended = await new Promise<RolloutEnded>((resolve, reject) => {
    let failure: unknown = null;
    const fail = (error: unknown): void => {
      failure = error;
      world.stop();
      reject(error);
    };
    const world = new LiveWorld(recorder, realClock(recording.at), fail);
    const perform = (effect: HostEffect | NodeEffect, cause: number): void => {
      const began = world.clock.now();
      const replied =
        effect.kind === "node" ? nodes?.perform(effect) : byName.get(effect.host)?.perform(effect);
      replied
        ?.then((reply) => {
          if (reply?.kind === "looked") watcher.saw(reply.reading, began);
          if (reply !== null) driver.deliver(reply, cause);
        })
        .catch(fail);
    };
    const heard = (fact: RolloutFact): void => {
      if (fact.kind !== "rollout.ended") printFact(fact, json);
      else {
        world.stop();
        resolve(fact);
      }
    };
    world.started(PROGRAM, new Date());
    // The facts about hosts are those of `orrery observe`, so that the same readers understand them.
    const watcher = new HostRecorder(world, config.hosts, { gapFrom: 5 * MINUTE });
    const epoch = Date.now() * 1_000 - recording.at;
    const machine = page?.machine ?? rolloutDriver;
    const driver = world.run("", machine, { ...config, epoch }, perform, heard);
    driver.deliver({ kind: "start" }, null);
    page?.attach({
      now: () => world.clock.now(),
      deliver(stimulus) {
        driver.deliver(stimulus, null);
        if (failure !== null) throw failure;
      },
    });
    interruption.signal.addEventListener("abort", () => {
      console.error(
        "Stopping: hosts that have rebooted are finished first. Another ^C ends at once.",
      );
      driver.deliver({ kind: "stop" }, null);
    });
  });
  recorder.end();
  printEnd(ended, path, json);
  interruption.finish(false);
  if (!interruption.signal.aborted) await page?.linger();
  return ended.cause === "interrupted" ? Number(process.exitCode) : exitCodeOf(ended);
}
